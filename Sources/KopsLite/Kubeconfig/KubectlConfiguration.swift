// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Foundation

/// The files that kubectl merges, in which the first to define something counts.
///
/// - Source: client-go `tools/clientcmd`, `ModifyConfig`.
struct KubectlConfiguration {
    private let files: [KubeconfigFile]
    /// The file that the operator has named instead of kubectl's own.
    private(set) var namedFile: String?

    init(path: String) {
        files = [KubeconfigFile(path: path)]
        namedFile = path
    }

    /// The files in `KUBECONFIG`, or else `~/.kube/config`; `nil` without a home directory.
    init?(environment: [String: String]) {
        var paths: [String] = []
        for path in (environment["KUBECONFIG"] ?? "").split(separator: ":").map(String.init) where !paths.contains(path)
        {
            paths.append(path)
        }
        if paths.isEmpty, let home = environment["HOME"], !home.isEmpty { paths = [home + "/.kube/config"] }
        guard !paths.isEmpty else { return nil }
        files = paths.map(KubeconfigFile.init)
    }

    /// The name of the current context; `nil` if there is none, or no file can be used.
    var currentContext: String? {
        files.lazy.compactMap { try? $0.read(toWrite: false).currentContext }.first { !$0.isEmpty }
    }

    func file(withContext name: String) -> String? {
        files.first { (try? $0.read(toWrite: false))?.has(.context, name) == true }?.path
    }

    /// Throws if a user's credentials for a cluster would take the place of somebody else's.
    func refuseReplacement(by username: String, in cluster: String) throws {
        let configs = try files.map { try $0.read(toWrite: true) }
        let entries = [cluster] + configs.compactMap { $0.user(ofContext: cluster) }.prefix(1)
        for (file, config) in zip(files, configs) {
            let isMachines = URL(fileURLWithPath: file.path).resolvingSymlinksInPath().path == Self.machineFile
            guard isMachines || entries.contains(where: { config.hasCredentials($0, ofOtherThan: username) }) else {
                continue
            }
            throw CommandFailure(
                "\(file.path) has other credentials, which those of \(username) would replace",
                remedy: "write them to a file of their own with --kubeconfig FILE"
            )
        }
    }

    /// The administrator's kubeconfig on a control plane, to which root's own is a link.
    private static let machineFile = "/etc/kubernetes/admin.conf"

    /// Who a context signs in as.
    enum User {
        /// The certificate in the credentials, which is an administrator's unless it has replaced that.
        case admin
        /// Whoever a command gets a certificate for.
        case plugin(AuthPlugin)
        /// An entry that exists.
        case named(String)
        /// Whoever it is now.
        case unchanged
    }

    /// Sets the fields by which a cluster is reached, and on request makes its context the current one.
    func set(
        _ credentials: AdminCredentials,
        as name: String,
        user: User,
        isCurrent: Bool = true,
        clock: any Clock<Duration>
    ) async throws {
        let primary = files.firstIndex(where: \.exists) ?? files.count - 1
        files[primary].createDirectory()
        try await change(by: clock) { configs in
            func owner(_ section: Kubeconfig.Section, _ name: String) -> Int? {
                configs.firstIndex { $0.has(section, name) }
            }
            func set(_ section: Kubeconfig.Section, _ fields: KeyValuePairs<String, String?>) {
                let index = owner(section, name) ?? primary
                configs[index].set(section, name, fields)
            }
            // kubectl refuses an entry that has both a file and data, or that checks no certificate but has a CA.
            set(
                .cluster,
                [
                    "certificate-authority-data": Self.data(credentials.authorities), "server": credentials.server,
                    "tls-server-name": credentials.serverName, "certificate-authority": nil,
                    "insecure-skip-tls-verify": nil,
                ]
            )
            let isNew = owner(.context, name) == nil
            set(.context, ["cluster": name])
            switch user {
            case .admin:
                set(.context, ["user": name])
                set(
                    .user,
                    [
                        "client-certificate-data": Self.data(credentials.certificate),
                        "client-key-data": Self.data(credentials.privateKey), "client-certificate": nil,
                        "client-key": nil, "exec": nil,
                    ]
                )
            case .plugin(let plugin):
                set(.context, ["user": name])
                set(
                    .user,
                    [
                        "client-certificate-data": nil, "client-key-data": nil, "client-certificate": nil,
                        "client-key": nil,
                    ]
                )
                configs[owner(.user, name) ?? primary].set(plugin, of: name)
            case .named(let user):
                guard owner(.user, user) != nil else {
                    throw CommandFailure(
                        "--user: the kubeconfig has no user \(user)",
                        remedy: "add it with kubectl config set-credentials"
                    )
                }
                set(.context, ["user": user])
            case .unchanged:
                if isNew, owner(.user, name) != nil { set(.context, ["user": name]) }
            }
            if isCurrent { configs[primary].currentContext = name }
        }
    }

    /// Gives a cluster another server, if it has the former one.
    func move(_ name: String, from former: String, to server: String, clock: any Clock<Duration>) async throws {
        guard file(withContext: name) != nil else { return }
        try await change(by: clock) { configs in
            for index in configs.indices where configs[index].server(of: name) == former {
                configs[index].set(.cluster, name, ["server": server])
            }
        }
    }

    /// Removes the cluster, context and user of a name, and the current context if it is that one.
    func remove(_ name: String, clock: any Clock<Duration>) async throws {
        try await change(by: clock) { configs in
            for section in Kubeconfig.Section.allCases {
                if let index = configs.firstIndex(where: { $0.has(section, name) }) {
                    configs[index].remove(section, name)
                }
            }
            for index in configs.indices where configs[index].currentContext == name {
                configs[index].currentContext = ""
            }
        }
    }

    /// Writes the files that a change has made different, and holds the locks of all, taken in kubectl's order.
    private func change(by clock: any Clock<Duration>, _ change: (inout [Kubeconfig]) throws -> Void) async throws {
        var locks: [() -> Void] = []
        defer { for release in locks { release() } }
        var locked: Set<String> = []
        for file in files.sorted(by: { $0.path < $1.path }) where locked.insert(Self.place(of: file)).inserted {
            if let lock = try await file.lock(by: clock) { locks.append(lock) }
        }
        var configs = try files.map { try $0.read(toWrite: true) }
        let before = try configs.map { try $0.text() }
        try change(&configs)
        for (index, text) in try configs.map({ try $0.text() }).enumerated() where text != before[index] {
            try files[index].write(text)
        }
    }

    /// The same for two spellings of a path, which share their lock.
    private static func place(of file: KubeconfigFile) -> String {
        let url = URL(fileURLWithPath: file.path)
        return url.deletingLastPathComponent().resolvingSymlinksInPath().path + "/" + url.lastPathComponent
    }

    private static func data(_ pem: String) -> String { Data(pem.utf8).base64EncodedString() }
}
