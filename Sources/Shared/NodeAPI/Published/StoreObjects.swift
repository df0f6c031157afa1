// SPDX-License-Identifier: Apache-2.0
import Core
public import FoundationEssentials

/// The address of a machine's API server.
public struct EndpointRecord: Codable, Sendable, Equatable {
    /// An IP address.
    public var address: String
    /// A TCP port.
    public var port: Int
    /// When the machine last published it.
    public var updated: Date
    /// By one of the generation's ``NodeConfig/endpointKeys``; `nil` from older releases.
    public var signature: Data?
    /// The minor release of Kubernetes that has worked there; `nil` if that is not known.
    ///
    /// The signature does not cover it: it only says when a worker takes a release that the generation has signed.
    package var minor: Int?

    /// Creates a record from its parts.
    public init(address: String, port: Int, updated: Date) {
        self.address = address
        self.port = port
        self.updated = updated
    }

    /// Decodes a record, unless it has anything but an IPv4 address and a port.
    public init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: CodingKeys.self)
        address = try values.decode(String.self, forKey: .address)
        port = Int(try values.decode(UInt16.self, forKey: .port))
        updated = try values.decode(Date.self, forKey: .updated)
        signature = try values.decodeIfPresent(Data.self, forKey: .signature)
        minor = try values.decodeIfPresent(Int.self, forKey: .minor)
        guard IPv4Address(address) != nil else {
            throw DecodingError.dataCorruptedError(
                forKey: .address,
                in: values,
                debugDescription: "not an IPv4 address"
            )
        }
    }
}

/// The names of a cluster's keysets.
public enum KeysetName {
    /// The CA of the Kubernetes components.
    public static let kubernetes = "kubernetes-ca"
    /// The CA of etcd's servers and clients.
    ///
    /// All etcd clusters share it, since an API server uses the same client certificate for each.
    public static let etcdClients = "etcd-clients-ca"
    /// The CA for connections between the members of an etcd cluster.
    public static func etcdPeers(of etcdCluster: String) -> String { "etcd-peers-ca-\(etcdCluster)" }
    /// The CA of the client certificate that the API server presents to extension API servers.
    public static let frontProxy = "front-proxy-ca"
    /// Signs service account tokens; a key pair without a CA.
    public static let serviceAccount = "service-account"

    /// The CAs; their certificates are public.
    public static let authorities =
        [kubernetes, etcdClients] + EtcdClusterConfig.names.map { etcdPeers(of: $0) } + [frontProxy]
    /// The keysets that control-plane machines read including private keys.
    public static let controlPlane = authorities + [serviceAccount]
}
