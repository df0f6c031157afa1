// SPDX-License-Identifier: Apache-2.0
import Core

extension Nodeup {
    /// A command's help shows the first three lines that begin with its name.
    static let examples = HelpExamples(
        """
        status
        plan
        apply
        plan --tasks web.json
        apply --tasks web.json --prune
        bake --kubernetes-version 1.34.3
        credential-provider
        discovery
        drift
        follow
        join join.json
        monitor
        network
        pause
        preflight --control-plane
        pull registry.example.com/tool:1.0
        renew
        reset --yes
        """
    )
}
