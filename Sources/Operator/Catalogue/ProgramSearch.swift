// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials

/// Finds the operator's own tools.
package enum ProgramSearch {
    /// The absolute path of a program on an environment's `PATH`.
    package static func find(_ name: String, in environment: [String: String]) -> String? {
        first(of: (environment["PATH"] ?? "").split(separator: ":").map { "\($0)/\(name)" })
    }

    static func first(of places: [String]) -> String? {
        places.first(where: FileManager.default.isExecutableFile).map { URL(filePath: $0).path }
    }
}
