// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
package import ClusterState
import StateStore
import Update

/// The machine on which `init` runs, with the steps that a new cluster and a recovered one share.
package struct SiteHost {
    let machine: LocalHost
    let options: SiteOptions
    let world: any World
    /// Opens the machine's store anew, with a keyring other than the usual one if that is given.
    let repository: (_ keyring: String?) throws -> ClusterRepository
    /// Results, and warnings.
    let line, note: @Sendable (String) -> Void

    /// Throws unless this is root on a machine with the agents.
    package init(
        in world: any World,
        options: SiteOptions,
        repository: @escaping (_ keyring: String?) throws -> ClusterRepository,
        line: @escaping @Sendable (String) -> Void,
        note: @escaping @Sendable (String) -> Void
    ) async throws {
        machine = try await LocalHost(in: world)
        (self.world, self.options, self.repository) = (world, options, repository)
        (self.line, self.note) = (line, note)
    }

    /// Makes the store's directory if it has one, for root alone.
    func createStore(of repository: ClusterRepository) throws {
        guard let store = repository.authenticated.base as? FileStore else { return }
        try store.createDirectory()
        try LocalStore.closeToOtherUsers()
    }

    /// Updates the cluster, and prints only warnings.
    func publish(_ request: UpdateRequest) async throws {
        let lease = try ClusterLease(of: request.cluster.name, in: request.repository, world, note: note)
        try await lease.replanning {
            let plan = try await UpdatePlanner(request, in: world).plan()
            for warning in try await UpdateWarnings(about: plan).all() { note("warning: \(warning)") }
            let applier = UpdateApplier(of: plan) { [note] in if $0.hasPrefix("warning: ") { note($0) } }
            if plan.isEmpty { try await applier.confirm() } else { try await applier.apply(under: lease) }
        }
    }

    func enrollment(
        of node: String,
        at address: String,
        into name: String,
        in repository: ClusterRepository
    ) async throws -> Enrollment {
        let cluster = try await repository.resolved(name)
        let group = cluster.groups.first { $0.spec.role.role == .controlPlane }?.metadata.name ?? ""
        var enrollment = try Enrollment(
            of: SSHLogin(address: address),
            into: group,
            of: cluster,
            in: repository,
            world
        )
        enrollment.machine = node
        enrollment.etcdVolumes = options.etcdVolumes
        return enrollment
    }
}
