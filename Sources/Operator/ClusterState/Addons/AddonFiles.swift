// SPDX-License-Identifier: Apache-2.0
import Addons
import Assets
import Catalogue
import ClusterAPI
import Core
import HTTP

/// Fetches the catalogue's manifests and charts from a cluster's file repository, or else from their projects.
struct AddonFiles {
    let inventory: AssetInventory
    let reader: AddonReader

    /// The code of the failure of a source that may well have the file.
    static let failed = "addon-download-failed"

    /// Whether a failure says that no source has given a file, for whatever reason.
    static func isUnread(_ failure: Failure) -> Bool { [AddonReader.unavailable, failed].contains(failure.code) }

    /// Where a file may be, in the order in which that is tried.
    func sources(of file: AddonFile) -> [String] {
        let (base, mirrors) = inventory.repository()
        let own = ([base] + mirrors).filter { $0 != AssetCatalogue.releaseSite }.map { "\($0)/\(file.path)" }
        guard inventory.cluster.cluster.spec.assets?.sealed != true else { return own }
        // Without a digest, the project's word counts for more than a mirror's.
        return file.sha256 == nil ? [file.url] + own : own + [file.url]
    }

    /// A file with the digest that the catalogue has, or else with one that was locked earlier.
    ///
    /// - Throws: ``Failure`` `addon-digest` if a source has another file and none has the right one; `addon-unavailable`
    ///   if each source lacks the file or cannot be reached at all; otherwise `addon-download-failed`.
    func fetch(
        _ file: AddonFile,
        of addon: String,
        locked: String?
    ) async throws -> (bytes: [UInt8], entry: AssetLock.Entry) {
        var (outages, forgeries) = ([String](), [String]())
        var hasFailed = false
        let expected = file.sha256 ?? locked
        for source in sources(of: file) {
            do {
                let bytes = try await reader.bytes(at: source)
                guard bytes.sha256 != expected ?? bytes.sha256 else {
                    let entry = AssetLock.Entry(
                        name: "addon:\(addon)",
                        sha256: bytes.sha256,
                        size: Int64(bytes.count),
                        path: file.path,
                        sources: [file.url],
                        roles: []
                    )
                    return (bytes, entry)
                }
                forgeries.append("\(FetchError.shown(source)) has the SHA-256 \(bytes.sha256)")
            } catch {
                try Task.checkCancellation()
                outages.append("\(FetchError.shown(source)): \(error)")
                if !Self.isLack(error, inRepository: source != file.url) { hasFailed = true }
            }
        }
        guard forgeries.isEmpty else {
            throw Failure(
                .permanent,
                code: "addon-digest",
                "\(forgeries.joined(separator: ", and ")), but the add-on \(addon) needs \(expected ?? "")",
                hint: file.sha256 == nil
                    ? "review the file; if it is right, add --accept-new-digests"
                    : "copy the file from \(file.url) again"
            )
        }
        let remedy =
            "try again, or copy \(file.url) to \(file.path) in the file repository or one of spec.assets.mirrors;"
            + " get assets --copy copies all such files; to do without it, give it enabled: false in spec.addonOverrides"
        guard !hasFailed else {
            throw Failure(
                .transient,
                code: "addon-download-failed",
                "cannot download the add-on \(addon) (\(outages.joined(separator: ", ")))",
                hint: remedy
            )
        }
        throw Failure(
            .transient,
            code: "addon-unavailable",
            "cannot read the add-on \(addon) (\(outages.isEmpty ? "the cluster is sealed" : outages.joined(separator: ", ")))",
            hint: remedy
        )
    }

    /// Whether a source lacks a file or cannot be reached at all; a bucket answers 403 for what it lacks.
    private static func isLack(_ error: any Error, inRepository: Bool) -> Bool {
        if let refusal = error as? AddonReader.Refusal {
            return refusal.status == 404 || (refusal.status == 403 && inRepository)
        }
        if let failure = error as? FetchError { return failure.isUnreachable }
        // A file on this host that does not exist.
        return (error as? AddonError)?.isTransient == true
    }
}
