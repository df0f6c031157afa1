// SPDX-License-Identifier: Apache-2.0
import ClusterAPI

extension Architecture {
    /// That of an instance type: Graviton has a `g` after the generation, apart from its first family and Grace's.
    ///
    /// - Source: "Amazon EC2 instance type naming conventions". A plan also compares the result with what EC2 says.
    init(ofInstanceType name: String) {
        let options = name.drop(while: \.isLetter).drop(while: \.isNumber)
        self = options.hasPrefix("g") || options.contains("-gb") || name.hasPrefix("a1.") ? .arm64 : .amd64
    }

    /// The name in EC2's API.
    var ec2Name: String { self == .amd64 ? kernelName : rawValue }
}

extension InstanceGroup {
    var awsArchitecture: Architecture { AWSProvider().declaredArchitecture(of: self) }

    /// The key of its image among a cluster's; one pattern can match images of both architectures.
    var imageKey: String { awsArchitecture.qualified(spec.image ?? "") }
}
