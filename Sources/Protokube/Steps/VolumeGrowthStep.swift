// SPDX-License-Identifier: Apache-2.0
import EtcdManager
import NodeOS

/// Grows the file system of an etcd member's volume after the volume itself has grown.
///
/// It blocks nothing: etcd can keep using the space it has.
struct VolumeGrowthStep: Step {
    let site: any EtcdSite

    var name: String { EtcdSteps.name("volume", of: site.etcdCluster) + "-size" }
    var activity: String { "growing etcd's volume" }
    var lane: String? { site.etcdCluster }
    let patience: Duration = .seconds(300)
    /// Short, because a full etcd may be waiting for it, and some containers receive no device events.
    let cadence: Duration = .seconds(30)
    let isEssential = false

    /// The kernel reports a new size at once.
    func concerns(_ event: DeviceEvent, hasConverged: Bool) -> Bool {
        event.kind == .resized || event.kind == .missed
    }

    func converge(_ observer: any StepObserver) async throws {
        try await site.volume().grow()
    }
}
