// SPDX-License-Identifier: Apache-2.0

package import Addons
package import ClusterAPI
import Core
import Synchronization

/// The add-ons that a spec can switch on by kops' fields, and the built-in ones.
package final class Catalogue: Sendable {
    /// Stands for the ID of the cloud's account while that is not known.
    package static let unknownAccount = "UNKNOWN-ACCOUNT"

    let parse: ManifestParser
    private let texts: [[UInt8]]
    /// Most commands need none of the files, so each is parsed at its first use.
    private let parsed = Mutex<[String: Result<[JSONValue], any Error>]>([:])

    /// The catalogue of this release, or one with other entries.
    package init(entries: [[UInt8]]? = nil, parse: @escaping ManifestParser) {
        texts = entries ?? Self.shipped
        self.parse = parse
    }

    /// Those that can be read; while there are ``unreadableEntries``, no spec with add-ons is accepted.
    var entries: [CatalogueEntry] { parsedEntries.flatMap { (try? $0.get()) ?? [] }.map(CatalogueEntry.init) }

    /// Why some files give no entry.
    var unreadableEntries: [String] {
        parsedEntries.compactMap { if case .failure(let error) = $0 { "\(error)" } else { nil } }
    }

    private var parsedEntries: [Result<[JSONValue], any Error>] {
        texts.enumerated().map { documents(in: $1, named: "entry \($0 + 1) of the catalogue") }
    }

    /// The documents of one of this program's own files.
    func documents(in text: [UInt8], named name: String) -> Result<[JSONValue], any Error> {
        parsed.withLock { parsed in
            if let known = parsed[name] { return known }
            let result = Result {
                let documents = try parse(String(decoding: text, as: UTF8.self), name)
                if documents.isEmpty { throw Misfit(description: "\(name) is empty") }
                return documents
            }
            parsed[name] = result
            return result
        }
    }

    /// The names of the add-ons that a cloud can have.
    package func names(in cloud: String) -> [String] { entries.filter { $0.suits(cloud: cloud) }.map(\.name) }

    /// The add-ons of a cluster, without those that have no release for it.
    ///
    /// - Parameters:
    ///   - cluster: The cluster.
    ///   - account: The ID of its account in the cloud.
    ///   - found: The parameters that the cloud has given.
    ///   - published: The add-ons that it runs.
    ///   - keepsDefault: Whether it gets an add-on that is on by default, given its name, if its spec is silent.
    /// - Returns: The add-ons, in the order of their names.
    package func addons(
        of cluster: ResolvedCluster,
        account: String = unknownAccount,
        found: [String: String] = [:],
        published: AddonIndex? = nil,
        keepsDefault: (String) -> Bool
    ) -> [CatalogueAddon] {
        var subject = AddonSubject(cluster.cluster, groups: cluster.groups, rules: cluster.rules, account: account)
        subject.found = found
        subject.isFromKops = cluster.takeover != nil || cluster.heritage != nil
        for entry in entries {
            subject.published[entry.name] = published?.addons[Addon.Origin.catalogue.key(of: entry.name)]?.version
        }
        return chosen(for: subject, keepsDefault: keepsDefault).compactMap(\.addon).sorted { $0.name < $1.name }
    }

    /// The entries that a spec switches on; one without a release for the cluster has no add-on.
    func chosen(
        for subject: AddonSubject,
        keepsDefault: (String) -> Bool
    ) -> [(entry: CatalogueEntry, addon: CatalogueAddon?)] {
        let chosen = entries.filter { entry in
            if entry.isSuperseded(in: subject.cluster.spec) { return false }
            let isChosen = entry.isChosen(in: subject.spec, subject.cluster.spec.override(of: entry.name))
            return entry.suits(cloud: subject.rules.name) && isChosen ?? (entry.isDefault && keepsDefault(entry.name))
        }
        let parameters = subject.parameters(with: chosen.map(\.name))
        return chosen.map { ($0, CatalogueAddon($0, for: subject, parameters, parse: parse)) }
    }
}
