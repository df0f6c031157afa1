// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import HTTP
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// Asks whether the kubelet process that runs now does its work.
struct KubeletProbe {
    /// The subjects of what the API server says, or fails to say.
    enum Subject {
        static let api = "API"
        static let lease = "Lease"
        static let readiness = "readiness"
        static let pressure = "pressure"
        static let all = [api, lease, readiness, pressure]
    }

    let context: ProbeContext
    let unit: RunningUnit

    /// What can be seen without the API server.
    func localSymptoms() async throws -> [Symptom] {
        guard (try? await context.http.send(KubeletHealth.probe))?.status == 200 else {
            let failure = Failure(
                .transient,
                code: TrialCode.kubeletFailure,
                "kubelet does not pass its health check",
                hint: "run \(restart)"
            )
            return [Symptom(.fault(after: .seconds(45)), of: "healthz", failure, concernsSettings: true)]
        }
        let running = try await context.arguments(of: unit.process ?? "0")
        guard let flag = running.firstDifference(from: context.required.kubeletArguments) else { return [] }
        let folder = "/etc/systemd/system/\(unit.name).d"
        let dropIns = try await context.node.list(FilePath(folder)).map { "\(folder)/\($0.legible)" }
        let check = dropIns.isEmpty ? "" : "remove what overrides it in \(dropIns.joined(separator: ", ")); then "
        let failure = Failure(
            .transient,
            code: "kubelet-flags-differ",
            "kubelet does not run with the declared \(flag)",
            hint: check + "run \(context.nodeupApply)"
        )
        return [Symptom(.fault(after: .seconds(10)), of: "flags", failure)]
    }

    /// What the API server has heard of this process; the Node's status is read only if `readsNode`.
    func remoteSymptoms(readsNode: Bool) async -> [Symptom] {
        do {
            if let symptom = try await leaseSymptom() { return [symptom] }
            return readsNode ? try await nodeSymptoms() : []
        } catch let error as KubeError where error.code == 401 {
            let failure = Failure(
                .transient,
                code: "certificate-refused",
                "the API server refuses \(NodePaths.nodeIdentity(of: context.inputs.config.role)[0])",
                hint: "compare the clocks of this machine and the control plane; a worker that has missed a whole"
                    + " rotation of kubernetes-ca has to be replaced"
            )
            return [Symptom(.fault(after: .seconds(60)), of: Subject.lease, failure)]
        } catch {
            let failure = Failure(
                .waiting,
                code: "lease-unknown",
                "the API server does not say whether kubelet renews its Lease",
                cause: error
            )
            return [Symptom(.unknown, of: Subject.api, failure)]
        }
    }

    private var restart: String { context.command("systemctl restart \(unit.name)") }

    /// kubelet writes its times by this machine's clock, some in whole seconds.
    private func isRecent(_ time: JSONValue?, within limit: Duration? = nil) -> Bool {
        guard let text = time?.string, let date = try? Date(text.prefix(19) + "Z", strategy: .iso8601) else {
            return false
        }
        let lifetime = context.uptime() - unit.started + .seconds(1)
        return .seconds(context.now().timeIntervalSince(date)) <= min(lifetime, limit ?? lifetime)
    }

    private func leaseSymptom() async throws -> Symptom? {
        let path = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/\(context.machine)"
        let lease = try await context.object(at: path)?["spec"]
        if case .int(let seconds)? = lease?["leaseDurationSeconds"],
            isRecent(lease?["renewTime"], within: .seconds(seconds))
        {
            return nil
        }
        let failure = Failure(
            .transient,
            code: "lease-not-renewed",
            "kubelet does not renew its Lease",
            hint: "run \(restart)"
        )
        // After an outage of the API server, kubelet may wait for 45 s on its old connection.
        return Symptom(.fault(after: .seconds(60)), of: Subject.lease, failure, concernsSettings: true)
    }

    private func nodeSymptoms() async throws -> [Symptom] {
        let node = try await context.object(at: "/api/v1/nodes/\(context.machine)")
        var reasons: [String: String] = [:]
        if !isRecent(node?.readyCondition?["lastHeartbeatTime"]) {
            reasons[Subject.readiness] = "the present kubelet has not reported its status"
        } else if node?.isReady != true {
            reasons[Subject.readiness] = node?.readyCondition?["message"]?.string ?? "it is not ready"
        }
        for pressure in NodeConditionType.pressures + ["MemoryPressure"] where node?.trueCondition(pressure) != nil {
            reasons[Subject.pressure] = "it has \(pressure)"
        }
        return reasons.sorted(by: <).map { subject, reason in
            let failure = Failure(
                .transient,
                code: "node-takes-no-pods",
                "the Node takes no new pods: \(reason)",
                hint: "see kubectl describe node \(context.machine)"
            )
            return Symptom(.fault(after: .seconds(60)), of: subject, failure, concernsSettings: true)
        }
    }
}

extension [String] {
    /// The name of the first declared flag that this command line lacks, or gives another value.
    ///
    /// Values with a `$` are passed over, since kubelet expands variables in a pod's command.
    func firstDifference(from declared: [String], allowsOthers: Bool = true) -> String? {
        func byName(_ words: [String]) -> [Substring: [String]] {
            Dictionary(grouping: words.filter { $0.hasPrefix("--") }) { $0.prefix { $0 != "=" } }
        }
        let running = byName(self)
        let wanted = byName(declared)
        let others = allowsOthers ? [] : running.keys.filter { wanted[$0] == nil }
        return (others + wanted.filter { running[$0] != $1 && !$1.joined().contains("$") }.keys).min().map(String.init)
    }
}
