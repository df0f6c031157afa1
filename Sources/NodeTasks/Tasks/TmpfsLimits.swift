// SPDX-License-Identifier: Apache-2.0
import NodeProtocols
import SystemPackage

/// The options of a tmpfs that a remount changes (tmpfs(5)), spelled as the kernel shows them.
struct TmpfsLimits: Sendable, Equatable {
    private static let page = 4096
    /// The machine's memory in bytes; `nil` if it is not known.
    private let memory: Int?

    init(on node: any NodeReader) async throws {
        let line = try await node.text(behind: "/proc/meminfo")?.split(separator: "\n").first {
            $0.hasPrefix("MemTotal:")
        }
        memory = line.flatMap { Int($0.filter(\.isNumber)) }.map { $0 * 1024 }
    }

    /// The declared limits that the mount does not have, each with the one that it has.
    func changes(of found: MountEntry, declared: [String]) -> [(from: String, to: String)] {
        ["size=", "nr_inodes="].compactMap { name in
            guard let option = declared.last(where: { $0.hasPrefix(name) }), let wanted = amount(of: option) else {
                return nil
            }
            let shown = found.options.last { $0.hasPrefix(name) }
            // The kernel leaves out its default, which is half of the memory, in bytes or in pages.
            let standard = memory.map { $0 / Self.page / 2 }
            guard let present = shown.map(amount) ?? standard else { return (name + "default", option) }
            let isShare = option.hasSuffix("%")
            return abs(present - wanted) <= (isShare ? 1 : 0) ? nil : (shown ?? name + "default", option)
        }
    }

    /// The pages or inodes that an option allows.
    private func amount(of option: String) -> Int? {
        let value = option.drop { $0 != "=" }.dropFirst()
        let (digits, suffix) = (value.prefix(while: \.isNumber), value.drop(while: \.isNumber).lowercased())
        guard let number = Int(digits), number < 1 << 50 else { return nil }
        let shifts = ["": 0, "k": 10, "m": 20, "g": 30, "t": 40]
        let total: Int? =
            suffix == "%"
            ? memory.flatMap { number <= 10_000 ? $0 / 100 * number : nil }
            : shifts[suffix].flatMap { number < 1 << (60 - $0) ? number << $0 : nil }
        return option.hasPrefix("size=") ? total.map { ($0 + Self.page - 1) / Self.page } : total
    }
}
