// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials

/// The URL of an etcd member, such as `https://10.0.0.2:2380`.
public struct EtcdURL: Sendable, Hashable, CustomStringConvertible {
    /// Whether it uses TLS.
    public let isSecure: Bool
    /// A name, an IPv4 address, or an IPv6 address in brackets.
    public let host: String
    /// The TCP port.
    public let port: Int

    /// Parses `http://host:port` or `https://host:port`; `nil` for anything else.
    public init?(_ text: String) {
        guard let url = URLComponents(string: text, encodingInvalidCharacters: false), let scheme = url.scheme,
            let host = url.encodedHost, host.wholeMatch(of: /[A-Za-z0-9.-]+|\[[0-9A-Fa-f:.]+\]/) != nil,
            let port = url.port, (1...65_535).contains(port), ["http", "https"].contains(scheme),
            url.user == nil, url.path.isEmpty, url.query == nil, url.fragment == nil
        else { return nil }
        (isSecure, self.host, self.port) = (scheme == "https", host, port)
    }

    /// `scheme://host:port`.
    public var description: String { "\(isSecure ? "https" : "http")://\(host):\(port)" }

    /// Whether it is only reachable from this machine.
    public var isLoopback: Bool {
        host == "localhost" || host == "[::1]" || (IPv4Address(host) != nil && host.hasPrefix("127."))
    }

    /// The URL to listen on: etcd only accepts addresses there, so a host name becomes all addresses.
    public var listening: String {
        let isAddress = host == "localhost" || host.hasPrefix("[") || IPv4Address(host) != nil
        return isAddress ? description : "\(isSecure ? "https" : "http")://0.0.0.0:\(port)"
    }
}

extension EtcdURL: SpecText {
    package static var shape: String { "http://host:port or https://host:port" }
}
