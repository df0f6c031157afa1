// SPDX-License-Identifier: Apache-2.0

package import Core
package import FoundationEssentials
package import NodeAPI
package import StateStore

/// A cloud that tells a control plane which machines its cluster has.
package protocol InstanceListing: Sendable {
    /// The cluster's machines, sorted by name, except those that are being deleted.
    ///
    /// - Throws: ``PartialListing`` if a part of the cloud does not answer.
    func instances() async throws -> [CloudInstance]
    /// Whether a node is one of the cloud's machines, so that it is gone if it is not listed.
    func hasLaunched(node name: String, providerID: String?) -> Bool
}

/// A cloud whose groups replace a worker that a control plane gives up.
package protocol InstanceReplacing: InstanceListing {
    /// Returns once the cloud has accepted that.
    func replace(_ instance: CloudInstance) async throws
}

/// A cloud that vouches for its machines, and keeps the keys of the control plane.
package protocol Attestation: Sendable {
    /// A proof that this machine vouches for a text; it holds no secret, and is valid for more than ten minutes.
    func proof(of subject: String) async throws -> [String: String]
    /// Whether a proof for a text is from a worker.
    func verify(_ proof: [String: String], of subject: String, by instance: CloudInstance) async throws -> Bool
    /// The reader keys of the cluster, which only its control plane may read.
    func roleKeys() async throws -> RoleKeys
}

/// A machine as its cloud lists it.
package struct CloudInstance: Sendable {
    package let name: String
    package let group: String
    package let role: InstanceRole
    package let address: String
    package let isRunning: Bool
    package var publicAddress: String?
    package var zone = ""
    /// Whether it has left its group, which would launch nothing in its place.
    package var isDetached = false
    /// When it was created, in a cloud that gives a new machine the name of an old one.
    package var created: Date?
    /// What tells it from such an old one for certain.
    package var id: String?
    /// What else the cloud needs to verify its proofs.
    package var details: [String: String] = [:]

    package init(name: String, group: String, role: InstanceRole, address: String, isRunning: Bool) {
        (self.name, self.group, self.role) = (name, group, role)
        (self.address, self.isRunning) = (address, isRunning)
    }
}

/// The machines in those parts of a cloud that have answered; nothing follows from the absence of any other.
package struct PartialListing: Error {
    package let instances: [CloudInstance]
    package let failure: Failure

    package init(_ instances: [CloudInstance], because failure: Failure) {
        (self.instances, self.failure) = (instances, failure)
    }
}
