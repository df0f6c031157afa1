// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import Core
import FoundationEssentials
import HTTP
package import KubeAPI
import SystemPackage

/// Uses the first API server that answers, because the shared address may be moving to another machine.
package struct LiveKubeAPI: KubernetesAPI {
    let clients: [KubeClient]
    /// Each API server alone, by machine, as far as it has an address of its own for operators.
    package internal(set) var servers: [String: LiveKubeAPI] = [:]
    /// How long each server may take for a read, if not as long as its client allows.
    fileprivate var readLimit: Duration?

    package init(clients: [KubeClient]) {
        self.clients = clients
    }

    package func get(_ path: String) async throws -> JSONValue { try await get(path, fields: .all) }
    package func delete(_ path: String) async throws { _ = try await first { try await $0.delete(path) } }

    package func delete(_ path: String, ifStill object: JSONValue) async throws {
        try await first { try await $0.delete(object, at: path) }
    }

    fileprivate func get(_ path: String, fields: FieldMask) async throws -> JSONValue {
        try await first { client in
            try await TimeLimit.within(readLimit) { try await client.get(path, fields: fields) }
        } ?? .null
    }

    package func merge(_ patch: JSONValue, into path: String) async throws {
        _ = try await first { try await $0.merge(patch, into: path) }
    }

    package func create(_ object: JSONValue, in path: String) async throws {
        _ = try await first { try await $0.create(object, in: path) }
    }

    package func log(ofPod path: String) async throws -> String { try await first { try await $0.log(ofPod: path) } }

    package func text(at path: String) async throws -> String { try await first { try await $0.text(at: path) } }

    package func exec(_ command: [String], inPod path: String) async throws -> String {
        try await first { try await $0.exec(command, inPod: path) }
    }

    package func reachesKubelet(of node: String, within limit: Duration) async throws -> Bool {
        try await first { client in
            // A server that is silent itself must not pass for a silent kubelet.
            if clients.count > 1 { _ = try await client.get("/version") }
            return try await client.reachesKubelet(of: node, within: limit)
        }
    }

    /// Tries the first address by itself, which is the one that kubeconfigs get.
    ///
    /// - Returns: Why it does not answer, and a client for the others; `nil` if it answers, or there are no others.
    package func withoutSilentAddress() async throws -> (address: String, reason: String, others: Self)? {
        guard clients.count > 1, let address = clients[0].address else { return nil }
        do {
            _ = try await clients[0].get("/version")
        } catch let error as FetchError {
            return (address, "\(error)", Self(clients: Array(clients.dropFirst())))
        } catch is KubeError {}
        return nil
    }

    /// The same for somebody who cannot wait: all servers are asked at once, and each has to read from etcd in time.
    ///
    /// - Throws: Why the first does not answer, if none does.
    package func withoutSilentAddress(
        within limit: Duration
    ) async throws -> (address: String, reason: String, others: Self)? {
        let probes = clients.map { client in
            Task { try await Self(clients: [client]).limitingReads(to: limit).requireWorking() }
        }
        defer { for probe in probes { probe.cancel() } }
        var silence: FetchError?
        for (index, probe) in probes.enumerated() {
            if case .failure(let error as FetchError) = await probe.result {
                silence = silence ?? error
                continue
            }
            return silence.map { (clients[0].address ?? "", "\($0)", Self(clients: Array(clients[index...]))) }
        }
        if let silence { throw silence }
        return nil
    }

    private func first<Value>(_ body: (KubeClient) async throws -> Value) async throws -> Value {
        for client in clients.dropLast() {
            do { return try await body(client) } catch is FetchError {}
        }
        return try await body(clients[clients.count - 1])
    }
}

extension KubernetesAPI {
    /// The same client, which waits only so long for an object or a list; `nil` sets no further limit.
    package func limitingReads(to limit: Duration?) -> any KubernetesAPI {
        guard var live = self as? LiveKubeAPI else { return self }
        live.readLimit = limit
        return live
    }

    /// Some fields of each item of a list; decoding all of a long list takes longer than fetching it.
    ///
    /// Other clients lose the same fields, so that reading one that the mask lacks also fails with a fake server.
    ///
    /// - Throws: `KubeError`, also if the answer is no list; its code is 404 if the server has no such path.
    package func items(at path: String, keeping fields: FieldMask = .all) async throws -> [JSONValue] {
        let mask: FieldMask = ["items": fields]
        let list: JSONValue
        if let live = self as? LiveKubeAPI {
            list = try await live.get(path, fields: mask)
        } else {
            let bytes = try await get(path).encoded(pretty: false)
            list = try mask.parse(bytes)
        }
        // A kubelet writes an empty list as null.
        if let items = list["items"]?.array ?? (list.object?["items"] == .some(.null) ? [] : nil) { return items }
        let code = list == .null ? 404 : 200
        throw KubeError(code: code, reason: "BadAnswer", message: "GET \(path): the answer is not a list")
    }

    /// The objects of a kind that not every server has.
    package func itemsIfServed(at path: String) async throws -> [JSONValue] {
        do { return try await items(at: path) } catch let error as KubeError where error.code == 404 { return [] }
    }

    /// Throws unless the server reads from etcd, which tells one that is down from one that refuses a request.
    package func requireWorking() async throws { _ = try await get("/api/v1/namespaces/kube-system") }
}

extension World {
    /// A list for a plan; `nil` if the API server is down, since the update may be what mends it.
    ///
    /// A brief fault is waited out. What a working or throttling server refuses is an error, as is a failure of the
    /// store or the cloud on the way to it.
    package func itemsUnlessDown(
        at path: String,
        of cluster: ResolvedCluster,
        in repository: ClusterRepository
    ) async throws -> [JSONValue]? {
        let elapsed = stopwatch()
        while true {
            var isWorking = false
            do {
                let api = try await kubeAPI(of: cluster, in: repository)
                try await api.requireWorking()
                isWorking = true
                return try await api.items(at: path)
            } catch let error
                where (error is FetchError || (error as? KubeError)?.isTransient == true) && elapsed() < .seconds(3)
            {
                try await clock.sleep(for: .seconds(1))
            } catch let error where !isWorking && (error as? KubeError)?.code != 429 {
                if error.isOutage || (error as? Failure)?.kind == .transient { throw error }
                return nil
            }
        }
    }

    /// The API server of a kubeconfig's current context, accessed as the user of that context.
    package func kubeAPI(kubeconfig path: String, context: String? = nil) async throws -> any KubernetesAPI {
        let file = FilePath(FileManager.default.currentDirectoryPath).pushing(FilePath(path))
        let reader = KubeconfigReader(path: file, http: http) { try YamlDocument.all(in: $0, file: $1).map(\.value) }
        return LiveKubeAPI(clients: [try await reader.client(context: context)])
    }
}
