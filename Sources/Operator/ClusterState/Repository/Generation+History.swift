// SPDX-License-Identifier: Apache-2.0
package import StateStore

extension Generation {
    /// The objects that differ in another generation; those that it does not have are not read.
    ///
    /// The cluster's spec is always among them, since it says what a difference has to hide.
    package func objects(unlike other: Generation) async throws -> [String: [UInt8]] {
        let theirs = other.manifest.objects
        let changed = try await objects { name in
            theirs[name].map { $0 != manifest.objects[name] || name == "spec/cluster.json" } ?? false
        }
        return manifest.objects.filter { theirs[$0.key] == nil }.mapValues { _ in [] }.merging(changed) { $1 }
    }
}

extension [Generation] {
    package func generation(_ number: Int, of name: String) throws -> Generation {
        if let found = first(where: { $0.number == number }) { return found }
        let known = map { String($0.number) }.joined(separator: ", ")
        throw CommandFailure(
            "\(name) has no generation \(number)",
            remedy: known.isEmpty
                ? "publish one with kopslite update cluster \(name) --yes" : "choose one of \(known)"
        )
    }

    /// The current generation.
    package func newest(of name: String) throws -> Generation {
        guard let first else {
            throw CommandFailure(
                "\(name) has no generation yet, or the store has lost its head",
                remedy: "publish one with kopslite update cluster \(name) --yes"
            )
        }
        return first
    }
}
