// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import FoundationEssentials
import NodeBuilders
import PKI

/// A cluster as kops has stored it.
///
/// - Source: kops `pkg/apis/kops/registry` and `upup/pkg/fi/secrets`.
struct KopsCluster: Sendable {
    /// Tokens that kops has made for years, and that no API server takes any more, and the password of Weave, which kops has dropped.
    private static let obsoleteSecrets: Set = [
        "admin", "kube", "kube-proxy", "kubelet", "system:controller_manager", "system:dns", "system:logging",
        "system:monitoring", "system:scheduler", "weavepassword",
    ]

    let name: String
    let folder: KopsFolder
    /// As declared, and with the defaults of the last `kops update`.
    let config, completed: JSONValue
    private(set) var groups: [JSONValue] = []
    private(set) var sshKeys: [String] = []
    /// By the names that they have here.
    private(set) var keysets: [String: Keyset] = [:]
    private(set) var secrets: [String: [UInt8]] = [:]
    /// Those of the etcd cluster `main`.
    let backups: KopsFolder
    private(set) var hasSchedulerConfiguration = false
    /// What keeps it from being imported.
    private(set) var obstacles: [String] = []
    /// The digests of all that was read.
    private var digests: [String] = []

    var fingerprint: String { digests.joined().utf8.sha256 }
    /// The object that stops an older kops from updating the cluster.
    var versionFile: KopsFolder { folder["kops-version.txt"] }

    /// Where the freeze has its orders and answers, since control planes may write only below their backups.
    var freezeFolder: KopsFolder { backups["kopslite"] }

    /// Reads it.
    ///
    /// - Throws: ``CommandFailure`` if there is no such cluster, or kops has never built it.
    init(_ name: String, in url: String, _ world: any World) async throws {
        self.name = name
        let folder = KopsFolder(store: try world.store(at: url), parts: [name])
        self.folder = folder
        guard let declared = try await folder["config"].bytes() else {
            throw CommandFailure(
                "there is no \(folder["config"].place), so kops does not keep a cluster \(name) there",
                remedy:
                    "pass with --from what kops has as KOPS_STATE_STORE, without the cluster's name, and check the name with kops get clusters"
            )
        }
        guard let applied = try await folder["cluster-completed.spec"].bytes() else {
            throw CommandFailure(
                "there is no \(folder["cluster-completed.spec"].place), which kops writes when it builds \(name)",
                remedy: "restore it from an earlier version in the bucket, or run kops update cluster --yes"
            )
        }
        config = try Self.document(declared, at: folder["config"], kind: "Cluster")
        let completed = try Self.document(applied, at: folder["cluster-completed.spec"], kind: "Cluster")
        self.completed = completed
        digests = [declared.sha256, applied.sha256]

        // A spec may name other places for these.
        func place(_ stated: JSONValue?, _ usual: String) throws -> KopsFolder {
            guard let url = stated?.string, url != "\(completed["spec"]?["configBase"]?.string ?? "")/\(usual)" else {
                return folder[usual]
            }
            return KopsFolder(store: try world.store(at: url))
        }
        let main = completed["spec"]?["etcdClusters"]?.array?.first { $0["name"] == "main" }
        backups = try place(main?["backups"]?["backupStore"], "backups/etcd/main")
        for (file, bytes) in try await files(in: folder["instancegroup"]) {
            noting { $0.groups.append(try Self.document(bytes, at: file, kind: "InstanceGroup")) }
        }
        hasSchedulerConfiguration = try await files(in: folder["clusteraddons"]).contains {
            String(decoding: $0.bytes, as: UTF8.self).contains("kind: KubeSchedulerConfiguration")
        }
        let keys = try place(completed["spec"]?["keyStore"], "pki")
        sshKeys = try await files(in: keys["ssh/public"]).map { String(decoding: $0.bytes, as: UTF8.self) }
        try await readKeysets(in: keys["private"])
        try await readSecrets(in: place(completed["spec"]?["secretStore"], "secrets"))
    }

    static func document(_ bytes: [UInt8], at file: KopsFolder, kind: String) throws -> JSONValue {
        // The parser's words could quote a key.
        let document = try? YamlDocument.all(in: String(decoding: bytes, as: UTF8.self), file: file.place).first?.value
        guard let document, document["kind"]?.string == kind, document["spec"]?.object != nil else {
            throw CommandFailure(
                "\(file.place) is damaged, since it is no \(kind) of kops",
                remedy: "restore it from an earlier version in the bucket"
            )
        }
        return document
    }

    private mutating func files(in folder: KopsFolder) async throws -> [(file: KopsFolder, bytes: [UInt8])] {
        var all: [(file: KopsFolder, bytes: [UInt8])] = []
        for path in try await folder.paths() {
            guard let bytes = try await folder[path].bytes() else { continue }
            digests.append(path + bytes.sha256)
            all.append((folder[path], bytes))
        }
        return all
    }

    private mutating func noting(_ read: (inout Self) throws -> Void) {
        do { try read(&self) } catch { obstacles += CommandFailure.lines(of: error) }
    }

    private mutating func readKeysets(in folder: KopsFolder) async throws {
        let found = try await files(in: folder).filter { $0.file.parts.last == "keyset.yaml" }
        func file(_ name: String) -> (file: KopsFolder, bytes: [UInt8])? {
            found.first { $0.file.parts.dropLast().last == name }
        }
        let names: KeyValuePairs = [
            KeysetName.kubernetes: ["kubernetes-ca", "ca"], KeysetName.serviceAccount: ["service-account", "master"],
            KeysetName.frontProxy: ["apiserver-aggregator-ca"],
        ]
        for (own, theirs) in names {
            guard let (place, bytes) = theirs.lazy.compactMap(file).first else {
                obstacles.append(
                    "\(folder[theirs[0]].place)/keyset.yaml is missing; restore it from an earlier version in the bucket"
                )
                continue
            }
            noting {
                $0.keysets[own] = try Keyset(
                    own,
                    ofKops: Self.document(bytes, at: place, kind: "Keyset"),
                    at: place.place
                )
            }
        }
        if file("discovery-ca") != nil {
            obstacles.append(
                "the keyset discovery-ca belongs to kops' discovery service, which is not supported; create a new cluster instead"
            )
        }
    }

    private mutating func readSecrets(in folder: KopsFolder) async throws {
        let isEncrypted = completed["spec"]?["encryptionConfig"] == true
        for (file, bytes) in try await files(in: folder) {
            let name = file.parts.last ?? ""
            guard !Self.obsoleteSecrets.contains(name), name != "encryptionconfig" || isEncrypted else { continue }
            guard
                let own = [
                    "encryptionconfig": WellKnownName.kopsEncryptionSecret, "dockerconfig": RegistryLogin.secret,
                ][name]
            else {
                obstacles.append(
                    "kopslite has no use for the secret \(name); stop using it, and remove it with kops delete secret"
                )
                continue
            }
            guard let data = (try? JSONValue(parsing: bytes))?["Data"]?.string.flatMap({ Data(base64Encoded: $0) })
            else {
                obstacles.append("\(file.place) is damaged; write it again with kops create secret \(name) --force")
                continue
            }
            secrets[own] = [UInt8](data)
        }
        if isEncrypted, secrets[WellKnownName.kopsEncryptionSecret] == nil {
            obstacles.append(
                "spec.encryptionConfig is true, but the secret encryptionconfig is missing; write it with kops create secret"
            )
        }
    }
}

extension Keyset {
    /// One of kops' keysets, without the keypairs that it has distrusted.
    ///
    /// - Source: kops `upup/pkg/fi/vfs_keystorereader.go`.
    fileprivate init(_ name: String, ofKops document: JSONValue, at place: String) throws {
        func text(_ value: JSONValue?) -> String? {
            value?.string.flatMap { Data(base64Encoded: $0) }.map { String(decoding: $0, as: UTF8.self) }
        }
        let trusted = (document["spec"]?["keys"]?.array ?? []).filter { $0["distrustTimestamp"]?.string == nil }
        // The numbers exceed 64 bits.
        let isOlder = { (left: String, right: String) in (left.count, left) < (right.count, right) }
        let certified = trusted.filter { $0["publicMaterial"]?.string?.isEmpty == false }.compactMap {
            $0["id"]?.scalarText
        }
        let primary = document["spec"]?["primaryId"]?.scalarText ?? certified.max(by: isOlder) ?? ""
        var pairs: [Pair] = []
        for key in trusted {
            let id = key["id"]?.scalarText ?? ""
            // Early releases of kops have left such entries, which kops itself skips.
            if key["publicMaterial"]?.string?.isEmpty != false, id != primary { continue }
            let isBare = name == KeysetName.serviceAccount
            guard let certificate = text(key["publicMaterial"]),
                let pair = try? Pair(
                    id: id,
                    certificate: certificate,
                    privateKey: text(key["privateMaterial"]),
                    isBare: isBare
                )
            else {
                throw CommandFailure(
                    "keypair \(id) in \(place) has no certificate that can be read, or has fewer than 2,048 bits",
                    remedy:
                        "restore a damaged file from an earlier version in the bucket, and replace a short key with kops create keypair"
                )
            }
            pairs.append(pair)
        }
        self.init(name: name, primary: primary, pairs: pairs.sorted { isOlder($0.id, $1.id) })
        guard primaryPair?.isWhole == true else {
            throw CommandFailure(
                "\(place) lacks the private key of its primary keypair \(primary)",
                remedy: "restore it from an earlier version in the bucket"
            )
        }
    }
}
