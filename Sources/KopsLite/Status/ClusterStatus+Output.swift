// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import Foundation
import Validation

extension ClusterStatus {
    /// The document for scripts, in which `null` stands for what is not known.
    var value: JSONValue {
        let addons: [JSONValue]? = addons?.map { row in
            var value: JSONValue = [
                "name": .string(row.name), "state": .string(row.state.rawValue),
                "details": .array(row.details.map(JSONValue.string)),
            ]
            if let version = row.version { value["version"] = .string(version) }
            return value
        }
        let pods: [JSONValue]? = waitingPods?.map { ["name": .string($0.name), "reason": .string($0.reason)] }
        return [
            "name": .string(cluster), "verdict": .string(verdict.rawValue), "machines": .array(machines.map(\.value)),
            "changes": known(changes?.map(JSONValue.string), as: JSONValue.array),
            "addons": known(addons, as: JSONValue.array), "waitingPods": known(pods, as: JSONValue.array),
            "backup": known(backup, as: \.value), "failures": .array(problems.map(\.value)),
            "warnings": .array(warnings.map(\.value)), "next": .string(next ?? ""),
        ]
    }
}

extension MachineStatus {
    fileprivate var value: JSONValue {
        [
            "name": .string(name), "role": .string(role), "address": known(address, as: JSONValue.string),
            "state": .string(state), "phase": known(phase, as: JSONValue.string),
            "release": known(release, as: JSONValue.string), "cordoned": known(isCordoned, as: JSONValue.bool),
            "disk": known(disk) { ["freeBytes": .int($0.free), "sizeBytes": .int($0.size)] },
        ]
    }
}

extension BackupStatus {
    fileprivate var value: JSONValue {
        var value: [String: JSONValue] = ["proven": .bool(proven != nil), "copied": .bool(copy == .whole)]
        if let proven {
            value["name"] = .string(proven.name)
            value["taken"] = .string(proven.taken.formatted(.iso8601))
        }
        if let store { value["backupStore"] = .string(store) }
        if case .unknown = copy { value.updateValue(.null, forKey: "copied") }
        return .object(value)
    }
}

private func known<Fact>(_ fact: Fact?, as value: (Fact) -> JSONValue) -> JSONValue {
    guard let fact else { return .null }
    return value(fact)
}
