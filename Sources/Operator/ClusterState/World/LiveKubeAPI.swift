// SPDX-License-Identifier: Apache-2.0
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

    package init(clients: [KubeClient]) {
        self.clients = clients
    }

    package func get(_ path: String) async throws -> JSONValue { try await first { try await $0.get(path) } ?? .null }
    package func delete(_ path: String) async throws { _ = try await first { try await $0.delete(path) } }

    fileprivate func get(_ path: String, fields: FieldMask) async throws -> JSONValue {
        try await first { try await $0.get(path, fields: fields) } ?? .null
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

    private func first<Value>(_ body: (KubeClient) async throws -> Value) async throws -> Value {
        for client in clients.dropLast() {
            do { return try await body(client) } catch is FetchError {}
        }
        return try await body(clients[clients.count - 1])
    }
}

extension KubernetesAPI {
    /// Some fields of each item of a list; decoding all of a long list takes longer than fetching it.
    ///
    /// Other clients lose the same fields, so that reading one that the mask lacks also fails with a fake server.
    package func items(at path: String, keeping fields: FieldMask) async throws -> [JSONValue] {
        let mask: FieldMask = ["items": fields]
        let list: JSONValue
        if let live = self as? LiveKubeAPI {
            list = try await live.get(path, fields: mask)
        } else {
            let bytes = try await get(path).encoded(pretty: false)
            list = try mask.parse(bytes)
        }
        return list["items"]?.array ?? []
    }
}

extension World {
    /// The API server of a kubeconfig's current context, accessed as the user of that context.
    package func kubeAPI(kubeconfig path: String, context: String? = nil) async throws -> any KubernetesAPI {
        let file = FilePath(FileManager.default.currentDirectoryPath).pushing(FilePath(path))
        let reader = KubeconfigReader(path: file, http: http) { try YamlDocument.all(in: $0, file: $1).map(\.value) }
        return LiveKubeAPI(clients: [try await reader.client(context: context)])
    }
}
