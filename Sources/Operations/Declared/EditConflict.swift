// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import Core
import StateStore

/// A conflict between two people who changed the same object.
package struct EditConflict: Error {
    package let object: APIObject
    package let base: JSONValue?
    package let theirs: JSONValue?

    /// Compares both changes with the version that they started from, if it is known.
    init(of object: APIObject, base: [UInt8]?, theirs: [UInt8]?) {
        self.object = object
        self.base = base.flatMap { try? JSONValue(parsing: $0) }
        self.theirs = theirs.flatMap { try? JSONValue(parsing: $0) }
    }

    /// Finds the version that both started from among the generations, by its digest.
    init(
        of object: APIObject,
        seen: String,
        theirs: [UInt8],
        at key: StoreKey,
        in repository: ClusterRepository
    ) async throws {
        let name = key.parts.dropFirst().joined(separator: "/")
        var base: [UInt8]?
        for generation in (try? await repository.generations(of: key.parts[0]).history()) ?? []
        where generation.manifest.objects[name]?.hasPrefix(seen) == true {
            base = try? await generation.object(named: name)
            break
        }
        self.init(of: object, base: base, theirs: theirs)
    }
}

extension ObjectVersion {
    /// A version as people see it: the first digits of the object's digest.
    package static func shown(of bytes: [UInt8]) -> String { String(ObjectVersion.digest(of: bytes).text.prefix(16)) }
}
