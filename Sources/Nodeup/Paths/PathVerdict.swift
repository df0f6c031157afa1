// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS

/// Puts into words which ways fail, with what the machine can see of the cause.
struct PathVerdict {
    private typealias Subject = PathReport.Subject
    private typealias Finding = PathReport.Finding

    enum Services: Equatable {
        /// They have not been tried, or the API server is down.
        case unknown
        case work
        case lost(since: Duration, isLasting: Bool)
    }

    struct Observation {
        let place: ProbePlace
        let routes: PodRoutes
        /// For how long the machine has not reached its own pods.
        let ownPodsLost: Duration?
        /// For how long its pods have not reached its kubelet.
        let kubeletLost: Duration?
        let services: Services
        let paths: [PeerPath]
        let blame: PathBlame
        /// Whether nodeup is changing the machine.
        let isChanging: Bool
    }

    private let inputs: NodeInputs
    private var causes: PathCauses

    init(of inputs: NodeInputs, causes: PathCauses) { (self.inputs, self.causes) = (inputs, causes) }

    /// The report, and whether this machine takes the blame for what it loses with its peers.
    mutating func report(on seen: Observation, at now: Duration) async -> (PathReport, isAtFault: Bool) {
        causes.begin(at: now, listsRoutes: seen.isChanging)
        let local = await localFindings(seen)
        let isAtFault = local.contains { $0.state == .fault && $0.subject != Subject.routes }
        let remote = await peerFindings(seen, besides: local.map(\.subject), isAtFault: isAtFault)
        let peers = seen.paths.filter(\.works).map { Subject.peer($0.peer.node) }
        let working =
            (seen.ownPodsLost == nil ? [Subject.ownPods] : []) + (seen.services == .work ? [Subject.services] : [])
            + (peers.isEmpty ? [] : [Subject.peers] + peers) + [Subject.routes]
        var report = PathReport(written: now, proven: now)
        // What fails with a cause of its own comes before the Services, which fail with nearly everything.
        let all = local + remote
        report.findings = all.filter { $0.subject != Subject.services } + all.filter { $0.subject == Subject.services }
        report.working = working.filter { subject in !all.contains { $0.subject == subject } }
        return (report, isAtFault || !seen.blame.own.isEmpty)
    }

    private mutating func localFindings(_ seen: Observation) async -> [Finding] {
        var findings: [Finding] = []
        if let age = seen.ownPodsLost {
            let loss = "it does not reach its own pods, so kubelet's probes of them fail"
            if age < PathBlame.grace {
                findings.append(finding(.pending, Subject.ownPods, loss))
            } else {
                var cause = await causes.route(toOwnPods: seen.place)
                if cause == nil { cause = await causes.filters(at: [.input, .output]) }
                findings.append(finding(.fault, Subject.ownPods, loss, cause))
            }
        }
        // An operator may mean to keep pods from kubelet, and validate tries the API server's way there.
        if let age = seen.kubeletLost, age >= PathBlame.grace, let cause = await causes.filters(at: [.input]) {
            let failure = Failure(
                .transient,
                code: AgentFailure.kubeletPortCode,
                "its pods do not reach kubelet's port 10250; \(cause.sign)",
                hint: "admit that port from the control plane, and from pods such as those of metrics-server"
            )
            findings.append(Finding(state: .warning, subject: "kubelet's port", failure: AgentFailure(failure)))
        }
        do {
            if let stray = try await causes.strayRoute(among: seen.routes, from: seen.place) {
                findings.append(
                    finding(.fault, Subject.routes, "it does not reach all pods of \(stray.node)", stray.cause)
                )
            }
        } catch {
            let failure = Failure(
                .transient,
                code: "probe-unavailable",
                "nodeup cannot list the routes to pods",
                hint: "see whether ip route show table all works on it",
                cause: error
            )
            findings.append(Finding(state: .warning, subject: Subject.routes, failure: AgentFailure(failure)))
        }
        var large: [PeerPath] = []
        for path in seen.blame.lasting {
            if let cause = await causes.route(to: path, from: seen.place) {
                findings.append(finding(.fault, Subject.peer(path.peer.node), Self.words(for: [path]), cause))
            } else if case .packets = path.loss {
                large.append(path)
            }
        }
        if !large.isEmpty, let cause = await causes.smallLink(for: seen.place) {
            findings.append(finding(.fault, Subject.peers, Self.words(for: large), cause))
        }
        if case .lost(_, let isLasting) = seen.services {
            let loss = "its pods do not reach the API's Service at \(inputs.config.network.apiServiceAddress)"
            let hooks: [PathCauses.Hook] = inputs.config.role == .node ? [.forward] : [.forward, .input]
            let cause = isLasting ? await causes.filters(at: hooks) : nil
            let check = "see whether kube-proxy runs on it, and check its firewall"
            findings.append(finding(isLasting ? .fault : .pending, Subject.services, loss, cause, or: check))
        }
        return findings
    }

    private mutating func peerFindings(_ seen: Observation, besides named: [String], isAtFault: Bool) async -> [Finding]
    {
        func unnamed(_ paths: [PeerPath]) -> [PeerPath] { paths.filter { !named.contains(Subject.peer($0.peer.node)) } }
        var findings: [Finding] = []
        let own = unnamed(seen.blame.own + (isAtFault ? seen.blame.shared : []))
        if !own.isEmpty, !named.contains(Subject.peers) {
            findings.append(finding(.fault, Subject.peers, Self.words(for: own), await cause(of: own, at: seen.place)))
        }
        for path in isAtFault ? [] : seen.blame.shared {
            let pair = [inputs.boot.instance, path.peer.node].sorted().joined(separator: " and ")
            let subject = Subject.peer(path.peer.node)
            let loss = finding(.shared, subject, Self.words(for: [path]), await cause(of: [path], at: seen.place))
                .failure
            let failure = AgentFailure(
                code: AgentFailure.pairCode,
                message: "\(pair) lose packets to each other, and either may be the cause: \(loss.message)",
                hint: loss.hint
            )
            findings.append(Finding(state: .shared, subject: subject, failure: failure))
        }
        let state: Finding.State = seen.paths.contains(where: \.works) ? .suspected : .pending
        return findings
            + unnamed(seen.blame.open).map { finding(state, Subject.peer($0.peer.node), Self.words(for: [$0])) }
    }

    private mutating func cause(of paths: [PeerPath], at place: ProbePlace) async -> PathCauses.Cause? {
        if case .packets = paths.first?.loss { return await causes.narrowNetwork(for: place) }
        return await causes.filters(at: inputs.config.facts.podRouting == .tunnel ? [.forward, .input] : [.forward])
    }

    private static func words(for paths: [PeerPath]) -> String {
        let names = paths.map(\.peer.node).sorted().joined(separator: ", ")
        return switch paths.first?.loss {
        case nil: "no packet has come from the pods of \(names) yet"
        case .outbound: "connections from its pods to those of \(names) fail"
        case .inbound: "connections to its pods from those of \(names) fail"
        case .bothWays: "connections between its pods and those of \(names) fail in both directions"
        case .datagrams: "UDP is lost between its pods and those of \(names)"
        case .packets(let size): "packets of \(size) bytes are lost between its pods and those of \(names)"
        }
    }

    private func finding(
        _ state: Finding.State,
        _ subject: String,
        _ loss: String,
        _ cause: PathCauses.Cause? = nil,
        or check: String? = nil
    ) -> Finding {
        let passage = inputs.config.facts.podRouting == .tunnel ? "UDP port 8472" : "the pods' addresses"
        let message = loss + (cause.map { "; \($0.sign)" } ?? "")
        let hint = cause?.remedy ?? check ?? "check its firewall, and that the network lets \(passage) pass"
        let failure = AgentFailure(code: AgentFailure.pathCode, message: message, hint: hint)
        return Finding(state: state, subject: subject, failure: failure)
    }
}
