// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds

/// Who creates the resources of an update, which unlike other commands can write a template.
struct UpdateTargetOptions: ParsableArguments {
    enum Target: String, ExpressibleByArgument, CaseIterable {
        case direct
        case store
        case terraform
        case cloudformation
    }

    @Option(
        help: """
            direct: publish the changes and manage the machines; store: only publish the changes; terraform or \
            cloudformation: publish the changes and write a template.
            """
    )
    var target = Target.direct
    @Option(help: "The directory for the template; defaults to out/terraform or out/cloudformation.")
    var out: String?

    var leavesMachines: Bool { target == .store }

    var cloudTarget: CloudTarget? {
        let chosen = out == "" ? nil : out
        return switch target {
        case .direct, .store: nil
        case .terraform: .terraform(directory: chosen ?? "out/terraform")
        case .cloudformation: .cloudFormation(directory: chosen ?? "out/cloudformation")
        }
    }

    func warn(on console: Console) {
        if out != nil, cloudTarget == nil {
            console.note("warning: --out has no effect without --target terraform or cloudformation")
        }
    }
}
