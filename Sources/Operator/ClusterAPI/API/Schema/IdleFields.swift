// SPDX-License-Identifier: Apache-2.0
import Core

/// The fields of kops that ask for what is the case anyway, and so are accepted whether or not they are supported.
///
/// Their rows say `noop=VALUE`. Only some objects mean nothing when they are empty; others, such as `calico: {}`, turn
/// something on.
enum IdleFields {
    /// A spec without them.
    static func removing(from spec: JSONValue, ofType type: String) -> JSONValue {
        var spec = spec
        // kops writes it for every cloud, but only these have such a registry.
        if !["aws", "gce"].contains(spec["cloudProvider"]?.string) { spec["iam"]?["allowContainerRegistry"] = nil }
        var effective = pruned(spec, type)
        // A new cluster enforces policies, and on AWS gets the handler, unless it says otherwise.
        for name in ["networkPolicies"] + (spec["cloudProvider"] == "aws" ? ["nodeTerminationHandler"] : [])
        where spec[name]?["enabled"] == .bool(false) {
            effective[name] = ["enabled": false]
        }
        // A new cluster in these clouds gets a storage driver unless it says otherwise.
        guard let driver = ["aws": "awsEBSCSIDriver", "gce": "gcpPDCSIDriver"][spec["cloudProvider"]?.string ?? ""]
        else { return effective }
        for name in [driver, "manageStorageClasses"] {
            guard let value = spec["cloudConfig"]?[name] else { continue }
            if effective["cloudConfig"]?.object == nil { effective["cloudConfig"] = [:] }
            effective["cloudConfig"]?[name] = value
        }
        return effective
    }

    private static func pruned(_ value: JSONValue, _ type: String) -> JSONValue {
        guard var members = value.object else { return value }
        for (name, member) in members {
            guard let field = Schema.kops.types[type]?[name] else { continue }
            if field.noop == member {
                members[name] = nil
            } else if field.kind == .object {
                let rest = pruned(member, field.type)
                // These are on unless they are turned off.
                let isOff =
                    member["enabled"] == .bool(false) && !["kubeProxy", "masquerade", "nri"].contains(name)
                    || name == "externalDns" && (member["disable"] == .bool(true) || member["provider"] == "none")
                members[name] = isOff || field.noop == rest ? nil : rest
            }
        }
        return .object(members)
    }
}
