// SPDX-License-Identifier: Apache-2.0

// What machines read was a part of this module, whose users still get it.
@_exported public import NodeAPI

extension Cluster {
    /// Whether the cluster is on AWS.
    @available(*, deprecated, message: "ask for one of ResolvedCluster.facts")
    public var isAWS: Bool { spec.cloudProvider == "aws" }

    /// Whether the cluster is on bare metal.
    @available(*, deprecated, message: "ask for one of ResolvedCluster.facts")
    public var isMetal: Bool { spec.cloudProvider == "metal" }
}

extension ResolvedCluster {
    /// Whether operators enroll the machines.
    @available(*, deprecated, message: "use facts.launch")
    public var isMetal: Bool { facts.launching == .byEnrollment }
}
