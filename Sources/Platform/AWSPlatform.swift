// SPDX-License-Identifier: Apache-2.0
import CloudClients

/// AWS, where a machine is named after its instance.
struct AWSPlatform: MachinePlatform {
    func identity() async throws -> MachineIdentity {
        let instance = try await InstanceIdentity.read()
        var identity = MachineIdentity(name: instance.instanceId, address: instance.privateIp)
        identity.awsRegion = instance.region
        return identity
    }
}
