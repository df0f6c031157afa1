// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore

/// A conflict between two people who changed the same object.
struct EditConflict {
    private let object: APIObject
    private let base: JSONValue?
    private let theirs: JSONValue?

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

    var failure: CommandFailure {
        let reference = object.reference
        var lines = theirs == nil ? ["they deleted it"] : []
        if let base {
            lines += section("they changed:", from: base, to: theirs)
            lines += section("you changed:", from: base, to: object.document)
        } else {
            lines += section("difference between the current version and yours:", from: theirs, to: object.document)
        }
        lines.append(
            theirs == nil
                ? "remove resourceVersion from yours, or pass --force, to create it again"
                : "get the current version, make your change there and replace it; --force overwrites theirs"
        )
        return CommandFailure(
            reasons: ["\(reference) was changed by somebody else in the meantime; your change was not written"],
            details: lines
        )
    }

    private func section(_ title: String, from old: JSONValue?, to new: JSONValue?) -> [String] {
        let difference = UpdatePlan.difference(from: text(old), to: text(new))
        return difference.isEmpty ? [] : [title] + difference.map { "    \($0)" }
    }

    private func text(_ value: JSONValue?) -> String { value.flatMap { try? YamlText.document($0) } ?? "" }
}

extension ObjectVersion {
    /// A version as people see it: the first digits of the object's digest.
    static func shown(of bytes: [UInt8]) -> String { String(ObjectVersion.digest(of: bytes).text.prefix(16)) }
}
