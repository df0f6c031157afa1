// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import NodeProtocols

/// Gives a kernel setting its former value, without setting it at boot.
struct SysctlRestoration: NodeTask {
    struct Step: PlannedStep {
        let from, to: String

        var change: Change { Change("live", from: .text(from), to: .text(to)) }
    }

    /// Setting either of two sets the other to 0, which the kernel does not accept as a number of bytes.
    private static let pairs: [[SysctlKey]] = [
        ["vm.dirty_bytes", "vm.dirty_ratio"], ["vm.dirty_background_bytes", "vm.dirty_background_ratio"],
        ["vm.overcommit_kbytes", "vm.overcommit_ratio"],
    ]

    let key: SysctlKey
    let value: String

    var id: TaskID { TaskID("restore:sysctl:\(key)") }
    var after: [TaskID] { [] }

    /// The present value; `nil` for a key that has none, whose task fails before it changes anything.
    static func live(_ key: SysctlKey, on node: any NodeReader) async throws -> String? {
        do { return try await node.sysctl(key.description) } catch let failure as Failure
            where ["sysctl-write-only", "sysctl-key-invalid"].contains(failure.code)
        {
            return nil
        }
    }

    /// The values that take back a change of a setting, by key; none if they cannot be known yet.
    static func originals(of key: SysctlKey, on node: any NodeReader) async throws -> [String: String] {
        guard let value = try await live(key, on: node) else { return [:] }
        // A machine that is about to become a node would have it changed without the task as well.
        if key.matches("net.ipv4.conf.*.forwarding"), try await node.sysctl("net.ipv4.ip_forward") == "0" { return [:] }
        if value == "0", let other = pairs.first(where: { $0.contains(key) })?.first(where: { $0 != key }),
            let active = try await node.sysctl(other.description), active != "0"
        {
            return [other.description: active]
        }
        return [key.description: value]
    }

    func find(on node: any NodeReader) async throws -> String? { try await node.sysctl(key.description) }

    /// A setting goes with its interface or its module.
    func plan(from live: String?) -> [Step] {
        guard let live, SysctlValue(live, of: key) != SysctlValue(value, of: key) else { return [] }
        return [Step(from: live, to: value)]
    }

    func apply(_ step: Step, on node: any NodeWriter) async throws {
        try await node.setSysctl(
            key.description,
            to: value.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        )
    }
}
