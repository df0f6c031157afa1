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

        init(address: String, port: Int) throws {
            self.address = address
            self.port = port
            identity = try ServerIdentity(address: address.split(separator: ".").compactMap { UInt8($0) })
        }

        var record: ServerRecord { ServerRecord(url: "https://\(address):\(port)", certificate: identity.certificate) }
    }

    package static let directory = "/var/lib/kopslite-server"
    package static let standardPort = ReservedPorts.store
    private static let list = "store-server"
    private static let user = "kopslite-store"
    /// Each package's own unit, which must not run if the package is installed only for the store.
    private static let packages = ["nginx": "nginx.service", "fcgiwrap": "fcgiwrap.socket"]

    private let world: any World
    private var shell: RootShell { RootShell(in: world) }

    package init(in world: any World) { self.world = world }

    /// Serves a new store, or goes on with that of an earlier run.
    package func serveOwnDirectory(at address: String, port: Int?) async throws -> ServerRecord {
        let file = PrivateFile("\(Self.directory)/settings.json")
        let kept = try file.read().map { try JSONDecoder().decode(Settings.self, from: Data($0)) }
        let objects = "\(Self.directory)/objects"
        let store = try world.store(at: "file://\(objects)")
        let isUsed = kept != nil && FileManager.default.fileExists(atPath: "\(objects)/\(ServerRecord.name)")
        let settings = try await settings(at: address, port: port, keeping: isUsed ? kept : nil)
        try await shell.run(["install", "-d", "-m", "700", Self.directory, objects])
        try file.write(encodeForStore(settings), isNew: false)
        try await run(settings, serving: objects, uploadLimit: StoredObject.sizeLimit)
        try await settings.record.write(to: store)
        return settings.record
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
        // An interrupted run has left its own server there.
        if try await shell.has("/etc/systemd/system/kopslite-store.service") {
            try await shell.run(["systemctl", "stop", "kopslite-store.service"])
        }
        guard try await !shell.listens(on: port) else {
            throw CommandFailure(
                "another program uses the TCP port \(port), on which this machine would serve the store",
                remedy: "choose a free one, as in kopslite toolbox store setup --port 3981"
            )
        }
        return try Settings(address: address, port: port)
    }

    /// Installs and starts the server, and waits until it answers.
    func run(_ settings: Settings, serving objects: String, uploadLimit: Int) async throws {
        try await installPackages()
        try await shell.apply(tasks(for: settings, objects: objects, uploadLimit: uploadLimit), as: Self.list)
        for _ in 0..<40 {
            if await answers(settings.record) { return }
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
        guard try await shell.has("/etc/kopslite-store"), try await !shell.has("\(Self.directory)/settings.json") else {
            return false
        }
        try await shell.apply([], as: Self.list)
        try await shell.run(["rm", "-rf", "/etc/kopslite-store", Self.directory])
        return true
    }

    /// nginx's own unit would take port 80 as soon as it is installed, so it is masked meanwhile, and then disabled.
    private func installPackages() async throws {
        for (name, unit) in Self.packages.sorted(by: { $0.key < $1.key }) {
            let marker = "/var/lib/kopslite-installing-\(name)"
            let isOwners = try await shell.has("/usr/sbin/\(name)")
            guard try await shell.has(marker) || !isOwners else { continue }
            try await shell.run(["touch", marker])
            try await shell.run(["systemctl", "mask", "--runtime", unit])
            // A list is pruned by its name, and no later run has this one's.
            try await shell.apply([["package": ["name": .string(name)]]], as: "store-package-\(name)")
            try await shell.run(["systemctl", "unmask", "--runtime", unit])
            try await shell.run(["systemctl", "disable", "--now", unit])
            try await shell.run(["rm", marker])
        }
    }

    private func tasks(for settings: Settings, objects: String, uploadLimit: Int) throws -> [JSONValue] {
        let program = try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
        guard FlagRule.consists(program, of: "/-_.+") else {
            throw CommandFailure("a unit cannot name \(program)", remedy: "install kopslite in /usr/local/bin")
        }
        let values = [
            "@ADDRESS@": settings.address, "@PORT@": "\(settings.port)", "@LIMIT@": "\(uploadLimit >> 20)",
            "@PROGRAM@": program, "@OBJECTS@": objects,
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
        let own = ["nginx.conf", "server.crt", "server.key"].map { "/etc/kopslite-store/\($0)" }
        var tasks: [JSONValue] = [
            ["user": ["name": .string(Self.user), "home": "/nonexistent", "shell": "/usr/sbin/nologin"]],
            file(own[0], filled(PackageResources.nginx_conf)), file(own[1], settings.identity.certificate),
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
        if objects != "\(Self.directory)/objects" {
            tasks.append(["symlink": ["path": .string("\(Self.directory)/objects"), "target": .string(objects)]])
        }
        return tasks
    }
}
