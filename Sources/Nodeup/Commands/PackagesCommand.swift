// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Convergence
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS

/// `packages` installs what a first boot has left for later.
struct PackagesCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "packages",
        abstract: "Install the packages that no pod needs, once the Node is ready.",
        discussion: "nodeup-packages.service runs this after a first boot. To install them by hand, use nodeup apply.",
        shouldDisplay: false
    )

    @Flag(help: "Install only nftables, and at once, as nodeup-nftables.service does.")
    var nftables = false

    func run() async throws {
        try Nodeup.requireRoot()
        let node = LiveNode(runner: ProxiedRunner())
        let inputs = try await SealedInputs.required(on: node, by: "packages", for: "there is nothing to install")
        let report: ConvergeReport
        if nftables {
            guard inputs.config.enforcesPolicies == true else { return }
            report = try await DeferredPackages.install([PolicyPackage.task], on: node, clock: ContinuousClock())
        } else {
            let context = ProbeContext(required: try NodeRequirements(inputs), node: node)
            report = try await DeferredPackages(of: inputs, on: node, clock: ContinuousClock()).install {
                try await context.object(at: "/api/v1/nodes/\(context.machine)")?.isReady == true
            }
        }
        Console.print(report.logText)
        if report.failed { throw ExitCode(1) }
    }
}
