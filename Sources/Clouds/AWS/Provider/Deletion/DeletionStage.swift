// SPDX-License-Identifier: Apache-2.0
import CloudObjects

/// When an object goes as its cluster is deleted; within a stage, references decide.
enum DeletionStage: CaseIterable {
    /// They hold on to most other things.
    case machines
    /// The load balancers of Services, which controllers would create again as long as machines run.
    case services
    case rest
    /// What is free without a further call once the VPC has gone.
    case afterNetwork

    /// Returns `nil` for what goes with its security group, its route table or its VPC.
    init?(of object: AWSSnapshot.Target.Object) {
        if (object as? Ingress)?.admitsGroups == false { return nil }
        if object is IPv6Block || object is CIDRBlock || object is DHCPAssociation || object is AdditionalRoute {
            return nil
        }
        if object is AutoscalingGroup || object is DetachedInstance {
            self = .machines
        } else if (object as? ControllerResource)?.isBalancer == true {
            self = .services
        } else {
            self = object is DHCPOptions ? .afterNetwork : .rest
        }
    }
}
