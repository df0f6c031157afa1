// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import FoundationEssentials
import HTTP
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// `network` keeps up the pod network, and tries whether packets pass in it.
struct NetworkCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "network",
        abstract: "Keep this machine's pods connected with those of other nodes, until stopped.",
        discussion: "nodeup-network.service runs this. Pods stay connected while it is not running."
    )

    /// The unit's first step, which alone has the privilege for it.
    @Flag(help: .hidden) var makeNamespace = false
    /// The call of the CNI plugin.
    @Flag(help: .hidden) var addPod = false

    func run() async throws {
        if makeNamespace { return try await NetworkNamespace.make().store() }
        let node = LiveNode()
        if addPod { return try await Self.addPod(on: node) }
        let namespace = try NetworkNamespace.take()
        while true {
            let inputs = try await SealedInputs.required(on: node, by: "network", for: "there are no pods to connect")
            try await withThrowingTaskGroup { group in
                group.addTask { await Self.connect(inputs, on: node, probingFrom: namespace) }
                if inputs.config.facts.apiAddress == .perMachine {
                    group.addTask { try await Self.copyHosts(on: node) }
                }
                // Other changes leave the watch alone, or each update would make every machine list the routes.
                try await SealedInputs.wait(on: node) { !$0.hasSamePodNetwork(as: inputs) }
                group.cancelAll()
            }
        }
    }

    private static func addPod(on node: LiveNode) async throws {
        let plugin = PolicyPlugin(
            filter: PolicyFilter(node: node, runner: SubprocessRunner()),
            clock: ContinuousClock()
        )
        let request = try JSONValue(parsing: try FileDescriptor.standardInput.read(beyond: 16 << 20))
        let result = try await plugin.add(request, environment: ProcessInfo.processInfo.environment)
        Console.print(String(decoding: try result.encoded(pretty: false), as: UTF8.self))
    }

    private static func enforcePolicies(of inputs: NodeInputs, on node: LiveNode) async {
        var run = PolicyRun(of: inputs.boot.instance, filter: PolicyFilter(node: node, runner: SubprocessRunner())) {
            Console.print($0)
        }
        await run.run(enforces: inputs.config.enforcesPolicies == true, on: ContinuousClock()) {
            try await inputs.apiClient(on: node, http: CurlClient())
        }
    }

    private static func connect(_ inputs: NodeInputs, on node: LiveNode, probingFrom namespace: NetworkNamespace?) async
    {
        guard inputs.config.network.hasExternalCNI != true else {
            return Console.print("the pod network is the operator's, so only kube-proxy's hosts file is kept up")
        }
        let run = NetworkRun(inputs: inputs, node: node, runner: SubprocessRunner(), clock: ContinuousClock()) {
            Console.print($0)
        }
        let paths = run.paths
        async let _ = enforcePolicies(of: inputs, on: node)
        async let _ = paths.run(of: inputs, on: node, in: namespace)
        // libcurl would keep using its HTTP/2 connection to an API server that has vanished, so each list has a client.
        await run.run { try await inputs.apiClient(on: node, http: CurlClient()) }
    }

    /// Keeps kube-proxy's hosts file up to date until the task is cancelled.
    private static func copyHosts(on node: LiveNode) async throws {
        while true {
            do {
                if let found = try await node.readIfPresent("/etc/hosts"),
                    try await node.readIfPresent(NodePaths.hostsCopy) != found
                {
                    try HostsCopy(path: NodePaths.hostsCopy).write(found)
                }
            } catch { Console.warn(error) }
            try await ContinuousClock().sleep(for: .seconds(2))
        }
    }
}

extension NodeInputs {
    fileprivate func hasSamePodNetwork(as other: NodeInputs) -> Bool {
        boot == other.boot && config.network == other.config.network && config.facts == other.config.facts
            && config.podMTU == other.config.podMTU && config.containerRuntime == other.config.containerRuntime
            && config.certificateAuthorities == other.config.certificateAuthorities
            && config.enforcesPolicies == other.config.enforcesPolicies
    }
}
