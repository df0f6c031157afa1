// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Core

/// The kinds of objects whose only name is a tag, so that EC2 would create a second one without objection.
enum Duplicable {
    static let kinds: Set<String> = [
        DHCPOptions.kind, EBSVolume.kind, EgressOnlyGateway.kind, ElasticIP.kind, InternetGateway.kind,
        NATGateway.kind, RouteTable.kind, VPC.kind,
    ]
}

extension AWSAccount {
    /// From now on, an object that the snapshot lacks is looked for again before it is created.
    func doubtAbsences() { doubtsAbsences = true }

    /// Whether an earlier run may have created an object; true at most once, and never for a replacement.
    func takeDoubt(about object: ResourceReference) -> Bool {
        doubtsAbsences && doubted.insert(object).inserted && !deleted.contains(object)
    }
}

extension AWSObject {
    /// Throws if a late listing shows that an earlier run has created this; the next attempt then starts from that.
    func confirmAbsence(in account: AWSAccount) async throws {
        guard Duplicable.kinds.contains(Self.kind), await account.takeDoubt(about: reference) else { return }
        let backoff = Backoff(first: .seconds(1), longest: .seconds(4))
        for attempt in 1...3 {
            try await account.client.clock.sleep(for: backoff.wait(after: attempt))
            guard try await current(in: account) != nil else { continue }
            throw Failure(.transient, code: "aws-unavailable", "\(reference) has only just appeared", hint: "try again")
        }
    }
}
