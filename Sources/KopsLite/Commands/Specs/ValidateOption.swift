// SPDX-License-Identifier: Apache-2.0
import ArgumentParser

/// What becomes of the fields in a file that kops' API does not have, as with kubectl.
struct ValidateOption: ParsableArguments {
    enum Mode: String, ExpressibleByArgument, CaseIterable {
        case strict, warn, ignore

        init?(argument: String) { self.init(rawValue: ["true": "strict", "false": "ignore"][argument] ?? argument) }
    }

    @Option(
        name: .customLong("validate"),
        help: "For unknown fields: refuse the file, leave them out with a warning, or leave them out in silence."
    )
    var mode = Mode.strict
}
