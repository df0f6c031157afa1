// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import Turns

/// Watches the cluster's `Doorbell`, and the machine's own Node while the machine waits for its turn.
final class DoorbellWatch: Sendable {
    /// Machines come back to a restarted API server over this time.
    private static let backoff = Backoff(first: .seconds(1), longest: .seconds(15))

    private let bell: Informer
    private let node: Informer
    private let machine: String

    init(of machine: String, client: @escaping @Sendable () async throws -> KubeClient) {
        let annotations = FieldMask(members: [TurnCall.annotation: .all])
        bell = Informer(Doorbell.watchPath, fields: ["data": .all], client: client)
        node = Informer(
            "/api/v1/nodes?fieldSelector=metadata.name%3D\(machine)",
            fields: ["metadata": ["annotations": annotations]],
            client: client
        )
        self.machine = machine
    }

    var ring: Doorbell? { bell.last?.objects[Doorbell.name].flatMap(Doorbell.init) }

    /// `nil` if there is none, or the Node is not watched.
    var call: String? { node.last?.objects[machine]?.annotation(TurnCall.annotation) }

    /// Runs until the task is cancelled.
    func watchBell(on clock: any Clock<Duration>, changed: @escaping @Sendable () -> Void) async {
        await bell.run(on: clock, backoff: Self.backoff, changed: changed)
    }

    /// Runs until the task is cancelled.
    func watchNode(on clock: any Clock<Duration>, changed: @escaping @Sendable () -> Void) async {
        await node.run(on: clock, backoff: Self.backoff, changed: changed)
    }
}
