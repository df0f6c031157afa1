// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI

/// A machine of an instance group, as EC2 describes it.
package struct EC2Instance: Sendable, Equatable {
    package let id: String
    package let account: String
    package let group: String
    package let role: InstanceRole
    package let zone: String
    package let address: String
    package let publicAddress: String?
    package let isRunning: Bool
    /// In ISO 8601.
    package let launched: String

    /// Returns `nil` for an instance of no group.
    init?(_ answer: AWSAnswer, account: String) {
        guard let group = answer.tags[AWSNames.groupTag] else { return nil }
        id = answer["instanceId"]
        self.account = account
        self.group = group
        role = answer.tags[AWSNames.controlPlaneTag] == nil ? .node : .controlPlane
        zone = answer["placement", "availabilityZone"]
        address = answer["privateIpAddress"]
        publicAddress = answer["ipAddress"].isEmpty ? nil : answer["ipAddress"]
        isRunning = ["pending", "running"].contains(answer["instanceState", "name"])
        launched = answer["launchTime"]
    }
}
