// SPDX-License-Identifier: Apache-2.0
import CloudClients
import ClusterAPI
import Core
import FoundationEssentials
import NodeOS
import StateStore
import SystemPackage

/// Gets the keys of a machine that an autoscaling group has launched, which nobody could give it in advance.
struct InstanceKeys {
    let boot: BootConfig
    let store: any StateStore
    let node: any NodeWriter
    let clock: any Clock<Duration>

    /// Less than the 15 minutes for which AWS accepts a proof.
    private static let patience = Duration.seconds(600)
    private static let pause = Duration.seconds(2)

    /// Does nothing in other clouds, or if the machine has its keys.
    ///
    /// - Throws: ``Failure``, `not-admitted` (waiting) if the control plane does not answer.
    func fetch(now: Date) async throws {
        guard let region = boot.awsRegion, try await node.status(of: FilePath(MachineKey.path)) == nil else { return }
        let client = AWSClient(ofMachineIn: region)
        let keys: Admission.Keys
        do {
            if try await boot.configuration(in: store, after: nil, now: now).config.role == .controlPlane {
                keys = try await client.roleKeys(of: boot.clusterName).keys(
                    ofInstance: boot.instance,
                    as: .controlPlane
                )
            } else {
                keys = try await admission(client)
            }
        } catch {
            throw Failure(acquiringFrom: store.url, error)
        }
        // The machine's key comes last, since it marks this as done.
        let attributes = FileAttributes(mode: 0o600, uid: 0, gid: 0)
        try await node.write(keys.reader.encoded(), to: FilePath(ReaderKey.path), attributes: attributes)
        try await node.write(keys.machine.encoded(), to: FilePath(MachineKey.path), attributes: attributes)
    }

    private func admission(_ client: AWSClient) async throws -> Admission.Keys {
        let admission = try Admission(
            of: boot.instance,
            in: store,
            layout: ClusterLayout(clusterName: boot.clusterName)
        )
        let key = ReaderKey(reader: .node)
        let proof = try await client.proof(of: admission.subject(for: key.recipient))
        try await admission.ask(Admission.Request(recipient: key.recipient, proof: proof))
        Console.print("waiting for the control plane to admit \(boot.instance)")
        for _ in 0..<Int(Self.patience / Self.pause) {
            try await clock.sleep(for: Self.pause)
            if let keys = try await admission.keys(openedWith: key) { return keys }
        }
        throw Failure(
            .waiting,
            code: "not-admitted",
            "waited \(Self.patience) for the control plane to admit \(boot.instance)",
            hint: "see what the control plane reports: `kopslite watch cluster \(boot.clusterName)`"
        )
    }
}
