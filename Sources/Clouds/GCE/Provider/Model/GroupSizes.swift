// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import GCEMachine

/// How many machines each zone of a group is to have: as many as now, as long as their sum is within the group's limits.
struct GroupSizes {
    let names: GCENames
    /// The sizes of the existing managed groups, by their names.
    var existing: [String: Int] = [:]
    var machines: [CloudInventory.Machine] = []
    /// The machines that the update takes out of groups that have too many.
    var retired: Set<String> = []
    /// The machines that have yet to be drained.
    var retained: Set<String> = []

    /// In the order of the group's zones; `isNew` says that a size has to be set.
    func sizes(of group: InstanceGroup) -> [(zone: String, size: Int, isNew: Bool)] {
        let name = group.metadata.name
        let zones = group.spec.zones
        let found = zones.map { existing[names.manager(of: name, in: $0)] }
        let own = machines.filter { $0.instanceGroup == name && !$0.isDetached }
        var sizes = found.map { $0 ?? 0 }
        while sizes.reduce(0, +) < group.spec.minSize ?? 0,
            let smallest = sizes.indices.min(by: { sizes[$0] < sizes[$1] })
        { sizes[smallest] += 1 }
        // Machines that stay are the last to lose their places.
        let staying = zones.map { zone in own.count { $0.zone == zone && !retired.contains($0.name) } }
        let mayShrink = !own.contains { retained.contains($0.name) }
        while mayShrink, sizes.reduce(0, +) > group.spec.maxSize ?? 0,
            let roomiest = sizes.indices.filter({ sizes[$0] > 0 }).max(by: {
                sizes[$0] - staying[$0] < sizes[$1] - staying[$1]
            })
        {
            sizes[roomiest] -= 1
        }
        return zones.indices.map { (zones[$0], sizes[$0], sizes[$0] != found[$0]) }
    }
}
