// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import KubeAPI
import Monitoring
import NodeAPI
import NodeBuilders
import NodeOS

/// Turns the files that nodeup's runs leave on the machine into metrics and conditions.
///
/// It runs in a process of its own, so that no run ever waits for the API server, and it never opens the store.
struct MachineMonitor {
    static let interval = Duration.seconds(10)

    private let node: any NodeWriter
    private let client: (NodeInputs) async throws -> KubeClient
    private let log: @Sendable (String) -> Void
    private var file: MetricsFile
    private var writer: ConditionWriter?
    private var health = MachineHealth()
    private var inputs: NodeInputs?
    private var nextReading = Duration.zero
    private var rebootFailures = 0
    private var ports = PortListing()
    private var portFailures = 0
    private var nameServers: NameServerWatch
    private var nameServerFailures = 0

    init(
        node: any NodeWriter,
        log: @escaping @Sendable (String) -> Void,
        client: @escaping (NodeInputs) async throws -> KubeClient
    ) {
        (self.node, self.log, self.client) = (node, log, client)
        file = MetricsFile(of: "nodeup", on: node, log: log)
        nameServers = NameServerWatch(node: node)
    }

    /// Looks at the machine once; `elapsed` is a monotonic time.
    mutating func pass(at now: Date, elapsed: Duration, kubeletStart: Duration? = nil) async {
        let before = health.lastRun?.started
        let status = await StatusReporter.newest(on: node)
        if let status { health.note(status, at: now) }
        do {
            if elapsed >= nextReading || health.lastRun?.started != before {
                nextReading = elapsed + .seconds(60)
                inputs = try await SealedInputs.read(from: node) ?? inputs
                health.certificates = try await CertificateAge.read(inputs.map(CertificateAge.paths) ?? [], on: node)
            }
            health.lastCheck = try await DriftNote.read(on: node)
            health.followFailure = try await FollowNote.read(on: node)
        } catch {
            log("the metrics keep what was read last: \(error)")
        }
        guard let inputs else { return }
        do {
            health.reboot = try await PendingReboot.reason(
                on: node,
                isContainer: inputs.facts.isContainer,
                status: status
            )
            if health.reboot != nil, let status { try await followOrder(inputs, run: status.started) }
            rebootFailures = 0
        } catch {
            rebootFailures += 1
            if rebootFailures == 5 { log("cannot look after a reboot: \(error)") }
        }
        await file.write(health.samples(of: inputs, at: now))
        if inputs.config.hasNodeBalancer == true { await listPorts(inputs, elapsed: elapsed) }
        await followNameServers(inputs, elapsed: elapsed)
        // Nothing is known yet that would be better than what the Node says.
        guard health.lastRun != nil || health.problem != nil else { return }
        var writer = writer ?? ConditionWriter(of: inputs.boot.instance)
        writer.note(kubeletStart: kubeletStart, elapsed: elapsed)
        do {
            let conditions = NodeCondition.all(for: health, of: inputs, at: now)
            try await writer.keep(conditions, at: now, elapsed: elapsed) { try await client(inputs) }
        } catch {
            // The first attempts fail on every machine that is still joining.
            if writer.failures == 5 { log("the Node's conditions are not renewed: \(error)") }
        }
        self.writer = writer
    }

    private mutating func listPorts(_ inputs: NodeInputs, elapsed: Duration) async {
        do {
            try await ports.keep(of: inputs.boot.instance, on: node, elapsed: elapsed) { [client] in
                try await client(inputs)
            }
            portFailures = 0
        } catch {
            portFailures += 1
            if portFailures == 5 { log("the Node's list of ports is not renewed: \(error)") }
        }
    }

    private mutating func followNameServers(_ inputs: NodeInputs, elapsed: Duration) async {
        do {
            try await nameServers.pass(of: inputs, elapsed: elapsed) { [client] in try await client(inputs) }
            nameServerFailures = 0
        } catch {
            nameServerFailures += 1
            if nameServerFailures == 5 {
                log("the cluster's DNS does not follow this machine's name servers: \(error)")
            }
        }
    }

    /// Has the machine rebooted if its Node is cordoned and says so.
    private func followOrder(_ inputs: NodeInputs, run: Date) async throws {
        guard let own = try await client(inputs).get("/api/v1/nodes/\(inputs.boot.instance)?resourceVersion=0"),
            own.isCordoned,
            let boot = own.annotation(NodeAnnotation.reboot), boot == own.bootID
        else { return }
        try await RepairRequest(run: run, reboot: boot).send(on: node)
    }
}
