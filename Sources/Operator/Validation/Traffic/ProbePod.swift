// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import KubeAPI

/// A pod that runs `probe.sh`.
struct ProbePod: Sendable {
    enum Role: String {
        case serve, ask, write, read, denied, admitted
    }

    /// How far a pod has come.
    enum State: Sendable, Equatable {
        case starting
        case running(address: String)
        /// With its termination message.
        case ended(succeeded: Bool, String)
        /// It cannot run, for this reason.
        case keptOut(String)
    }

    let role: Role
    var index = 0
    /// `nil` leaves the choice to the scheduler.
    var node: NodeSample.Node?
    var variables: [String: String] = [:]
    var arguments: [String] = []

    var name: String { "\(role)-\(index)" }

    /// It runs as root, with the runtime's usual capabilities, since busybox's ping needs a raw socket.
    fileprivate func spec(image: String, marker: String) -> JSONValue {
        let script = String(decoding: PackageResources.probe_sh, as: UTF8.self)
        // Kubernetes would expand $(NAME) and $$.
        let command = (["sh", "-c", script, "probe", role.rawValue] + arguments).map { $0.replacing("$", with: "$$") }
        let variables = variables.merging(["MARKER": marker]) { $1 }.sorted { $0.key < $1.key }
        var mounts: [JSONValue] = [["name": "tmp", "mountPath": "/tmp"]]
        var volumes: [JSONValue] = [["name": "tmp", "emptyDir": [:]]]
        if role == .write || role == .read {
            mounts.append(["name": "claim", "mountPath": "/claim"])
            volumes.append(["name": "claim", "persistentVolumeClaim": ["claimName": .string(ClaimCheck.claim)]])
        }
        let container: JSONValue = [
            "name": "probe", "image": .string(image), "imagePullPolicy": "IfNotPresent",
            "command": .array(command.map(JSONValue.string)),
            "env": .array(variables.map { ["name": .string($0.key), "value": .string($0.value)] }),
            "volumeMounts": .array(mounts),
            // Without requests, it also fits on a full node.
            "resources": ["requests": ["cpu": "0", "memory": "0"], "limits": ["memory": "128Mi"]],
            "securityContext": ["runAsUser": 0, "allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true],
        ]
        var spec: JSONValue = [
            "containers": [container], "volumes": .array(volumes), "restartPolicy": "Never",
            "serviceAccountName": "probe", "terminationGracePeriodSeconds": 0, "activeDeadlineSeconds": 3600,
        ]
        if let node { (spec["nodeName"], spec["tolerations"]) = (.string(node.name), .array(node.tolerations)) }
        return spec
    }
}

extension ProbePod.State {
    init(of pod: JSONValue?) {
        guard let pod else {
            self = .keptOut("the pod was deleted")
            return
        }
        let state = pod["status"]?["containerStatuses"]?[0]?["state"]
        let waiting = state?["waiting"]?["reason"]?.string ?? ""
        func words(of part: JSONValue?) -> String { part?["message"]?.string ?? part?["reason"]?.string ?? "" }
        if waiting.contains("Image") {
            let image = pod["spec"]?["containers"]?[0]?["image"]?.string ?? ""
            self = .keptOut(
                "cannot pull \(image) (\(words(of: state?["waiting"]))); name a reachable copy of busybox with --deep-image"
            )
        } else if waiting.hasSuffix("Error") {
            self = .keptOut("the container cannot start (\(words(of: state?["waiting"])))")
        } else if let end = state?["terminated"] {
            self = .ended(succeeded: end["exitCode"] == .int(0), words(of: end))
        } else if pod["status"]?["phase"]?.string == "Failed" {
            self = .keptOut("kubelet has refused the pod (\(words(of: pod["status"])))")
        } else if state?["running"]?.object != nil, let address = pod["status"]?["podIP"]?.string {
            self = .running(address: address)
        } else {
            self = .starting
        }
    }

    fileprivate func isFinal(for role: ProbePod.Role) -> Bool {
        switch self {
        case .starting: false
        case .running: role == .serve
        case .ended, .keptOut: true
        }
    }
}

extension ProbeNamespace {
    /// Creates pods, and returns their states once each serves, has ended or cannot run, or the time is up.
    func run(_ pods: [ProbePod], image: String, within limit: Duration) async throws -> [ProbePod.State] {
        for pod in pods {
            let labels: JSONValue = ["role": .string(pod.role.rawValue)]
            try await add("Pod", named: pod.name, labels: labels, ["spec": pod.spec(image: image, marker: name)])
        }
        var states = pods.map { _ in ProbePod.State.starting }
        _ = try await poll(for: limit) {
            let found = try await api.items(at: "\(path)/pods")
            let byName = Dictionary(found.map { ($0.objectName, $0) }) { $1 }
            // The first failed pull has the registry's answer, and later states may not.
            for (index, pod) in pods.enumerated() where !states[index].isFinal(for: pod.role) {
                states[index] = ProbePod.State(of: byName[pod.name])
            }
            return zip(states, pods).allSatisfy { $0.isFinal(for: $1.role) } ? true : nil
        }
        return states
    }
}
