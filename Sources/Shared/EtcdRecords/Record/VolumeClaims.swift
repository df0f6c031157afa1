// SPDX-License-Identifier: Apache-2.0
import NodeAPI

/// Which machine has which volume of an etcd cluster.
///
/// One object for all volumes, only changed by compare-and-swap: no volume can have two machines and no machine two
/// volumes, even if writes arrive late or twice.
///
/// - Shape: JSON, `etcd/<name>/claims.json`, `{"epoch", "holders": {"<volume>": {"machine", "epoch"}}, "formatted"}`.
public struct VolumeClaims: Codable, Sendable, Equatable {
    /// A machine that has claimed a volume.
    public struct Holder: Codable, Sendable, Equatable {
        /// The machine.
        public var machine: String
        /// The number of the claim within the etcd cluster; later claims have higher ones.
        public var epoch: Int
    }

    /// How many claims have been made.
    public var epoch: Int
    /// The holder of each claimed volume, by the volume's name in the cloud.
    public var holders: [String: Holder]
    /// The serial numbers of the volumes that were created empty and have had a file system since; `nil` for none.
    public var formatted: [String]?

    /// Creates claims; empty by default.
    public init(epoch: Int = 0, holders: [String: Holder] = [:]) {
        self.epoch = epoch
        self.holders = holders
    }

    /// The claims after a machine has claimed a volume, giving up any other.
    public func taking(_ volume: String, by machine: String) -> VolumeClaims {
        var claims = self
        claims.epoch += 1
        claims.holders = holders.filter { $0.value.machine != machine }
        claims.holders[volume] = Holder(machine: machine, epoch: claims.epoch)
        return claims
    }
}
