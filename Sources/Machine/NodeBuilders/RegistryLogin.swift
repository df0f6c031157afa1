// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI
import NodeProtocols
import SystemPackage

/// The operators' credentials for registries, in the format of docker's `config.json`.
package struct RegistryLogin: Sendable {
    package static let secret = "dockerconfig"

    let bytes: [UInt8]

    /// The values of containerd's `config.toml` with the logins that kubelet does not pass along.
    ///
    /// Those are the one for the sandbox image, if that is pulled, and those of mirrors. The latter are all that there are,
    /// so that another mirror needs no restart.
    ///
    /// - Source: `PullImage` in containerd's CRI plugin, 1.6 to 2.3.
    func containerdSettings(sandbox: String?, hasMirrors: Bool) -> [[String]: JSONValue] {
        var hosts: [String: JSONValue] = [:]
        let entries = hasMirrors ? self.entries : [:]
        for key in entries.keys.sorted(by: >) { hosts[String(Self.scope(of: key).prefix { $0 != "/" })] = entries[key] }
        if let sandbox, let entry = entry(for: sandbox) { hosts[ImageName(sandbox).registry] = entry }
        var settings: [[String]: JSONValue] = [:]
        for (host, entry) in hosts {
            let table =
                ContainerdSpec.cri + [
                    "registry", "configs", host == "docker.io" ? "registry-1.docker.io" : host, "auth",
                ]
            for field in ["auth", "username", "password"] {
                if let value = entry[field]?.string, !value.isEmpty { settings[table + [field]] = .string(value) }
            }
        }
        return settings
    }

    /// The login for an image as `USER:PASSWORD`; `nil` if there is none.
    package func userAndPassword(for image: String) -> String? {
        guard let entry = entry(for: image) else { return nil }
        if let encoded = entry["auth"]?.string, let bytes = Data(base64Encoded: encoded), !bytes.isEmpty {
            return ByteString(bytes: Array(bytes)).legible
        }
        return entry["username"]?.string.map { "\($0):\(entry["password"]?.string ?? "")" }
    }

    private var entries: [String: JSONValue] { (try? JSONValue(parsing: bytes))?["auths"]?.object ?? [:] }

    /// The most specific entry of `auths` for an image.
    private func entry(for image: String) -> JSONValue? {
        let entries = self.entries
        let keys = entries.keys.sorted().filter { ImageName(image).text.hasPrefix(Self.scope(of: $0)) }
        return keys.max { Self.scope(of: $0).count < Self.scope(of: $1).count }.flatMap { entries[$0] }
    }

    /// What the full names of the images start with that a key of `auths` is for; it may be a URL of the registry's API.
    private static func scope(of key: String) -> String {
        var parts = key.split(separator: "/").map { String($0) }
        if parts.first == "https:" || parts.first == "http:" { parts.removeFirst() }
        if parts.count > 1, parts[1] == "v1" || parts[1] == "v2" { parts.remove(at: 1) }
        if parts.first == "index.docker.io" { parts[0] = "docker.io" }
        return parts.joined(separator: "/") + (parts.count > 1 ? "" : "/")
    }
}

extension NodeInputs {
    /// The machine's credentials for registries, if it has any.
    package var registryLogin: RegistryLogin? { secrets[RegistryLogin.secret].map { RegistryLogin(bytes: $0) } }
}

extension NodeContext {
    var registryLogin: RegistryLogin? { inputs.registryLogin }

    /// The file with kubelet's configuration, which makes way for the credentials.
    var kubeletConfigurationPath: FilePath {
        registryLogin == nil ? NodePaths.kubeletConfiguration : NodePaths.kubeletConfigurationBesideLogin
    }
}
