// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Foundation
import Machines
import ObjectStores
import StateStore

/// User-data with which one bare-metal machine joins at its first boot, from the templates in `cloud-init`.
///
/// It stays on the machine and on whatever has served it, so its join document has no credentials for the store.
package struct JoinUserData: Sendable {
    /// How user-data is handed to cloud-init.
    package enum Format: String, Sendable, CaseIterable {
        /// One file.
        case plain
        /// One compressed file.
        case gzip
        /// A directory for the data source NoCloud.
        case nocloud
    }

    /// What else the machine needs, since the user-data does not bring it.
    package private(set) var warnings: [String] = []
    private let text: String
    private let metaData: String

    /// Records the machine, and makes any earlier join document of it useless.
    ///
    /// - Parameters:
    ///   - enrollment: The machine.
    ///   - apt: Makes it a cloud-config that installs the package; otherwise it is a script that downloads nodeup.
    ///   - link: The URL from which the machine fetches its credentials for the store.
    /// - Throws: ``CommandFailure``.
    package init(for enrollment: Enrollment, apt: AptRepository?, credentialsFrom link: String?) async throws {
        try Self.check(link, for: enrollment)
        var nodeups = try await enrollment.nodeups(of: enrollment.generation())
        for index in nodeups.indices where nodeups[index].asset.isInStore { nodeups[index].sources = [] }
        let (document, signed) = try await enrollment.issue(withCredentials: false)
        let values = [
            "CREDENTIALS_URL": (link ?? "").shellQuoted, "INSTALL_NODEUP": UserData.installing(nodeups),
            "JOIN_DOCUMENT": String(decoding: signed, as: UTF8.self).trimmingCharacters(in: .newlines),
            "INSTANCE_ID": "kopslite-\(signed.sha256.prefix(16))", "MACHINE": document.boot.instance,
        ]
        let (proxy, bundle) = (document.boot.egressProxy, document.boot.trustBundle)
        let script = UserData.exporting(
            proxy,
            trusting: bundle,
            in: UserData.filling(PackageResources.join_sh, with: values)
        )
        text =
            apt.map {
                UserData.proxying(
                    UserData.trusting(bundle, in: $0.cloudConfig(running: script)),
                    through: proxy,
                    from: $0.url
                )
            } ?? script
        metaData = UserData.filling(PackageResources.meta_data_yaml, with: values)
        if nodeups.contains(where: \.sources.isEmpty), apt == nil {
            warnings.append("no file repository has nodeup, so the machine's image must; or pass --apt-repository")
        }
        if document.boot.store == LocalStore.url {
            warnings.append(
                "the machine has to mount \(LocalStore.directory); toolbox enroll and export join need no such mount"
            )
        }
        if link == nil, BucketLocation(url: document.boot.store) != nil || document.boot.store.hasPrefix("https:") {
            warnings.append("the machine's image must have \(BootConfig.credentialsPath); or pass --credentials-url")
        }
    }

    /// Refuses a path that cannot be written, before a new join document replaces the earlier one.
    ///
    /// - Throws: ``CommandFailure``.
    package static func requireWritable(_ path: String, as format: Format) throws {
        let files = FileManager.default
        var directory = URL(fileURLWithPath: path).standardizedFileURL
        if format != .nocloud { directory.deleteLastPathComponent() }
        while format == .nocloud, !files.fileExists(atPath: directory.path) { directory.deleteLastPathComponent() }
        guard !files.isWritableFile(atPath: directory.path + "/.") else { return }
        throw CommandFailure(
            "--out: cannot write to \(directory.path)",
            remedy: "use a directory that exists and is yours"
        )
    }

    /// Writes the file or the directory, whose files only their owner can read.
    package func write(_ format: Format, to path: String) throws {
        let bytes = Array(text.utf8)
        guard format == .nocloud else {
            return try PrivateFile(path).write(format == .gzip ? Gzip.compress(bytes) : bytes, isNew: false)
        }
        // If this fails, writing the first file says why.
        try? FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
        // Over HTTP, cloud-init would ask for vendor-data again and again.
        for (name, content) in [("user-data", bytes), ("meta-data", Array(metaData.utf8)), ("vendor-data", [])] {
            try PrivateFile("\(path)/\(name)").write(content, isNew: false)
        }
    }

    private static func check(_ link: String?, for enrollment: Enrollment) throws {
        guard enrollment.credentials == nil else {
            throw CommandFailure(
                "--credentials: user-data cannot hold an access key, because it stays readable after the boot",
                remedy: "pass a link that expires with --credentials-url"
            )
        }
        guard let link else { return }
        let allowsHTTP = enrollment.world.environment["KOPSLITE_ALLOW_HTTP"] == "1"
        // curl would expand brackets and braces.
        guard link.wholeMatch(of: /https?:\/\/[-A-Za-z0-9._~%:\/?!$&'()*+,;=]+/) != nil,
            allowsHTTP || link.hasPrefix("https:")
        else {
            throw CommandFailure(
                "--credentials-url: user-data cannot hold this URL",
                remedy: "use https:// without a password, and encode spaces, quotes, brackets and all that is not ASCII"
            )
        }
    }
}
