// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import NodeAPI

/// Warns of a volume or database that is nearly full, and reclaims space on the machine that leads the etcd cluster.
///
/// It blocks nothing: etcd still serves.
struct EtcdSpaceStep: Step {
    let site: any EtcdSite
    let member: EtcdMemberRunner
    let turn: DefragmentationTurn
    /// Defragmenting a member takes a while, and the pipeline has to keep checking etcd.
    let pass: BackgroundJob<Void>
    let history = SpaceHistory()

    var name: String { EtcdSteps.name("space", of: site.etcdCluster) }
    var activity: String { "reclaiming space in etcd \(site.etcdCluster)" }
    let patience: Duration = .seconds(300)
    let cadence: Duration = .seconds(30)
    let isEssential = false

    func converge(_ observer: any StepObserver) async throws {
        if let view = await member.lastView {
            pass.begin { [self] in
                try await site.keepSpace(view, history, turn: turn, pauses: { [member] in member.paused.value = $0 })
            }
            do {
                _ = try pass.last
            } catch let error as EtcdError {
                throw Failure(error)
            }
        } else {
            pass.forget()
        }
        guard let warning = await member.warning else { return }
        throw Failure(.permanent, code: warning.code, warning.message, hint: warning.hint)
    }
}
