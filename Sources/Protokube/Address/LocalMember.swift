// SPDX-License-Identifier: Apache-2.0
import EtcdManager
import NodeAPI
import NodeOS

/// This machine's member of the main etcd cluster, as the keeper of the address uses it.
protocol LocalMember: Sendable {
    /// `nil` if it does not answer.
    func hasLeader() async -> Bool?
    func read(_ key: [UInt8]) async throws -> EtcdKeyValue?
    /// Writes a key that was last changed at a revision, and returns the new one; `nil` if it has changed since.
    func replace(_ key: [UInt8], at revision: Int64, with value: [UInt8]) async throws -> Int64?
}

extension EtcdPlace: LocalMember {
    func hasLeader() async -> Bool? {
        if let status = try? await gateway().status(of: loopback()) { return status.leader != 0 }
        do { return try await node.unit(named: "etcd-\(etcdCluster).service").active == "active" ? nil : false } catch {
            return nil
        }
    }

    func read(_ key: [UInt8]) async throws -> EtcdKeyValue? {
        try await gateway().range(EtcdRange(key: key), at: loopback()).pairs.first
    }

    func replace(_ key: [UInt8], at revision: Int64, with value: [UInt8]) async throws -> Int64? {
        let transaction = EtcdTransaction(
            conditions: [.modRevision(key: key, revision)],
            changes: [.put(key: key, value: value, lease: 0)]
        )
        let outcome = try await gateway().commit(transaction, at: loopback())
        return outcome.isDone ? outcome.revision : nil
    }

    private func loopback() async throws -> String {
        "https://127.0.0.1:\(try await nodeState.etcd(etcdCluster).clientPort)"
    }
}
