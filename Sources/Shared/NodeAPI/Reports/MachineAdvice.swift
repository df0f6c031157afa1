// SPDX-License-Identifier: Apache-2.0

/// Words for what an operator does to one machine, which name only commands that work in the cluster's cloud.
package struct MachineAdvice: Sendable, Equatable {
    private let cluster: String
    /// Whether `toolbox exec` works.
    package let entersMachines: Bool
    private let startsMachines: Bool
    /// Whether `toolbox console` works.
    private let showsConsoles: Bool
    private let providesMachines, launchesSuccessors: Bool

    /// Without the facts, the advice is that for machines on this host.
    package init(for cluster: String, _ facts: CloudFacts?) {
        self.cluster = cluster
        startsMachines = facts?.launching.sharesThisHost ?? true
        entersMachines = facts?.launching.entersMachines ?? true
        showsConsoles = facts?.launching.showsConsoles ?? true
        providesMachines = facts?.launching.providesMachines ?? true
        launchesSuccessors = facts?.launching.launchesSuccessors ?? false
    }

    /// Where the boot script of a machine says why nodeup has not started.
    package func readingBoot(of machine: String) -> String {
        showsConsoles
            ? "see kopslite toolbox console \(machine) --name \(cluster)"
            : "see its console, or /var/log/cloud-init-output.log on it"
    }

    /// The command that adds a machine to a group, where operators provide them.
    package func enrolling(into group: String) -> String {
        "kopslite toolbox enroll \(cluster) --instance-group \(group) --host ADDRESS"
    }

    /// How to get another machine in the place of one.
    package func replacing(_ machine: String, of group: String) -> String {
        let deletion = "replace the machine: run kopslite delete instance \(machine) --name \(cluster)"
        if launchesSuccessors { return "\(deletion); its group then launches another" }
        return providesMachines
            ? "\(deletion); then run kopslite update cluster \(cluster) --yes"
            : "\(deletion); then run nodeup reset on it; then run \(enrolling(into: group))"
    }

    /// The command that goes back to a generation.
    package func reverting(to generation: Int) -> String { "kopslite revert \(generation) --name \(cluster) --yes" }

    /// How to run a command on a machine.
    package func running(_ command: String, on machine: String) -> String {
        entersMachines ? "kopslite toolbox exec \(machine) --name \(cluster) -- \(command)" : "\(command) on \(machine)"
    }

    /// How to get a stopped machine back.
    package func starting(_ machine: String) -> String {
        if startsMachines { return "start it with kopslite toolbox start \(machine) --name \(cluster)" }
        return entersMachines
            ? "switch it on"
            : "start it in the cloud, or replace it with kopslite rolling-update cluster \(cluster)"
    }
}
