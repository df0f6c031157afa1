// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import HTTP
import KubeAPI

/// A Lease in this machine's API server.
///
/// - Source: `coordination.k8s.io/v1`; the fields mean the same as for Kubernetes' own components.
struct KubeLeases: MachineLeases {
    /// The Lease for the API servers' address.
    static let address = "kopslite-api-address"
    private static let noteAnnotation = "kopslite.io/state"
    private static let collection = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
    private var path: String { "\(Self.collection)/\(name)" }
    /// The only connection error that proves that nobody is listening.
    private static let refused = "connection-refused"

    /// For whatever has something better to do than to wait.
    static let timeouts = Timeouts(connect: .seconds(1), total: .seconds(2), stall: .seconds(2))
    /// As long as an API server works on a request.
    static let longTimeouts = Timeouts(connect: .seconds(60), total: .seconds(65), stall: .seconds(65))

    let name: String
    let api: LocalAPIServer
    let now: @Sendable () -> Date
    /// The lease duration that other readers see.
    var duration = AddressElection.Timing().lease
    /// Whether this machine is about to lose its etcd members, so that the address moves before the API server fails.
    var isLeaving: @Sendable () async throws -> Bool = { false }

    func ready() async throws {
        guard try await !isLeaving() else { throw NotServing(description: "its etcd members are no longer declared") }
        do {
            do {
                try await api.client().healthz()
            } catch let error as KubeError {
                _ = try await api.client().text(at: "/readyz/shutdown")
                throw NotReady(description: "\(error)")
            }
        } catch let error as KubeError {
            if error.code >= 500 { throw NotServing(description: "it is shutting down") }
            throw NotReady(description: "\(error)")
        } catch let error as FetchError where error.code == Self.refused {
            throw NotServing(description: "\(error)")
        }
    }

    func read() async throws -> MachineLease? {
        try await api.client().get(path).map(Self.lease)
    }

    /// The Lease as the first other API server to answer has it; `nil` if none does.
    func readElsewhere() async -> MachineLease? {
        await withTaskGroup(of: MachineLease?.self) { group in
            for client in await others() {
                group.addTask { do { return try await client.get(path).map(Self.lease) } catch { return nil } }
            }
            defer { group.cancelAll() }
            for await case let lease? in group { return lease }
            return nil
        }
    }

    func write(_ lease: MachineLease) async throws -> MachineLease {
        try await write(lease, by: try await api.client())
    }

    func resign(_ known: MachineLease?, of holder: String) async -> Bool {
        if let known, (try? await write(known)) != nil { return true }
        for client in await others() {
            do {
                guard var lease = try await client.get(path).map(Self.lease) else { continue }
                guard lease.holder == holder else { return true }
                lease.holder = ""
                _ = try await write(lease, by: client)
                return true
            } catch { continue }
        }
        return false
    }

    /// Without this machine's credentials none of them answers, which ``ready()`` reports.
    private func others() async -> [KubeClient] { do { return try await api.others() } catch { return [] } }

    private func write(_ lease: MachineLease, by client: KubeClient) async throws -> MachineLease {
        let object = object(lease)
        let written: JSONValue
        do {
            written =
                lease.version == nil
                ? try await client.create(object, in: Self.collection) : try await client.replace(object, at: path)
        } catch let error as KubeError where error.isEtcdFull {
            throw WritesRefused()
        }
        let result = Self.lease(written)
        guard result.version != lease.version else {
            // The other machines would see no sign of life.
            throw Failure(
                .transient,
                code: "lease-unchanged",
                "the API server found no change in the renewal of Lease \(name)",
                hint: "check that this machine's clock is running"
            )
        }
        return result
    }

    private static func lease(_ object: JSONValue) -> MachineLease {
        let spec = object["spec"]
        let transitions = if case .int(let count)? = spec?["leaseTransitions"] { count } else { 0 }
        return MachineLease(
            holder: spec?["holderIdentity"]?.string ?? "",
            transitions: transitions,
            acquired: spec?["acquireTime"]?.string,
            version: object["metadata"]?["resourceVersion"]?.string,
            note: object.annotation(noteAnnotation)
        )
    }

    private func object(_ lease: MachineLease) -> JSONValue {
        let time = Self.microTime(now())
        var metadata: JSONValue = ["name": .string(name), "namespace": "kube-system"]
        if let version = lease.version { metadata["resourceVersion"] = .string(version) }
        if let note = lease.note { metadata["annotations"] = .object([Self.noteAnnotation: .string(note)]) }
        return [
            "apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": metadata,
            "spec": [
                "holderIdentity": .string(lease.holder),
                "leaseDurationSeconds": .int(Int(duration.components.seconds)),
                "acquireTime": .string(lease.acquired ?? time),
                "renewTime": .string(time),
                "leaseTransitions": .int(lease.transitions),
            ],
        ]
    }

    /// Formats a Kubernetes MicroTime, which has exactly six fractional digits.
    static func microTime(_ date: Date) -> String {
        let seconds = date.timeIntervalSince1970.rounded(.down)
        let digits = String(1_000_000 + Int((date.timeIntervalSince1970 - seconds) * 1_000_000)).dropFirst()
        let whole = Date(timeIntervalSince1970: seconds).formatted(.iso8601)
        return "\(whole.dropLast()).\(digits)Z"
    }
}
