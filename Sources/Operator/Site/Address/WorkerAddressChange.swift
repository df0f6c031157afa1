// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import StateStore

/// What enrolling does to a worker that has joined already: it keeps its name, its keys and its claims.
struct WorkerAddressChange {
    private let change: AddressChange

    private var name: String { change.host.name }
    private var cluster: ResolvedCluster { change.cluster }

    /// Throws unless the machine is a worker that may have the enrollment's address.
    init(of listed: EnrolledHost, by enrollment: Enrollment) throws {
        let (cluster, given) = (enrollment.cluster, enrollment.login)
        guard listed.role != .controlPlane else { throw Enrollment.controlPlane(listed, of: cluster) }
        guard listed.group == enrollment.group.metadata.name, enrollment.machine ?? listed.name == listed.name else {
            throw CommandFailure(
                "\(given.address) is the machine \(listed.name) of the instance group \(listed.group), which keeps its name and its group",
                remedy: "leave out --machine and --instance-group, or "
                    + cluster.advice.replacing(listed.name, of: enrollment.group.metadata.name)
            )
        }
        let former = listed.login.address
        guard former == given.address || !enrollment.repository.store.url.hasPrefix("https://\(former):") else {
            throw CommandFailure(
                "\(listed.name) serves the state store at \(former), where all machines expect it",
                remedy: "let it keep that address, or first move the store to another host"
            )
        }
        let login = SSHLogin(
            address: given.address,
            user: given.user ?? listed.login.user,
            port: given.port ?? listed.login.port
        )
        change = try AddressChange(of: listed, to: login, in: cluster, enrollment.repository, enrollment.world)
    }

    /// Tells the machine that was found at the new address, over ssh.
    func run(on found: JoinedMachine, progress: (String) -> Void) async throws {
        let store = change.repository.store.url
        guard found.store == store || store == LocalStore.url else {
            throw CommandFailure(
                "\(name) follows the state store \(found.store), and not \(store)",
                remedy:
                    "if the store has moved, repeat that move; otherwise run nodeup reset on it, and enroll it again"
            )
        }
        try await refuseOriginal(of: found)
        try await change.record()
        let script = try await change.script(for: change.host)
        try await RootShell(change.host.login, in: change.world).run(["sh", "-s"], input: Array(script.text.utf8))
        progress("told \(name) of its address \(change.address)")
        if let first = try await firstMachineWithoutAddress() {
            return progress(
                "\(first.name) no longer has \(first.login.address), so now \(cluster.advice(forNewAddressOf: first))"
            )
        }
        try await change.awaitNode(progress: progress)
        progress("\(name) is ready at \(change.address), with its name and its claims.")
    }

    /// Lists the new address, and returns the line that tells a machine that ssh does not reach.
    func line() async throws -> String {
        try await change.record()
        return try await change.script(for: change.host).line
    }

    /// A machine that was started from a copy of the disk must not take the place of one that runs.
    private func refuseOriginal(of found: JoinedMachine) async throws {
        let former = change.listed.login
        guard former.address != change.address else { return }
        let other: JoinedMachine?
        // Usually nobody has the former address any more, or a stranger has.
        do { other = try await JoinedMachine(behind: RootShell(former, in: change.world)) } catch let error
            where !(error is CancellationError)
        { return }
        guard let other, (other.cluster, other.name) == (found.cluster, found.name), other.bootID != found.bootID
        else { return }
        throw CommandFailure(
            "\(name) still runs at \(former.address), so the machine at \(change.address) is a copy of it",
            remedy: "switch one of them off, or run nodeup reset on the copy and enroll it under another name"
        )
    }

    /// The API cannot answer before that machine has followed its own new address.
    private func firstMachineWithoutAddress() async throws -> EnrolledHost? {
        guard change.repository.store.url == LocalStore.url,
            let own = try await JoinedMachine(behind: RootShell(in: change.world)),
            let first = cluster.hosts.first(where: { $0.name == own.name && $0.role == .controlPlane })
        else { return nil }
        return try await LocalHost(in: change.world).has(own.address) ? nil : first
    }
}
