// SPDX-License-Identifier: Apache-2.0

/// An object that the listing of the cluster's VPCs shows, so that a snapshot needs no call for it.
protocol VPCPart: AWSObject {
    static func all(of networks: [VPC], in account: AWSAccount) async -> [Self]
}

extension VPCPart {
    static func all(in account: AWSAccount) async throws -> [Self] {
        try await all(of: VPC.all(in: account), in: account)
    }
}
