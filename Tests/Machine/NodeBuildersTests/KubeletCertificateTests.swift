// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials
import NodeOS
import NodeTasks
import NodeTesting
import PKI
import SystemPackage
import Testing

@testable import NodeBuilders

/// kubelet must have a certificate from the current authority before the former one may be distrusted.
@Suite struct KubeletCertificateTests {
    private static let now = Date()
    private static let directory: FilePath = "/var/lib/kubelet/pki"

    private let former: Keyset
    private let current: Keyset

    init() throws {
        former = try KeysetGenerator.certificateAuthority(name: "kubernetes-ca", commonName: "ca", now: Self.now)
        current = try KeysetGenerator.certificateAuthority(name: "kubernetes-ca", commonName: "ca", now: Self.now)
    }

    private func task(isRequested: Bool) -> KubeletCertificateTask {
        KubeletCertificateTask(
            authority: current.pairs[0].certificate,
            trusted: former.bundle + current.bundle,
            isRequested: isRequested,
            clusterName: "demo.example.com"
        )
    }

    /// A machine with a running kubelet and its certificate.
    private func machine(_ authority: Keyset) throws -> FakeMachine {
        var machine = FakeMachine()
        machine.put("[Service]\n", at: "/etc/systemd/system/kubelet.service")
        machine.units["kubelet.service"] = FakeMachine.Unit()
        machine.units["kubelet.service"]?.isActive = true
        try Self.give(&machine, "2026-01-01-00-00-00", by: authority)
        return machine
    }

    private static func give(_ machine: inout FakeMachine, _ time: String, by authority: Keyset) throws {
        let profile = CertificateProfile(commonName: "system:node:a", usages: [.client])
        let issued = try CertificateIssuer(keyset: authority).issue(profile, now: now)
        let file = directory.appending("kubelet-client-\(time).pem")
        machine.put(issued.certificate + issued.privateKey, at: file)
        machine.files[KubeletCertificateTask.path] = FakeMachine.Entry(
            .symlink,
            target: ByteString(file.string),
            mode: 0o777
        )
    }

    @Test func aGoodOneStays() async throws {
        let node = FakeNode(try machine(current))
        for isRequested in [true, false] {
            let task = task(isRequested: isRequested)
            #expect(task.plan(from: try await task.find(on: node)).isEmpty)
            #expect(task.plan(from: try await task.find(on: FakeNode())).isEmpty, "kubelet requests the first")
        }
    }

    /// nodeup has issued a new certificate by then, and kubelet starts with it.
    @Test func onAControlPlaneKubeletStartsWithoutTheFormer() async throws {
        let machine = try machine(former)
        let contract = TaskContract("kubelet's certificate", tasks: [standing(), task(isRequested: false)]) {
            FakeNode(machine)
        }
        try await contract.convergedPlanIsEmpty()
        try await contract.survivesCrashes()
    }

    /// The task for kubelet's service, which starts it if an earlier run left it stopped.
    private func standing() -> any NodeTask { ServiceTask("kubelet.service", enabled: false) }

    /// The API server may use the former authority for a while longer, in which case kubelet has to ask again.
    @Test func aWorkerWaitsForTheNextOne() async throws {
        let node = FakeNode(try machine(former))
        let clock = SimulatedClock()
        let signers = [former, current]
        let observer = APIServer(node: node, signers: signers)
        let options = ConvergeOptions(clock: clock, random: Seeded(1))
        let report = try await NodeTaskGraph([standing(), task(isRequested: true)])
            .converge(on: node, reader: node, options: options, observer: observer)
        #expect(!report.failed, "\(report.text)")
        #expect(await node.effects.filter { $0 == "changeUnit kubelet.service start" }.count == 2)
        let join = try CertificateInspector.inspect(pem: await node.text(at: JoinCertificateTask.path) ?? "")
        #expect(join.isIssued(by: former), "kubelet asks with its former certificate")
    }

    @Test func aWorkerWhoseCertificateIsNotValidIsLeftToTheCheckOfHealth() async throws {
        var machine = try machine(former)
        let invalid = try CertificateIssuer(keyset: former).joinCertificate(of: "a", now: Self.now + 30 * 86_400)
        machine.put(invalid, at: Self.directory.appending("kubelet-client-2026-01-01-00-00-00.pem"))
        #expect(try await task(isRequested: true).find(on: FakeNode(machine)) == nil)
    }

    @Test func aServingCertificateOfADistrustedAuthorityIsReplaced() async throws {
        let gone = try KeysetGenerator.certificateAuthority(name: "kubernetes-ca", commonName: "ca", now: Self.now)
        for (signer, expected) in [(former, KubeletCertificateTask.Found.current), (gone, .former)] {
            var machine = try machine(current)
            let issued = try CertificateIssuer(keyset: signer).issue(
                .init(commonName: "a", usages: [.server]),
                now: Self.now
            )
            machine.put(issued.certificate + issued.privateKey, at: KubeletCertificateTask.servingPath)
            #expect(try await task(isRequested: false).find(on: FakeNode(machine)) == expected)

            machine.files[KubeletCertificateTask.path] = nil
            let own = task(isRequested: false)
            let node = FakeNode(machine)
            for step in own.plan(from: try await own.find(on: node)) { try await own.apply(step, on: node) }
            let isKept = try await node.status(of: KubeletCertificateTask.servingPath) != nil
            #expect(isKept == (expected == .current), "on a control plane whose kubelet has never renewed its identity")
        }
    }

    /// Signs kubelet's requests while nodeup waits, each with the next authority.
    private actor APIServer: ConvergeObserver {
        let node: FakeNode
        var signers: [Keyset]

        init(node: FakeNode, signers: [Keyset]) {
            self.node = node
            self.signers = signers
        }

        func taskWaiting(_ id: TaskID, because failure: Failure) async {
            guard failure.code == "kubelet-certificate-awaited", !signers.isEmpty else { return }
            let signer = signers.removeFirst()
            let number = signers.count
            await node.change { machine in
                try? KubeletCertificateTests.give(&machine, "later-\(number)", by: signer)
            }
        }
        func taskFinished(_ record: TaskRecord) {}
    }
}
