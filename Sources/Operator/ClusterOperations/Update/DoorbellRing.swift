// SPDX-License-Identifier: Apache-2.0
import ClusterState
import NodeAPI
import Turns

/// Rings a cluster's `Doorbell` beside the rest of an update.
///
/// Machines that do not hear it have their timers, so an API that is slow or absent is no fault, and costs only a moment.
struct DoorbellRing {
    private static let timeout = Duration.seconds(2)

    private let task: Task<Void, Never>

    /// Begins to ring; `nil` if nothing was published, or no machine has reported yet.
    init?(
        for generation: Int?,
        beside board: StatusBoard,
        through api: @escaping @Sendable () async throws -> any KubernetesAPI
    ) {
        guard let generation, !board.reports.isEmpty else { return nil }
        let bell = Doorbell(generation: generation, machines: Set(board.reports.map(\.instance)).count)
        task = Task {
            await withTaskGroup(of: Void.self) { group in
                group.addTask { try? await bell.ring(in: OperatorAPI(api: api())) }
                group.addTask { try? await Task.sleep(for: Self.timeout) }
                await group.next()
                group.cancelAll()
            }
        }
    }

    /// Returns once it has rung or given up.
    func end() async { await task.value }
}
