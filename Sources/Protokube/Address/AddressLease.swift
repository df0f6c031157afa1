// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import FoundationEssentials
import KubeAPI

/// The Lease of the API servers' address, which can be renewed and taken over even while the API servers refuse to write it.
///
/// A webhook without pods refuses every write, and whoever wants to delete it needs the address. Such a write goes to a
/// key of etcd instead, which overrides one version of the Lease and lapses with the next.
struct AddressLease: MachineLeases {
    /// What is known about a holder whose API server does not answer.
    enum Standing: Sendable, Equatable {
        /// Its member has a leader, and no other machine is known to have the Lease.
        case sound
        case lost(String)
        case unknown
    }

    /// - Shape: JSON at ``key``.
    struct Override: Codable {
        /// The resource version of the Lease; empty if there is none.
        var version: String
        var holder: String
        var transitions: Int
    }

    static let key = Array("/kopslite/api-address".utf8)

    /// Reads for as long as the API server takes.
    let reader: any MachineLeases
    /// Gives up soon.
    let writer: any MachineLeases
    let elsewhere: @Sendable () async -> MachineLease?
    let etcd: any LocalMember
    let clock: any Clock<Duration>
    /// Whether the last read found an override in force.
    let isOverridden = SharedValue<Bool>()

    func ready() async throws { try await reader.ready() }

    func read() async throws -> MachineLease? { try await overriding(reader.read()) }

    func write(_ lease: MachineLease) async throws -> MachineLease {
        do {
            return try await writer.write(Self.plain(lease))
        } catch let error as KubeError where error.code == 409 {
            throw error
        } catch {
            try Task.checkCancellation()
            let refusal = error
            guard !(refusal is WritesRefused) else { throw refusal }
            let written: MachineLease?
            do { written = try await override(by: lease) } catch { throw refusal }
            guard let written else {
                throw KubeError(code: 409, reason: "Conflict", message: "another machine has changed the Lease")
            }
            return written
        }
    }

    func resign(_ known: MachineLease?, of holder: String) async -> Bool {
        if isOverridden.value == true, let known, (try? await override(by: known)) != nil { return true }
        return await writer.resign(known.map(Self.plain), of: holder)
    }

    /// Asks this machine's member and the other API servers.
    func standing(of holder: String) async -> Standing {
        async let named = elsewhere()
        var hasLeader = await etcd.hasLeader()
        if hasLeader == false {
            // An election takes a second or two.
            try? await clock.sleep(for: .seconds(2))
            hasLeader = await etcd.hasLeader()
        }
        if hasLeader == false { return .lost("its etcd member has no leader") }
        do {
            if let lease = await named, let current = try await overriding(lease), current.holder != holder {
                return .lost("the Lease names \(current.holder.isEmpty ? "nobody" : current.holder)")
            }
        } catch {
            // A Lease that may be overridden is no reason to withdraw the address.
        }
        return hasLeader == nil ? .unknown : .sound
    }

    private func overriding(_ lease: MachineLease?) async throws -> MachineLease? {
        let found: (value: Override?, revision: Int64)
        do {
            found = try await stored()
        } catch {
            if isOverridden.value == true { throw error }
            return lease
        }
        guard let override = found.value, override.version == lease?.version ?? "" else {
            isOverridden.value = false
            return lease
        }
        isOverridden.value = true
        return Self.lease(override, at: found.revision)
    }

    /// Returns `nil` if another machine has been faster.
    private func override(by lease: MachineLease) async throws -> MachineLease? {
        let version = Self.plain(lease).version ?? ""
        let found = try await stored()
        let current = found.value.flatMap { $0.version == version ? Self.lease($0, at: found.revision).version : nil }
        guard current ?? version == lease.version ?? "" else { return nil }
        let override = Override(version: version, holder: lease.holder, transitions: lease.transitions)
        let value = [UInt8](try JSONEncoder().encode(override))
        guard let revision = try await etcd.replace(Self.key, at: found.revision, with: value) else { return nil }
        isOverridden.value = true
        return Self.lease(override, at: revision)
    }

    private func stored() async throws -> (value: Override?, revision: Int64) {
        guard let pair = try await etcd.read(Self.key) else { return (nil, 0) }
        return (try? JSONDecoder().decode(Override.self, from: Data(pair.value)), pair.modRevision)
    }

    private static func lease(_ override: Override, at revision: Int64) -> MachineLease {
        MachineLease(
            holder: override.holder,
            transitions: override.transitions,
            version: "\(override.version)+\(revision)"
        )
    }

    /// The same Lease with the version that the API server knows.
    private static func plain(_ lease: MachineLease) -> MachineLease {
        var lease = lease
        lease.version = lease.version.map { String($0.prefix { $0 != "+" }) }.flatMap { $0.isEmpty ? nil : $0 }
        return lease
    }
}
