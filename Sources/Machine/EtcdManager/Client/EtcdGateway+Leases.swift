// SPDX-License-Identifier: Apache-2.0

extension EtcdGateway {
    /// Grants a lease for a number of seconds, at least two.
    ///
    /// - Throws: ``EtcdError``; `.rejected` if the ID is taken.
    public func grantLease(id: Int64, seconds: Int64, at endpoint: String) async throws {
        let request = ["ID": GatewayNumber(id), "TTL": GatewayNumber(seconds)]
        let _: EmptyResponse = try await call("/v3/lease/grant", request, at: endpoint)
    }

    /// Revokes a lease, which deletes its keys; does nothing if there is no such lease.
    ///
    /// - Throws: ``EtcdError``.
    public func revokeLease(_ id: Int64, at endpoint: String) async throws {
        do {
            let _: EmptyResponse = try await call("/v3/lease/revoke", ["ID": GatewayNumber(id)], at: endpoint)
        } catch EtcdError.rejected(_, let reason) where reason.hasSuffix("requested lease not found") {}
    }

    /// The IDs of all leases.
    ///
    /// - Throws: ``EtcdError``.
    public func leases(at endpoint: String) async throws -> [Int64] {
        let answer: LeasesAnswer = try await call("/v3/lease/leases", EmptyResponse(), at: endpoint)
        return answer.leases?.map(\.id) ?? []
    }
}

private struct LeasesAnswer: Decodable {
    struct Lease: Decodable {
        var id: Int64

        enum CodingKeys: String, CodingKey { case id = "ID" }

        init(from decoder: any Decoder) throws { id = try decoder.container(keyedBy: CodingKeys.self).number(.id) }
    }

    var header: GatewayHeader
    var leases: [Lease]?
}
