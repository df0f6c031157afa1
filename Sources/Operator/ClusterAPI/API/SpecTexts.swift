// SPDX-License-Identifier: Apache-2.0
package import Core
import NodeAPI

/// A role, as written in kops' API.
package struct SpecRole: Sendable, Equatable, CustomStringConvertible {
    package var role: InstanceRole
    /// Whether the machines only pass on SSH; they are no nodes, whatever ``role`` says.
    package private(set) var isBastion = false

    /// The role of machines that only pass on SSH.
    package static var bastion: Self {
        var role = Self(.node)
        role.isBastion = true
        return role
    }

    package init(_ role: InstanceRole) { self.role = role }

    /// Parses `ControlPlane`, `Master`, `Node` or `Bastion`; `nil` for anything else.
    package init?(_ text: String) {
        switch text {
        case "ControlPlane", "Master": role = .controlPlane
        case "Node": role = .node
        case "Bastion": self = .bastion
        default: return nil
        }
    }

    /// `ControlPlane`, `Node` or `Bastion`.
    package var description: String { isBastion ? "Bastion" : role == .controlPlane ? "ControlPlane" : "Node" }
}

extension SpecRole: SpecText {
    package static var shape: String { "a role: ControlPlane (or Master), Node" }

    package static func decoded(from value: JSONValue, at path: SpecPath, into problems: inout [SpecProblem]) -> Self? {
        guard let text = String.decoded(from: value, at: path, into: &problems) else { return nil }
        if let role = Self(text) { return role }
        if text == "APIServer" {
            problems.append(SpecProblem(path, "the role \(text) is not supported", remedy: "use ControlPlane or Node"))
        } else {
            problems.append(SpecProblem(path, value: text, isNot: shape))
        }
        return nil
    }
}

/// A container runtime, as written in kops' API.
package struct RuntimeName: Sendable, Equatable, CustomStringConvertible {
    package var runtime: ContainerRuntime

    package init(_ runtime: ContainerRuntime) { self.runtime = runtime }

    /// Parses `docker` or `containerd`; `nil` for anything else.
    package init?(_ text: String) {
        guard let runtime = ContainerRuntime(rawValue: text) else { return nil }
        self.runtime = runtime
    }

    /// `docker` or `containerd`.
    package var description: String { runtime.rawValue }
}

extension RuntimeName: SpecText {
    package static var shape: String { "a container runtime: docker, containerd" }
}

/// A kernel parameter, `key=value`, sysctl.conf(5).
package struct SysctlSetting: Sendable, Equatable, CustomStringConvertible {
    /// The key with dots, such as `vm.max_map_count`.
    package var key: String
    /// The value as written.
    package var value: String

    /// Parses `key=value`; `nil` if the equals sign, the key or the value is missing.
    package init?(_ text: String) {
        guard let split = text.firstIndex(of: "=") else { return nil }
        key = String(text[..<split].trimmed)
        value = String(text[text.index(after: split)...].trimmed)
        guard !key.isEmpty, !value.isEmpty, !key.contains(where: { $0 == " " || $0.isNewline }),
            !value.contains(where: \.isNewline)
        else { return nil }
    }

    /// `key=value`.
    package var description: String { "\(key)=\(value)" }
}

extension SysctlSetting: SpecText {
    package static var shape: String { "a kernel parameter such as vm.max_map_count=262144" }
}

extension Substring {
    fileprivate var trimmed: Substring {
        var text = self
        while text.first == " " || text.first == "\t" { text.removeFirst() }
        while text.last == " " || text.last == "\t" { text.removeLast() }
        return text
    }
}

extension IPv4Address: SpecText {
    package static var shape: String { "an IPv4 address such as 10.0.0.1" }
}

extension IPv4CIDR: SpecText {
    package static var shape: String { "an IPv4 network such as 10.0.0.0/8" }

    package static func decoded(from value: JSONValue, at path: SpecPath, into problems: inout [SpecProblem]) -> Self? {
        guard let text = String.decoded(from: value, at: path, into: &problems) else { return nil }
        if let network = Self(text) { return network }
        if let network = Self(loose: text) {
            problems.append(SpecProblem(path, "\(text) has host bits set", remedy: "use \(network)"))
        } else {
            problems.append(SpecProblem(path, value: text, isNot: shape))
        }
        return nil
    }
}

extension KubernetesVersion: SpecText {
    package static var shape: String { "a Kubernetes release such as \(KubernetesVersion.standard)" }
}
