// SPDX-License-Identifier: Apache-2.0
package import Core
import FoundationEssentials
import KubeAPI
package import NodeAPI

/// How far the drain of a node has come, so that whoever asks next can go on.
///
/// - Shape: JSON in the Node's annotation `kopslite.io/drain`, with times in seconds since 1970.
package struct DrainRecord: Codable, Equatable {
    package static let annotation = "kopslite.io/drain"

    /// Whose drain it is; nobody else takes it back.
    var owner: String
    /// When it has begun; `nil` if an earlier release has begun it.
    var began: Int?
    /// When the node has left the load balancers; `nil` if none has used it.
    var leftBalancers: Int?
    /// Whether it leaves them only after its pods.
    var evictsFirst: Bool?
    var hadVolumes: Bool
    /// When the last pod has left, if a volume was still attached then.
    var emptied: Int?
    /// What the load balancers need, as it was when the drain began; `nil` for the standard waits.
    var ownWaits: BalancerWaits?

    package var waits: BalancerWaits { ownWaits ?? .standard }

    /// The seconds that load balancers will need to use the node again; `nil` if it has not left any.
    package var registrationTime: Int? { leftBalancers.map { _ in waits.registration } }

    var text: JSONValue {
        get throws {
            let encoder = JSONEncoder()
            encoder.outputFormatting = .sortedKeys
            return .string(String(decoding: try encoder.encode(self), as: UTF8.self))
        }
    }
}

extension DrainRecord {
    /// Returns `nil` if the node has none or a damaged one, so that the drain begins anew.
    package init?(of node: JSONValue) {
        guard let text = node.annotation(Self.annotation),
            let record = try? JSONDecoder().decodeBounded(Self.self, from: Array(text.utf8)),
            // A kubelet can write the annotations of its Node.
            [record.waits.deregistration, record.waits.connections, record.waits.registration].allSatisfy(
                (0...600).contains
            )
        else { return nil }
        self = record
    }
}
