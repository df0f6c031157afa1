// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import NodeAPI
import NodeBuilders
import NodeOS

/// Waits for the first answer of a new machine's kubelet; `nodeup monitor` then sees whether it stays up.
struct KubeletHealth: Sendable {
    static let unit = "kubelet.service"
    static let probe = HTTPRequest(
        method: "GET",
        url: "http://127.0.0.1:10248/healthz",
        timeouts: Timeouts(connect: .seconds(1), total: .seconds(5), stall: .seconds(5))
    )
    /// kubelet may exit once or twice while its container runtime starts.
    private static let starts = 4
    private static let looks = 480

    let node: any NodeReader
    let http: any HTTPClient
    let clock: any Clock<Duration>

    /// Returns once kubelet's health check passes.
    ///
    /// - Throws: ``Failure`` `kubelet-unhealthy` (transient).
    func wait(on boot: BootConfig, advice: MachineAdvice) async throws {
        var starts: Set<UInt64> = []
        for _ in 0..<Self.looks where starts.count < Self.starts {
            if (try? await http.send(Self.probe))?.status == 200 { return }
            starts.insert(try await node.unit(named: Self.unit).activeSince)
            try await clock.sleep(for: .milliseconds(250))
        }
        let error = await ServiceLog.lastError(of: Self.unit, with: SubprocessRunner())
        throw Failure(
            .transient,
            code: TrialCode.kubeletFailure,
            "kubelet on \(boot.instance) "
                + (starts.count < Self.starts ? "does not pass its health check" : "exits as soon as it starts")
                + (error.map { ": \($0)" } ?? ""),
            hint: "see why: \(advice.running("journalctl -u kubelet", on: boot.instance));"
                + " if a change is the cause, revert to an earlier generation: kopslite log \(boot.clusterName)"
        )
    }
}
