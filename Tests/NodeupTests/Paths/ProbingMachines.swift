// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTesting
import Synchronization
import SystemPackage

@testable import Nodeup

/// Machines that probe each other over a network with faults, beside an API server that keeps their Nodes.
final class ProbingMachines {
    enum Fault: CaseIterable {
        /// Its Node stays ready, as it does for a while.
        case down
        /// Its kernel answers, but its agent gets no turn.
        case starved
        case olderAgents
        case dropsPings
        case dropsForwarded, dropsInbound, dropsOutbound, dropsDatagrams, dropsLargePackets

        static let harmless = Array(allCases.prefix(4))
        static let harmful = Array(allCases.dropFirst(4))
    }

    final class World: HTTPClient {
        struct State {
            var faults: [Int: Fault] = [:]
            var arrived: [Int: Set<Sighting>] = [:]
            var notices: [String: JSONValue] = [:]
            var isAPIDown = false
            /// The machines on which kube-proxy has no rules.
            var unserved: Set<Int> = []
            /// Two machines between which a switch drops everything.
            var partition: Set<Int> = []
            var requests = 0
        }

        let state = Mutex(State())

        func send(_ request: HTTPRequest) throws -> HTTPResponse {
            try state.withLock { state in
                if state.isAPIDown { throw FetchError(.transient, code: "connection-refused", "refused") }
                state.requests += 1
                let name = String(request.url.split(separator: "/").last?.prefix { $0 != "?" } ?? "")
                if !request.body.isEmpty { state.notices[name] = try JSONValue(parsing: request.body)["metadata"] }
                let node: JSONValue = [
                    "metadata": state.notices[name] ?? [:],
                    "status": ["conditions": [["type": "Ready", "status": "True"]]],
                ]
                return HTTPResponse(status: 200, body: try node.encoded())
            }
        }

        func download(_ download: Download) throws { throw CancellationError() }
    }

    struct Link: ProbeLink {
        let index: Int
        let world: World

        private static func address(of index: Int) -> IPv4Address {
            IPv4Address(number: 0x6460_00FE + UInt32(index) << 8)
        }

        func attach(in range: IPv4CIDR) -> ProbePlace {
            ProbePlace(range: range, address: Self.address(of: index), mtu: 1500)
        }

        func send(_ packet: ProbePacket, to destination: IPv4Address) {
            world.state.withLock { state in
                if packet == .kubelet {
                    state.arrived[index, default: []].insert(.answer(to: packet, from: destination))
                }
                guard packet != .kubelet else { return }
                let other = Int(destination.number >> 8 & 0xFF)
                let isService = packet == .service
                let ends = isService ? [state.faults[index]] : [state.faults[index], state.faults[other]]
                let isLost =
                    switch packet {
                    case .connection: false
                    case .datagram: ends.contains(.dropsDatagrams)
                    case .ping(let size): ends.contains(.dropsPings) || size > 1400 && ends.contains(.dropsLargePackets)
                    }
                guard !isLost, !ends.contains(.dropsForwarded), ends[0] != .dropsOutbound else { return }
                if isService {
                    if state.isAPIDown || state.unserved.contains(index) { return }
                } else {
                    guard ![.down, .olderAgents, .dropsInbound].contains(ends[1]), state.partition != [index, other]
                    else { return }
                    state.arrived[other, default: []].insert(.probe(packet, from: Self.address(of: index)))
                    if packet == .datagram, ends.contains(.dropsPings) { return }
                }
                state.arrived[index, default: []].insert(.answer(to: packet, from: destination))
            }
        }

        func knockFromMachine() {
            world.state.withLock {
                _ = $0.arrived[index, default: []].insert(.answer(to: .knock, from: Self.address(of: index)))
            }
        }

        func receive() -> Set<Sighting>? { world.state.withLock { $0.arrived.removeValue(forKey: index) ?? [] } }
    }

    /// The kernel of a machine whose routes are right.
    private struct Kernel: CommandRunner {
        func result(of command: Command) -> CommandResult {
            guard command.arguments.starts(with: ["route", "get"]) else { return CommandResult() }
            let target = command.arguments[2]
            return CommandResult(
                output: Array("\(target) via 10.0.0.\(target.split(separator: ".")[2]) dev eth0\n".utf8)
            )
        }
    }

    let world = World()
    private let nodes: [FakeNode]
    private let routes: [PodRoutes]
    private var runs: [PathRun<Link>] = []
    private var now = Duration.seconds(100)
    /// The machines that have ever reported a fault of their own, and those that have named a pair.
    private(set) var blamed: Set<Int> = []
    private(set) var paired: Set<Int> = []

    static func table(of count: Int) -> PodRouteTable {
        let nodes = (0..<count).map { index -> JSONValue in
            let address: JSONValue = ["type": "InternalIP", "address": "10.0.\(index / 256).\(index % 256)"]
            return [
                "metadata": ["name": "nodes-\(index)"],
                "spec": ["podCIDR": "100.\(96 + index / 256).\(index % 256).0/24"],
                "status": ["addresses": [address]],
            ]
        }
        return PodRouteTable(nodes: nodes, in: IPv4CIDR(containing: IPv4Address(number: 0x6460_0000), prefix: 11))
    }

    init(of count: Int) {
        var machine = FakeMachine()
        machine.putDirectory("/run/kopslite")
        nodes = (0..<count).map { _ in FakeNode(machine) }
        routes = (0..<count).map { PodRoutes(Self.table(of: count), of: "nodes-\($0)") }
        runs = (0..<count).map(start)
    }

    private func start(_ index: Int) -> PathRun<Link> {
        let inputs = Fixture.inputs("nodes-\(index)", "10.0.0.\(index)")
        let causes = PathCauses(of: inputs, node: nodes[index], runner: Kernel()) { [] }
        return PathRun(of: inputs, through: Link(index: index, world: world), node: nodes[index], causes: causes) {
            [world] in KubeClient(endpoint: "https://api", identity: TLSIdentity(authorities: ""), http: world)
        }
    }

    /// A machine that comes back has a new agent.
    func set(_ fault: Fault?, on index: Int) {
        let former = world.state.withLock { exchange(&$0.faults[index], with: fault) }
        if [.down, .olderAgents].contains(former) { runs[index] = start(index) }
    }

    func pass(seconds: Int) async throws {
        for _ in 0..<seconds / 2 {
            now += .seconds(2)
            let faults = world.state.withLock(\.faults)
            for index in runs.indices where ![.down, .starved, .olderAgents].contains(faults[index]) {
                var run = runs[index]
                _ = try await run.round(among: routes[index], isChanging: false, at: now)
                runs[index] = run
                let states = try await findings(of: index).map(\.state)
                if states.contains(.fault) { blamed.insert(index) }
                if states.contains(.shared) { paired.insert(index) }
            }
        }
    }

    func findings(of index: Int) async throws -> [PathReport.Finding] {
        let report: PathReport? = try await nodes[index].note(at: PathReport.path)
        return report?.findings ?? []
    }

    func isQuiet() async throws -> Bool {
        for index in runs.indices where try await !findings(of: index).isEmpty { return false }
        return true
    }
}
