// SPDX-License-Identifier: Apache-2.0
import ClusterAPI

/// What the machines of a type can have and do.
///
/// - Source: "Machine series support" for Persistent Disk and for Hyperdisk, by Google Cloud.
struct MachineSeries {
    /// The types of disk, of which the first is the default of root disks.
    let diskTypes: [String]
    /// Whether GCE can move a running machine to another host, which it cannot with a GPU or without a hypervisor.
    let canMigrate: Bool
    /// A series with Arm processors ends in `a`, apart from the one with Grace.
    let architecture: Architecture

    init(of machineType: String?) {
        let series = (machineType ?? "").prefix { $0 != "-" }
        let generation = Int(series.drop(while: \.isLetter).prefix(while: \.isNumber)) ?? 1
        architecture = series.hasSuffix("a") || series == "a4x" ? .arm64 : .amd64
        canMigrate =
            !["a", "g", "h"].contains(series.prefix(1)) && !series.hasPrefix("ct")
            && machineType?.hasSuffix("-metal") != true
        let hyperdisk = ["hyperdisk-balanced"]
        diskTypes =
            switch generation {
            case 4...: hyperdisk
            case 3: ["pd-balanced", "pd-ssd"] + hyperdisk
            default:
                (series == "g2" ? [] : ["pd-standard"]) + ["pd-balanced", "pd-ssd"]
                    + (series.hasPrefix("m") ? hyperdisk : [])
            }
    }
}

extension EtcdMemberSpec {
    var diskType: String { cloudSettings.text("volumeType") ?? "pd-ssd" }
}

extension InstanceGroupSpec {
    var rootDiskType: String { cloudSettings.text("rootVolumeType") ?? MachineSeries(of: machineType).diskTypes[0] }
}
