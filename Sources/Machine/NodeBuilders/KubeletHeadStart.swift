// SPDX-License-Identifier: Apache-2.0
import Convergence
import NodeProtocols
import NodeTasks
import Synchronization

/// Starts a new worker's kubelet while the images of kube-proxy's pod are imported, and stops it again if they are late.
///
/// kubelet is idle for a second before it asks for its pods. Its own task follows the imports, and starts it if need be.
final class KubeletHeadStart: NodeTask {
    struct Step: PlannedStep {
        var change: Change { Change("kubelet", to: .text("started beside the import")) }
    }

    /// That second, and the least that kubelet needs to reach it and then to mount a pod's volumes.
    static let timeout = Duration.milliseconds(1300)
    private static let interval = Duration.milliseconds(25)

    let id = TaskID("headStart:\(KubeletBuilder.service)")
    let after: [TaskID]
    /// The archives, since a download may take any time.
    let claims: Claims
    private let images: [ImageTask]
    private let clock: any Clock<Duration>
    private let isDone = Mutex(false)

    init(beside images: [ImageTask], after: [TaskID], clock: any Clock<Duration>) {
        self.images = images
        self.after = after
        self.clock = clock
        claims = Claims(uses: images.map { .path($0.source) })
    }

    func find(on node: any NodeReader) -> Bool? { isDone.withLock { $0 } }

    func plan(from found: Bool?) -> [Step] { found == true ? [] : [Step()] }

    func apply(_ step: Step, on node: any NodeWriter) async throws {
        isDone.withLock { $0 = true }
        let service = ServiceTask(KubeletBuilder.service, enabled: false).sparingReloads()
        // kubelet's own task meets the same failure, and has the rules for it.
        try? await service.converge(on: node)
        if try await !areImportedInTime(on: node, by: clock) {
            try await node.changeUnit(KubeletBuilder.service, .stop)
        }
    }

    private func areImportedInTime(on node: any NodeReader, by clock: some Clock<Duration>) async throws -> Bool {
        let deadline = clock.now.advanced(by: Self.timeout)
        for image in images {
            while try await !image.isRecorded(on: node) {
                guard clock.now < deadline else { return false }
                try await clock.sleep(for: Self.interval)
            }
        }
        return true
    }
}
