// SPDX-License-Identifier: Apache-2.0
public import Core

/// An alarm raised by a member: etcd rejects writes until it is disarmed, while members otherwise seem healthy.
public struct EtcdAlarm: Sendable, Equatable {
    /// The ID of the member that raised it.
    public var memberID: UInt64
    /// `NOSPACE` or `CORRUPT`.
    public var kind: String

    /// Whether it was raised because a database has reached its quota.
    var isOfSpace: Bool { kind == "NOSPACE" }

    /// What an operator is told.
    ///
    /// - Parameters:
    ///   - record: Provides the member's name.
    ///   - growth: How to make its volume larger.
    /// - Returns: A permanent failure with the code `etcd-alarm-nospace` or `etcd-alarm-corrupt`.
    public func failure(in record: ClusterRecord, growth: String) -> Failure {
        let name = record.members.first { $0.value.etcdID == memberID }?.key
        let member = name.map { "member \($0)" } ?? "member \(String(memberID, radix: 16))"
        return Failure(
            .permanent,
            code: "etcd-alarm-\(kind.lowercased())",
            "\(member) of etcd \(record.clusterName)/\(record.etcdCluster) has raised the alarm \(kind): \(effect)",
            hint: remedy(record.commands, growth)
        )
    }

    private var effect: String {
        switch kind {
        case "NOSPACE": "its database has reached its quota, so etcd rejects writes"
        case "CORRUPT": "its data differs from that of the other members, so etcd serves nobody"
        default: "etcd may reject writes"
        }
    }

    private func remedy(_ commands: OperatorCommands, _ growth: String) -> String {
        switch kind {
        case "NOSPACE":
            "delete keys that are not needed (deleting still works), or \(growth); writes resume automatically within"
                + " minutes"
        case "CORRUPT":
            "compare the members with etcdctl endpoint hashkv; if only this one differs, replace its volume with an"
                + " empty one and run etcdctl alarm disarm, otherwise restore a backup: \(commands.restore())"
        default: "see etcd's documentation of this alarm; run etcdctl alarm disarm once its cause is gone"
        }
    }
}

extension EtcdGateway {
    /// The alarms currently raised.
    ///
    /// - Throws: ``EtcdError``.
    public func alarms(at endpoint: String) async throws -> [EtcdAlarm] {
        let answer: AlarmsAnswer = try await call("/v3/maintenance/alarm", ["action": "GET"], at: endpoint)
        return answer.alarms?.map(\.alarm) ?? []
    }

    /// Disarms an alarm; etcd raises it again if the cause persists.
    ///
    /// - Throws: ``EtcdError``.
    public func disarm(_ alarm: EtcdAlarm, at endpoint: String) async throws {
        let request = DisarmRequest(memberID: GatewayNumber(alarm.memberID), alarm: alarm.kind)
        let _: EmptyResponse = try await call("/v3/maintenance/alarm", request, at: endpoint)
    }
}

private struct DisarmRequest: Encodable {
    var action = "DEACTIVATE"
    var memberID: GatewayNumber<UInt64>
    var alarm: String
}

private struct AlarmsAnswer: Decodable {
    struct Listed: Decodable {
        var alarm: EtcdAlarm

        enum CodingKeys: String, CodingKey {
            case memberID
            case alarm
        }

        init(from decoder: any Decoder) throws {
            let container = try decoder.container(keyedBy: CodingKeys.self)
            alarm = EtcdAlarm(
                memberID: try container.number(.memberID),
                kind: try container.decodeIfPresent(String.self, forKey: .alarm) ?? "NONE"
            )
        }
    }

    var alarms: [Listed]?
}
