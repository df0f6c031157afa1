// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import Foundation

/// Whether running pods trust a new CA certificate, according to the API server.
///
/// - Source: `pkg/controller/certificates/rootcacertpublisher` maintains the ConfigMap `kube-root-ca.crt` in each
///   namespace. kubelet updates the file in pods within about a minute; client-go reads it only once (since 1.36 every
///   five minutes).
struct PodTrust {
    /// The namespaces that do not have the certificate yet.
    let behind: [String]
    /// The pods that started before they had the certificate.
    let stale: [JSONValue]

    /// How long kubelet may take to update the file in a running pod, in seconds.
    private static let delay: TimeInterval = 120
    private static let directory = "/var/run/secrets/kubernetes.io/serviceaccount"

    /// Asks the API server about a CA certificate, PEM.
    init(in authority: String, by api: any KubernetesAPI) async throws {
        let selector = "fieldSelector=metadata.name=kube-root-ca.crt"
        let maps = try await api.items(at: "/api/v1/configmaps?\(selector)")
        let namespaces = try await api.items(at: "/api/v1/namespaces")
        let pods = try await api.items(at: "/api/v1/pods")
        let wanted = authority.trimmingCharacters(in: .whitespacesAndNewlines)
        var told: [String: Date] = [:]
        for map in maps where map["data"]?["ca.crt"]?.string?.contains(wanted) == true {
            told[map["metadata"]?["namespace"]?.string ?? ""] = Self.changed(map)
        }
        behind = namespaces.filter { $0["metadata"]?["deletionTimestamp"] == nil }
            .compactMap { $0["metadata"]?["name"]?.string }.filter { told[$0] == nil }.sorted()
        stale = pods.filter { pod in
            guard let since = told[pod["metadata"]?["namespace"]?.string ?? ""] else { return false }
            return Self.usesAccount(pod) && Self.began(pod, before: since)
        }
    }

    /// When an object was last written; the distant future if the server does not say.
    private static func changed(_ object: JSONValue) -> Date {
        let fields = object["metadata"]?["managedFields"]?.array ?? []
        return fields.compactMap { KubeTime.date($0["time"]) }.max() ?? .distantFuture
    }

    private static func usesAccount(_ pod: JSONValue) -> Bool {
        (pod["spec"]?["containers"]?.array ?? []).contains { container in
            (container["volumeMounts"]?.array ?? []).contains { $0["mountPath"]?.string == directory }
        }
    }

    /// Whether a container of the pod started before its file had the certificate.
    private static func began(_ pod: JSONValue, before time: Date) -> Bool {
        guard let start = KubeTime.start(of: pod), start < time else { return false }
        let running = (pod["status"]?["containerStatuses"]?.array ?? []).compactMap {
            KubeTime.date($0["state"]?["running"]?["startedAt"])
        }
        return running.contains { $0 < time + delay }
    }
}

/// The controller that replaces a pod.
struct PodOwner {
    /// The command that replaces the pod by a new one.
    let restart: String

    /// The `kubectl` commands that restart some pods.
    static func restarts(of pods: [JSONValue]) -> [String] { Set(pods.map { Self(of: $0).restart }).sorted() }

    init(of pod: JSONValue) {
        let metadata = pod["metadata"]
        let namespace = metadata?["namespace"]?.string ?? ""
        let pod = metadata?["name"]?.string ?? ""
        guard let owner = metadata?["ownerReferences"]?.array?.first, let kind = owner["kind"]?.string else {
            // Without an owner, nothing would create the pod again.
            restart = "kubectl -n \(namespace) get pod \(pod) -o yaml | kubectl replace --force -f -"
            return
        }
        let name = owner["name"]?.string ?? ""
        let workload =
            switch kind {
            case "DaemonSet", "StatefulSet": "\(kind.lowercased())/\(name)"
            // The ReplicaSet of a Deployment has its name, followed by a dash and the pod template's hash.
            case "ReplicaSet" where metadata?["labels"]?["pod-template-hash"] != nil:
                "deployment/\(name.lastIndex(of: "-").map { String(name[..<$0]) } ?? name)"
            default: ""
            }
        restart =
            workload.isEmpty
            ? "kubectl -n \(namespace) delete pod \(pod)"
            : "kubectl -n \(namespace) rollout restart \(workload)"
    }
}

enum KubeTime {
    /// A time; `nil` for anything else.
    static func date(_ value: JSONValue?) -> Date? { value?.string.flatMap { try? Date($0, strategy: .iso8601) } }
    /// When a pod started.
    static func start(of pod: JSONValue) -> Date? { date(pod["status"]?["startTime"]) }
}
