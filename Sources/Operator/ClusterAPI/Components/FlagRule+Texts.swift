// SPDX-License-Identifier: Apache-2.0
import Core

/// The rules for texts, and for the elements of lists.
///
/// - Source: the command-line references of Kubernetes 1.20 to 1.36.
extension FlagRule {
    static let ofTexts: [String: FlagRule] = [
        "image": image, "issuer": issuer, "labelValue": labelValue, "taint": taint,
        "path": path(), "logPath": path(or: "-"),
        "plugin": name(like: "NodeRestriction"), "gate": name(like: "GracefulNodeShutdown"),
        "resource": one(among: ["cpu", "memory", "ephemeral-storage", "pid"]),
        "directive": FlagRule("max-age=SECONDS, includeSubDomains or preload") { text in
            ["includeSubDomains", "preload"].contains(text)
                || text.hasPrefix("max-age=") && UInt(text.dropFirst(8)) != nil
        },
        "labelKey": FlagRule("the key of a label") { isLabel(key: $0, value: "") },
        "api": FlagRule("an API such as batch/v1 or api/all") { consists($0, of: "-./") },
        "authorizers": FlagRule("a list of Node, RBAC, Webhook and ABAC") { text in
            text.split(separator: ",").allSatisfy { ["Node", "RBAC", "Webhook", "ABAC"].contains($0) }
        },
        "audience": FlagRule("an audience without a comma") { !$0.isEmpty && !$0.contains(",") && line.accepts($0) },
        "reservations": FlagRule("none, or a list of pods, system-reserved and kube-reserved") { text in
            let known = one(among: ["pods", "system-reserved", "kube-reserved"])
            return text == "none" || text.split(separator: ",").allSatisfy { known.accepts(String($0)) }
        },
        "urlPath": FlagRule("a path such as /metrics") { $0.hasPrefix("/") && consists($0, of: "/-_.*") },
        "network": FlagRule("a network such as 10.0.0.0/24") { IPv4CIDR(loose: $0) != nil },
        "anyNetwork": FlagRule("a network such as 10.0.0.0/8") { text in
            IPv4CIDR(loose: text) != nil || text.contains(":") && text.contains("/") && consists(text, of: ":/")
        },
        "addresses": FlagRule("a list of addresses") {
            $0.split(separator: ",").allSatisfy { IPv4Address(String($0)) != nil }
        },
        "host": FlagRule("an address such as 0.0.0.0") { IPv4Address($0) != nil || $0 == "::" },
        "probedAddress": FlagRule("0.0.0.0, :: or 127.0.0.1, since kubelet probes the pod at 127.0.0.1") {
            ["0.0.0.0", "::", "127.0.0.1"].contains($0)
        },
        "cacheSize": FlagRule("a size such as pods#1000") { $0.contains("#") && consists($0, of: "#.-") },
        "chance": FlagRule("a number from 0 to 0.02") { Double($0).map((0...0.02).contains) == true },
        "claim": FlagRule("a claim such as hd=example.com") { $0.contains("=") && line.accepts($0) },
        "cipherSuite": FlagRule("a cipher suite such as TLS_AES_128_GCM_SHA256") { text in
            text.hasPrefix("TLS_") && consists(text, of: "_")
        },
        "controller": FlagRule("*, or a controller such as ttl or -ttl") { $0 == "*" || consists($0, of: "-") },
        "unsafeSysctl": FlagRule("a kernel parameter such as net.core.somaxconn or kernel.msg*") { text in
            ["kernel", "fs", "net", "user"].contains { text.hasPrefix($0) } && consists(text, of: "-._/*")
        },
    ]

    /// Each line of a value would become a flag of its own.
    static let line = FlagRule("one line of text") { text in !text.utf8.contains { $0 < 0x20 || $0 == 0x7F } }

    static let signal = one(
        among: ["memory.available", "allocatableMemory.available", "pid.available"]
            + ["nodefs", "imagefs", "containerfs"].flatMap { ["\($0).available", "\($0).inodesFree"] }
    )

    static let image = FlagRule("an image such as registry.example.com/name:1.0") { consists($0, of: "-_./:@") }

    static let labelValue = FlagRule("the value of a label") { isLabel(key: "a", value: $0) }

    static let taintEffects = ["NoSchedule", "PreferNoSchedule", "NoExecute"]

    static let taint = FlagRule("a taint such as key=value:NoSchedule") { text in
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        let pair = parts[0].split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        return parts.count == 2 && taintEffects.contains(String(parts[1]))
            && isLabel(key: String(pair[0]), value: pair.dropFirst().joined())
    }

    /// Kubernetes' syntax of labels, which taints share; kubelet does not start with any other.
    static func isLabel(key: String, value: String) -> Bool {
        func isName(_ text: String) -> Bool {
            text.count <= 63 && consists(text, of: "-_.")
                && consists(String(text.prefix(1)) + String(text.suffix(1)), of: "")
        }
        let parts = key.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        return isName(parts[parts.count - 1]) && (parts.count == 1 || DNSName.isSubdomain(parts[0]))
            && (value.isEmpty || isName(value))
    }

    /// What Debian or rpm allow; apt reads a hyphen at either end as an instruction.
    static let packageName = FlagRule("the name of a package, such as nfs-common or jq=1.6-2.1") { text in
        let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        return consists(text.prefix(1), of: "") && consists(parts[0], of: "+-._:") && !text.hasSuffix("-")
            && parts.dropFirst().allSatisfy { consists($0.prefix(1), of: "") && consists($0, of: "+-._:~") }
    }

    /// sysctl.conf(5) reads some first characters as comments or options.
    static let sysctlName = FlagRule("a kernel parameter such as vm.max_map_count") { text in
        consists(text.prefix(1), of: "") && consists(text, of: "-._/*@:") && text.contains { "./".contains($0) }
    }

    /// Whether a text is not empty, and has only ASCII letters, digits and some signs.
    package static func consists(_ text: some StringProtocol, of signs: String) -> Bool {
        !text.isEmpty && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) || signs.contains($0) }
    }

    private static let issuer = FlagRule("an https URL without a user or a query") { text in
        text.hasPrefix("https://") && consists(text.dropFirst(8), of: "-._~:/%")
    }

    static func one(among choices: [String]) -> FlagRule {
        FlagRule("one of \(choices.joined(separator: ", "))") { choices.contains($0) }
    }

    private static func path(or others: String...) -> FlagRule {
        FlagRule("an absolute path") { others.contains($0) || $0.hasPrefix("/") && line.accepts($0) }
    }

    /// Which names exist differs from release to release, so only their form is checked.
    private static func name(like example: String) -> FlagRule {
        FlagRule("a name such as \(example)") { $0.first?.isUppercase == true && consists($0, of: "") }
    }
}

extension FlagRule {
    /// The problems of what both a cluster and a group can ask of the operating system.
    static func problems(ofPackages packages: [String], sysctls: [SysctlSetting]) -> [SpecProblem] {
        packageName.problems(of: packages, at: SpecPath("spec", "packages"))
            + sysctlName.problems(of: sysctls.map(\.key), at: SpecPath("spec", "sysctlParameters"))
    }
}
