// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import Core
import Foundation
import ObjectStores
import StateStore
import SystemPackage

/// The directory behind an `https://` store.
///
/// - Shape: `objects/`, which belongs to the web server's user; and `tokens/`, which that user can only read, with a
///   file for each token: its holder and its digest.
package struct ServedDirectory: Sendable {
    private struct Record: Codable {
        let holder: TokenHolder
        let sha256: String
    }

    let objects: FileStore
    private let files: FileStore

    package init(_ path: String) throws {
        guard path.hasPrefix("/") else {
            throw CommandFailure("\(path) is a relative path", remedy: "pass the whole path of the store's directory")
        }
        files = FileStore(directory: FilePath(path))
        objects = FileStore(directory: FilePath(path).appending("objects"))
    }

    /// Issues a token, and returns the credentials file that has its only copy.
    package func grant(_ holder: TokenHolder, url: String, authorities: [UInt8]?) async throws -> String {
        let name = try TokenHolder.tokenName(holder.name, cluster: holder.machine?.cluster)
        let token = "\(name)~\((0..<32).map { _ in UInt8.random(in: .min ... .max) }.hex)"
        let lines = try ["[\(Self.section(of: url))]", "token = \(token)"] + Self.lines(trusting: authorities)
        guard FileManager.default.fileExists(atPath: objects.directory.string) else {
            throw CommandFailure(
                "\(objects.directory) does not exist",
                remedy: "create it for the web server's user: install -d -o www-data -m 700 \(objects.directory)"
            )
        }
        do {
            let record = Record(holder: holder, sha256: token.utf8.sha256)
            try await files.write(encodeForStore(record), to: Self.key(name), when: .absent)
        } catch StoreError.conflict {
            throw CommandFailure("\(name) already has a token", remedy: "revoke it first")
        }
        return lines.joined(separator: "\n") + "\n"
    }

    /// Revokes a token, from the next request on.
    package func revoke(_ holder: String, cluster: String?) async throws {
        let name = try TokenHolder.tokenName(holder, cluster: cluster)
        guard try await files.read(Self.key(name)) != nil else {
            throw CommandFailure("\(name) has no token", remedy: "see who has one in \(files.directory)/tokens")
        }
        try await files.remove(Self.key(name), when: .always)
    }

    /// The machines of a cluster that have a token.
    package func machines(of cluster: String) async throws -> [String] {
        // A wrong name or directory must not look like a cluster without tokens.
        _ = try TokenHolder.tokenName("machine", cluster: cluster)
        guard FileManager.default.fileExists(atPath: objects.directory.string) else {
            throw CommandFailure(
                "\(files.directory) is not a served store",
                remedy: "pass the directory that holds objects and tokens"
            )
        }
        return try await files.list(StoreKey("tokens")).compactMap { key in
            let parts = key.parts.last?.split(separator: ".", maxSplits: 1) ?? []
            return parts.count == 2 && parts[1] == cluster ? String(parts[0]) : nil
        }
    }

    /// The holder of a token; `nil` if it is not valid.
    func holder(of token: String) async throws -> TokenHolder? {
        let name = String(token.prefix { $0 != "~" })
        guard DNSName.isSubdomain(name), let record = try await record(named: name), record.sha256.isSHA256 else {
            return nil
        }
        // In constant time.
        let difference = zip(record.sha256.utf8, token.utf8.sha256.utf8).reduce(UInt8(0)) { $0 | ($1.0 ^ $1.1) }
        return difference == 0 ? record.holder : nil
    }

    /// Runs one request of an enrolled machine at a time, across processes, by a lock on the record of its token.
    func oneAtATime<Value>(
        for machine: String,
        of cluster: String,
        _ body: () async throws -> Value
    ) async throws -> Value {
        let key = try ClusterLayout(clusterName: cluster).token(of: machine)
        let file = try FileDescriptor.open(objects.directory.appending("\(key)"), .readOnly, options: [.closeOnExec])
        defer { try? file.close() }
        // As long as the store waits for its own locks.
        for _ in 0..<2000 {
            if flock(file.rawValue, LOCK_EX | LOCK_NB) == 0 { return try await body() }
            try await Task.sleep(for: .milliseconds(5))
        }
        throw StoreError.unavailable(url: objects.url, reason: "another write of \(machine) does not end")
    }

    private func record(named name: String) async throws -> Record? {
        if let file = try await files.read(Self.key(name)) {
            return try? JSONDecoder().decode(Record.self, from: Data(file.bytes))
        }
        let parts = name.split(separator: ".", maxSplits: 1).map { String($0) }
        guard parts.count == 2, try await ServerRecord(in: objects) != nil,
            let object = try await objects.read(ClusterLayout(clusterName: parts[1]).token(of: parts[0])),
            let token = MachineToken(decoding: object.bytes)
        else { return nil }
        var machine = TokenHolder.Machine(cluster: parts[1], role: token.role)
        machine.hasQuota = token.role == .node
        return Record(holder: TokenHolder(parts[0], machine: machine), sha256: token.sha256)
    }

    /// Issues an operator's token in place of any earlier one of that name.
    package func regrant(operator name: String, of server: ServerRecord) async throws -> String {
        try await files.remove(Self.key(TokenHolder.tokenName(name, cluster: nil)), when: .always)
        return try await grant(TokenHolder(name), url: server.url, authorities: Array(server.certificate.utf8))
    }

    private static func key(_ name: String) throws -> StoreKey { try StoreKey(parts: ["tokens", name]) }

    private static func section(of url: String) throws -> String {
        guard url.hasPrefix("https://"), !url.contains("]") else {
            throw CommandFailure("no token is sent to \(url)", remedy: "use https:// with a name or an IPv4 address")
        }
        return try HTTPSStore(url: url).url
    }

    private static func lines(trusting authorities: [UInt8]?) throws -> [String] {
        guard let authorities else { return [] }
        let text = String(decoding: authorities, as: UTF8.self)
        guard text.contains("-----BEGIN CERTIFICATE-----"), !text.contains("PRIVATE KEY") else {
            throw CommandFailure(
                "--certificate: the file has no certificate, or it has a private key",
                remedy: "pass only the certificate of the server or of its CA, in PEM"
            )
        }
        return ["authorities = \(Data(authorities).base64EncodedString())"]
    }
}
