// SPDX-License-Identifier: Apache-2.0
import ClusterState

/// What one check has found.
struct Findings: Sendable {
    var problems: [ValidationReport.Problem] = []
    var warnings: [ValidationReport.Problem] = []
    /// What may turn out to be a problem for somebody who waits longer.
    var doubts: [ValidationReport.Problem] = []
}
