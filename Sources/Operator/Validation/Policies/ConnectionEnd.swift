// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import KubeAPI
import Policies

/// One end of a connection, as an operator has named it.
struct ConnectionEnd {
    let address: IPv4Address
    /// The name of the pod, such as `shop/web`; `nil` if only an address was given.
    private(set) var name: String?
    /// The pods that show the address, of which all but one have lost it or use their node's network.
    let claimants: [JSONValue]

    /// Takes `NAMESPACE/POD` or an address.
    init(_ text: String, in api: any KubernetesAPI) async throws {
        if let given = IPv4Address(text) {
            address = given
        } else {
            (address, name) = (try await Self.address(ofPod: text, in: api), text)
        }
        claimants = try await api.items(at: "/api/v1/pods?fieldSelector=status.podIP%3D\(address)")
    }

    private static func address(ofPod text: String, in api: any KubernetesAPI) async throws -> IPv4Address {
        guard let (_, namespace, name) = text.wholeMatch(of: /([a-z0-9-]+)\/([a-z0-9.-]+)/)?.output else {
            throw CommandFailure("\"\(text)\" is no pod and no IPv4 address", remedy: "write a pod as NAMESPACE/POD")
        }
        let path = "/api/v1/namespaces/\(namespace)/pods?fieldSelector=metadata.name%3D\(name)"
        guard let pod = try await api.items(at: path).first else {
            throw CommandFailure("there is no pod \(text)", remedy: "see kubectl get pods --namespace \(namespace)")
        }
        let hasEnded = ["Succeeded", "Failed"].contains(pod["status"]?["phase"]?.string)
        guard !hasEnded, let address = pod["status"]?["podIP"]?.string.flatMap(IPv4Address.init) else {
            let state = hasEnded ? "has ended" : "has no address yet"
            throw CommandFailure("the pod \(text) \(state)", remedy: "name a pod that runs")
        }
        return address
    }

    /// The pod to which policies apply; `nil` for another address, and for a pod that uses its node's network.
    func pod(in resolver: PolicyResolver) throws -> PolicyPod? {
        let pod = resolver.pods.first { $0.address == address }
        guard let name, let pod, name != "\(pod.namespace)/\(pod.name)" else { return pod }
        throw CommandFailure("the pod \(name) has lost its address to a newer one", remedy: "name a pod that runs")
    }
}
