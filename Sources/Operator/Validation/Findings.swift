// SPDX-License-Identifier: Apache-2.0
import ClusterState

/// What one check has found.
struct Findings: Sendable {
    var problems: [ValidationReport.Problem] = []
    var warnings: [ValidationReport.Problem] = []
}
