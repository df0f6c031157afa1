// SPDX-License-Identifier: Apache-2.0
import Core

/// All problems of a cluster that cannot be used.
package struct InvalidCluster: PossibleDamage, Sendable, Equatable, CustomStringConvertible {
    package var isDamage: Bool { true }
    /// At least one error: the cluster's first, then those of instance groups by name.
    package let errors: [SpecError]

    package init(errors: [SpecError]) { self.errors = errors }

    /// One line per problem.
    package var description: String { errors.map(\.description).joined(separator: "\n") }
}
