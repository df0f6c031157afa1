// SPDX-License-Identifier: Apache-2.0
package import ClusterState
package import Turns

/// Rings a cluster's `Doorbell` from the CLI.
///
/// Machines that do not hear it have their timers, so an API that is slow or absent is no fault, and costs only a moment.
package struct DoorbellRing {
    private static let timeout = Duration.seconds(2)

    private let api: Task<any KubernetesAPI, any Error>

    /// Begins to make the client, which takes several requests to the store and the cloud.
    package init(through api: @escaping @Sendable () async throws -> any KubernetesAPI) {
        self.api = Task { try await api() }
    }

    /// Does not wait for its request to be cancelled, since a resolver may not let go.
    package func ring(_ bell: Doorbell) async {
        let (ends, end) = AsyncStream.makeStream(of: Void.self)
        let request = Task { [api] in
            try? await bell.ring(in: OperatorAPI(api: api.value))
            end.finish()
        }
        let timer = Task {
            try? await Task.sleep(for: Self.timeout)
            end.finish()
        }
        for await _ in ends {}
        api.cancel()
        request.cancel()
        timer.cancel()
    }
}
