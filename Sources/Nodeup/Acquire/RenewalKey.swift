// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS
import StateStore
import SystemPackage

/// The key with which a worker asks for a certificate after its own have ended; it never leaves the machine.
enum RenewalKey {
    static let path: FilePath = "/var/lib/kopslite/renewal-key.json"

    /// How often the Node is read: a restore or a new registration may have lost the key.
    private static let recheck = Duration.seconds(600)
    private static let backoff = Backoff(first: .seconds(1), longest: .seconds(40))

    /// `nil` if it is absent or damaged.
    static func read(on node: any NodeReader) async throws -> ReaderKey? { try await node.note(at: path) }

    /// Makes one unless there is one; no run fails for want of it.
    static func provide(on node: any NodeWriter) async {
        do {
            guard try await read(on: node) == nil else { return }
            try await node.makeDirectory(path.removingLastComponent(), attributes: FileAttributes(mode: 0o700))
            try await node.write(note: ReaderKey(reader: .node), to: path)
        } catch {
            Console.warn(error)
        }
    }

    /// Keeps the public half on a worker's Node, until the task is cancelled.
    static func keepPublished(of inputs: NodeInputs, on node: any NodeReader, clock: any Clock<Duration>) async {
        guard inputs.config.role == .node else { return }
        var failures = 0
        var pause = Duration.zero
        while (try? await clock.sleep(for: pause)) != nil {
            do {
                let current = try await SealedInputs.read(from: node) ?? inputs
                let client = try await current.apiClient(on: node, http: CurlClient())
                let isPublished = try await publish(of: inputs.boot.instance, on: node, with: client)
                (failures, pause) = isPublished ? (0, recheck) : (failures + 1, backoff.wait(after: failures))
            } catch let failure as Failure where failure.code == "kubelet-certificate-awaited" {
                pause = .seconds(2)
            } catch {
                (failures, pause) = (failures + 1, backoff.wait(after: failures))
                if failures == 8 { Console.error("nodeup: the Node may lack this machine's renewal key: \(error)") }
            }
        }
    }

    /// Returns `false` while there is no key or no Node.
    static func publish(of machine: String, on node: any NodeReader, with client: KubeClient) async throws -> Bool {
        let path = "/api/v1/nodes/\(machine)"
        guard let identity = try await read(on: node)?.renewalIdentity,
            let own = try await client.get(path + "?resourceVersion=0")
        else { return false }
        if own.annotation(NodeAnnotation.renewalKey) != identity {
            let annotations = JSONValue.object([NodeAnnotation.renewalKey: .string(identity)])
            try await client.merge(["metadata": ["annotations": annotations]], into: path)
        }
        return true
    }
}
