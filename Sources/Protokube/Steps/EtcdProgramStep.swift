// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager

/// Reports an installed etcd that is not the declared release.
///
/// It blocks nothing: etcd keeps running its current program and restarts once the declared one is installed.
struct EtcdProgramStep: Step {
    let site: any EtcdSite

    var name: String { EtcdSteps.name("etcd", of: site.etcdCluster) + "-program" }
    var activity: String { "waiting for the declared etcd release" }
    let patience: Duration = .seconds(300)
    let cadence: Duration = .seconds(15)
    let isEssential = false

    /// Programs come with packages, which take a while to install.
    func poll(after failure: Failure) -> Duration? { .seconds(5) }

    func converge(_ observer: any StepObserver) async throws { try await site.checkInstalled() }
}
