// SPDX-License-Identifier: Apache-2.0

/// A machine's surroundings, which tell it who it is; there is one for each cloud.
protocol MachinePlatform: Sendable {
    func identity() async throws -> MachineIdentity
}

/// What sets a machine apart from the others in its group.
public struct MachineIdentity: Codable, Sendable, Equatable {
    /// The machine's name, which is also its host name and its node name.
    public var name: String
    /// The address at which other machines reach it.
    public var address: String
    /// Its region, if it runs on AWS.
    public var awsRegion: String?

    /// Creates an identity from its parts.
    public init(name: String, address: String) {
        self.name = name
        self.address = address
    }
}
