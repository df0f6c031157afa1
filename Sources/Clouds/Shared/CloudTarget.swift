// SPDX-License-Identifier: Apache-2.0

package import ClusterAPI

/// Who creates a cluster's resources.
package enum CloudTarget: Sendable {
    /// This program.
    case direct
    /// Terraform, from files in a directory.
    case terraform(directory: String)
    /// CloudFormation, from a template in a directory.
    case cloudFormation(directory: String)

    /// As in `--target`.
    package var name: String {
        switch self {
        case .direct: "direct"
        case .terraform: "terraform"
        case .cloudFormation: "cloudformation"
        }
    }

    /// The options of `update` that choose it, each after a space.
    package var options: String {
        switch self {
        case .direct: ""
        case .terraform(let directory), .cloudFormation(let directory):
            " --target \(name)" + (directory == "out/\(name)" ? "" : " --out \(directory.shellQuoted)")
        }
    }

    /// What a cloud needs for it; `nil` if every cloud has it.
    package var feature: FieldSupport.Feature? {
        switch self {
        case .direct: nil
        case .terraform: .terraform
        case .cloudFormation: .cloudFormation
        }
    }
}
