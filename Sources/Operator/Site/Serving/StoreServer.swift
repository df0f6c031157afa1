// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import Core
import Foundation
import HTTP
import PKI
import StateStore

/// The web server through which this machine serves a directory as a state store, in units of its own.
package struct StoreServer {
    /// What makes the server the same one for its clients.
    struct Settings: Codable {
        let address: String
        let port: Int
        let identity: ServerIdentity

        var record: ServerRecord { ServerRecord(url: "https://\(address):\(port)", certificate: identity.certificate) }
    }

    /// The directory that is served.
    enum Content {
        case ownDirectory
        /// That of `init`, into which only workers write through the server.
        case localStore

        var path: String { self == .localStore ? LocalStore.directory : StoreServer.objects }
        /// In bytes.
        var uploadLimit: Int { self == .localStore ? 1 << 20 : StoredObject.sizeLimit }
    }

    package static let directory = "/var/lib/kopslite-server"
    package static let standardPort = ReservedPorts.store
    private static let list = "store-server"
    private static let user = "kopslite-store"
    private static let objects = "\(directory)/objects"
    /// Only the server of a directory of its own has this file.
    private static let settingsFile = "\(directory)/settings.json"
    private static let configuration = "/etc/kopslite-store"
    /// The file that has ``edition`` once the server runs with it.
    private static let editionFile = "\(configuration)/edition"
    /// The digest of what this release configures.
    private static let edition =
        (PackageResources.nginx_conf + PackageResources.kopslite_store_service
        + PackageResources.kopslite_gateway_service + PackageResources.kopslite_gateway_socket).sha256

    private let world: any World
    private var shell: RootShell { RootShell(in: world) }
    private var packages: ServerPackages { ServerPackages(shell: shell) }

    package init(in world: any World) { self.world = world }

    /// Serves a new store, or goes on with that of an earlier run.
    package func serveOwnDirectory(at address: String, port: Int?) async throws -> ServerRecord {
        guard try await !servesLocalStore() else {
            throw CommandFailure(
                "this machine still has the server of \(LocalStore.url), and can serve only one store",
                remedy: "choose another host, or remove what init has made with kopslite reset"
            )
        }
        let store = try world.store(at: "file://\(Self.objects)")
        var kept = try await ownSettings()
        // No client knows a server that has never answered.
        if kept?.address != address || port ?? kept?.port != kept?.port,
            try await !shell.has("\(Self.objects)/\(ServerRecord.name)")
        {
            kept = nil
        }
        let settings = try await settings(at: address, port: port, keeping: kept)
        try await shell.run(["install", "-d", "-m", "700", Self.directory, Self.objects])
        try PrivateFile(Self.settingsFile).write(encodeForStore(settings), isNew: false)
        try await run(settings, for: .ownDirectory)
        try await settings.record.write(to: store)
        return settings.record
    }

    /// Gives this machine's server the configuration of this release; returns it if it had another one.
    ///
    /// It needs neither a keyring nor the package manager, so the package's postinst can call it.
    package func refresh() async throws -> ServerRecord? {
        try await packages.keepUnitsOff()
        guard try await !isCurrent() else { return nil }
        if let own = try await ownSettings() {
            guard try await installedSettings() != nil else { return nil }
            try await start(own, for: .ownDirectory)
            return own.record
        }
        guard try await servesLocalStore(), let installed = try await installedSettings() else { return nil }
        try await start(installed, for: .localStore)
        return installed.record
    }

    /// Throws if this machine serves a directory of its own that holds anything, since it has only one server.
    package func refuseStoreInUse(by cluster: String) async throws {
        guard let own = try await ownSettings() else { return }
        let search = ["-mindepth", "2", "-type", "f", "-print", "-quit"]
        guard try await shell.has(Self.objects),
            let name = try await shell.run(["find", "\(Self.objects)/"] + search).dropFirst(Self.objects.count)
                .split(separator: "/").first
        else { return }
        throw CommandFailure(
            reasons: [
                "this machine serves the store of \(name) at \(own.record.url), so it cannot also serve that of \(cluster) to workers"
            ],
            details: LocalStore.wayOut(for: cluster)
        )
    }

    /// Gives up a directory of its own that holds nothing, with its tokens; returns its server if there was one.
    func giveUpUnusedStore(for cluster: String) async throws -> ServerRecord? {
        try await refuseStoreInUse(by: cluster)
        guard let own = try await ownSettings() else { return nil }
        try await stop()
        try await shell.run(["rm", "-rf", "--one-file-system", Self.objects, "\(Self.directory)/tokens"])
        try await shell.run(["rm", Self.settingsFile])
        return own.record
    }

    /// What the server's files say; `nil` if it has not got them all.
    func installedSettings() async throws -> Settings? {
        guard let text = try await shell.text(of: "\(Self.configuration)/nginx.conf"),
            let listen = text.firstMatch(of: #/listen ([0-9.]+):([0-9]+) /#), let port = Int(listen.2),
            let certificate = try await shell.text(of: "\(Self.configuration)/server.crt"),
            let key = try await shell.text(of: "\(Self.configuration)/server.key")
        else { return nil }
        let identity = ServerIdentity(certificate: certificate, privateKey: key)
        return Settings(address: String(listen.1), port: port, identity: identity)
    }

    func isCurrent() async throws -> Bool { try await shell.text(of: Self.editionFile) == Self.edition }

    private func ownSettings() async throws -> Settings? {
        guard let text = try await shell.text(of: Self.settingsFile) else { return nil }
        guard let settings = try? JSONDecoder().decode(Settings.self, from: Data(text.utf8)) else {
            throw CommandFailure(
                "\(Self.settingsFile), which has the key of the store's server, is damaged",
                remedy: "put it back from a copy of \(Self.directory)"
            )
        }
        return settings
    }

    private func servesLocalStore() async throws -> Bool {
        try await shell.run(["sh", "-c", #"[ ! -L "$0" ] || readlink "$0""#, Self.objects]) == LocalStore.directory
    }

    private func stop() async throws {
        guard try await shell.has("/etc/systemd/system/kopslite-store.service") else { return }
        try await shell.run(["systemctl", "stop", "kopslite-store.service"])
    }

    /// Settings for a port that is free, or those that clients already know.
    func settings(at address: String, port: Int?, keeping kept: Settings?) async throws -> Settings {
        if let kept {
            guard kept.address == address, port ?? kept.port == kept.port else {
                throw CommandFailure(
                    "this machine serves its store at \(kept.record.url) already, where machines expect it",
                    remedy: "leave out the address and the port"
                )
            }
            return kept
        }
        let port = port ?? Self.standardPort
        guard (1024...65535).contains(port) else {
            throw CommandFailure("the store cannot have the port \(port)", remedy: "choose one from 1024 to 65535")
        }
        // Its own server may have the port, after an interrupted run or at a former address.
        if try await installedSettings()?.port == port { try await stop() }
        guard try await !shell.listens(on: port) else {
            throw CommandFailure(
                "another program uses the TCP port \(port), on which this machine would serve the store",
                remedy: "choose a free one, as in kopslite toolbox store setup --port 3981"
            )
        }
        let identity = try ServerIdentity(address: address.split(separator: ".").compactMap { UInt8($0) })
        return Settings(address: address, port: port, identity: identity)
    }

    /// Installs and starts the server, and waits until it answers.
    func run(_ settings: Settings, for content: Content) async throws {
        if content == .localStore { try await shell.run(["chmod", "700", content.path]) }
        try await packages.install()
        try await start(settings, for: content)
    }

    private func start(_ settings: Settings, for content: Content) async throws {
        let tasks = try await tasks(for: settings, content, limitsConnections: packages.limitsConnections())
        try await shell.apply(tasks, as: Self.list)
        for _ in 0..<40 {
            guard await !answers(settings.record) else {
                try await shell.run(["dd", "status=none", "of=\(Self.editionFile)"], input: Array(Self.edition.utf8))
                return
            }
            try await world.clock.sleep(for: .milliseconds(250))
        }
        throw CommandFailure(
            "the store's server does not answer at \(settings.record.url)",
            remedy: "see journalctl -u kopslite-store -u kopslite-gateway, and then run this command again"
        )
    }

    /// Only the gateway refuses a request without a token.
    func answers(_ server: ServerRecord) async -> Bool {
        let request = HTTPRequest(
            url: "\(server.url)/\(ServerRecord.name)",
            identity: TLSIdentity(authorities: server.certificate)
        )
        return (try? await world.http.send(request))?.status == 401
    }

    /// Removes the server of a directory that is not its own; the packages stay, since others may use them by now.
    package func remove() async throws -> Bool {
        guard try await shell.has(Self.configuration), try await !shell.has(Self.settingsFile) else { return false }
        try await packages.keepUnitsOff()
        try await shell.apply([], as: Self.list)
        // The directory may be a file system of its own, which cannot be removed.
        let removal = #"rm -f "$0/objects" "$0/serve"; rm -rf "$0/tokens"; rmdir "$0" 2> /dev/null; rm -rf "$@""#
        try await shell.run(["sh", "-c", removal, Self.directory, "/var/lib/kopslite-spool", Self.configuration])
        return true
    }

    private func tasks(for settings: Settings, _ content: Content, limitsConnections: Bool) throws -> [JSONValue] {
        let program = try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
        guard FlagRule.consists(program, of: "/-_.+") else {
            throw CommandFailure("a unit cannot name \(program)", remedy: "install kopslite in /usr/local/bin")
        }
        let values = [
            "@ADDRESS@": settings.address, "@PORT@": "\(settings.port)", "@LIMIT@": "\(content.uploadLimit >> 20)",
            "@PROGRAM@": program, "@OBJECTS@": content.path,
        ]
        func filled(_ resource: [UInt8]) -> String {
            values.reduce(String(decoding: resource, as: UTF8.self)) { $0.replacing($1.key, with: $1.value) }
        }
        func file(_ path: String, _ contents: String, mode: String = "0644", owner: String = "root") -> JSONValue {
            let attributes = ["path": path, "contents": contents, "mode": mode, "owner": owner]
            return ["file": .object(attributes.mapValues(JSONValue.string)), "after": [.string("user:\(Self.user)")]]
        }
        func service(_ name: String, _ resource: [UInt8], restartOn files: [String]) -> JSONValue {
            let triggers = JSONValue.array(files.map { .string("file:\($0)") })
            let unit: JSONValue = [
                "name": .string(name), "definition": .string(filled(resource)), "restartOn": triggers,
            ]
            return ["service": unit, "after": [.string("user:\(Self.user)")]]
        }
        let script = "\(Self.directory)/serve"
        let own = ["nginx.conf", "server.crt", "server.key"].map { "\(Self.configuration)/\($0)" }
        let nginx = filled(PackageResources.nginx_conf).split(separator: "\n", omittingEmptySubsequences: false)
            .filter { limitsConnections || !$0.contains("limit_conn") }.joined(separator: "\n")
        var tasks: [JSONValue] = [
            ["user": ["name": .string(Self.user), "home": "/nonexistent", "shell": "/usr/sbin/nologin"]],
            file(own[0], nginx), file(own[1], settings.identity.certificate),
            file(own[2], settings.identity.privateKey, mode: "0600", owner: Self.user),
            file(
                script,
                "#!/bin/sh\nexec \(program) toolbox store serve --directory \(Self.directory)\n",
                mode: "0755"
            ),
            service("kopslite-gateway.socket", PackageResources.kopslite_gateway_socket, restartOn: []),
            service("kopslite-gateway.service", PackageResources.kopslite_gateway_service, restartOn: [script]),
            service("kopslite-store.service", PackageResources.kopslite_store_service, restartOn: own),
        ]
        if content == .localStore {
            tasks.append(["symlink": ["path": .string(Self.objects), "target": .string(content.path)]])
        }
        return tasks
    }
}
