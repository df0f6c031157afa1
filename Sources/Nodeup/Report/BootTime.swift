// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeOS
import SystemPackage

/// When a machine has booted.
enum BootTime {
    /// `USER_HZ`, which is the same on all of Linux's architectures that nodeup runs on.
    private static let ticksPerSecond = 100.0

    /// The start of the first process, since a container's uptime is that of its host; `nil` if `/proc` does not say.
    ///
    /// - Source: proc_pid_stat(5), where `starttime` is the twentieth field after the name.
    static func of(_ node: any NodeReader, now: Date) async -> Date? {
        guard let stat = await forHint({ try await node.read("/proc/1/stat") }),
            let times = await forHint({ try await node.read("/proc/uptime") })
        else { return nil }
        let fields = String(decoding: stat, as: UTF8.self).split(separator: ")").last?.split(separator: " ") ?? []
        guard let ticks = fields.dropFirst(19).first.flatMap({ Double($0) }),
            let uptime = Double(String(decoding: times, as: UTF8.self).prefix { $0 != " " })
        else { return nil }
        return now - (uptime - ticks / ticksPerSecond)
    }
}
