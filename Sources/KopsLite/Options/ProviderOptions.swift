// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState

/// The options of `create cluster` that only one cloud has, each of which is short for a `--set`.
enum ProviderOptions {
    /// A paragraph for each cloud that has some.
    static var help: String {
        ProviderList.supported.others.filter { !$0.options.isEmpty }.map { cloud in
            "On \(cloud.title), these set fields of the spec:\n"
                + cloud.options.map { "  --\($0.name): \($0.field)" }.joined(separator: "\n")
        }.joined(separator: "\n\n")
    }

    /// The arguments of any command, with those options and the variables that have their defaults written as `--set`.
    static func expanding(_ arguments: [String], environment: [String: String]) -> [String] {
        guard let start = arguments.firstRange(of: ["create", "cluster"])?.upperBound else { return arguments }
        let cloud = ProviderList.supported.others.first {
            arguments.contains(["--cloud", $0.name]) || arguments.contains("--cloud=\($0.name)")
        }
        var result = Array(arguments[..<start])
        for option in cloud?.options ?? [] {
            if let value = option.variable.flatMap({ environment[$0] }), !value.isEmpty {
                result.append("--set=\(option.field)=\(value)")
            }
        }
        var rest = arguments[start...]
        while let argument = rest.popFirst() {
            let parts = argument.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            guard
                let option = ProviderList.supported.others.flatMap(\.options).first(where: {
                    "--\($0.name)" == parts[0]
                })
            else {
                result.append(argument)
                continue
            }
            var value = parts.dropFirst().first ?? (option.isFlag ? "true" : nil)
            if value == nil, rest.first?.hasPrefix("--") == false { value = rest.popFirst() }
            result.append(value.map { "--set=\(option.field)=\($0)" } ?? argument)
        }
        return result
    }
}
