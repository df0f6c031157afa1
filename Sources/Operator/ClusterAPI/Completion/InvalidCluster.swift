// SPDX-License-Identifier: Apache-2.0

/// All problems of a cluster that cannot be used.
package struct InvalidCluster: Error, Sendable, Equatable, CustomStringConvertible {
    /// At least one error: the cluster's first, then those of instance groups by name.
    package let errors: [SpecError]

    package init(errors: [SpecError]) { self.errors = errors }

    /// One line per problem.
    package var description: String { errors.map(\.description).joined(separator: "\n") }
}
