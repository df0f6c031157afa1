// SPDX-License-Identifier: Apache-2.0
import Clouds
package import ClusterAPI
package import ClusterState
import Core
import EtcdRecords
import KubeAPI

/// Finds what is left of moving a claim to a machine, and whatever would stop that, without changing anything.
package struct MovePlanner {
    /// kubelet evicts pods by default once less of the disk with its images is free.
    private static let reservedPercent: Int64 = 15

    private let claim: ClaimName
    private let target: String
    private let cluster: ResolvedCluster
    private let repository: ClusterRepository
    private let world: any World

    package init(
        of claim: ClaimName,
        to target: String,
        in cluster: ResolvedCluster,
        _ repository: ClusterRepository,
        _ world: any World
    ) {
        self.claim = claim
        self.target = target
        self.cluster = cluster
        self.repository = repository
        self.world = world
    }

    /// `nil` if the claim is there already.
    package func plan() async throws -> ClaimMove? {
        let api = try await world.kubeAPI(of: cluster, in: repository)
        let nodes = try await api.items(at: "/api/v1/nodes")
        if let (record, original) = try await MoveRecord.read(of: claim, in: api) {
            return try await resumed(move(record, of: original, among: nodes), among: nodes, api)
        }
        let volume = try await movableVolume(api)
        let source = try holder(of: volume, among: nodes)
        guard source != target else {
            // The volume may be closed although its record has been deleted.
            guard volume.attempt != nil else { return nil }
            var move = try move(record(of: volume, from: source, pin: volume.pin), of: volume, among: nodes)
            move.work = .giveUp
            return move
        }
        let node = try workingTarget(among: nodes)
        guard let pin = volume.pin(of: node), nodes.count(where: { volume.pin(of: $0) == pin }) == 1 else {
            throw CommandFailure(
                "the volume of \(claim) finds its machine by the label \(volume.label), and \(target) has no value of"
                    + " its own for that",
                remedy: "give it one with kubectl label node \(target) \(volume.label)=\(target) --overwrite"
            )
        }
        let move = try move(record(of: volume, from: source, pin: pin), of: volume, among: nodes)
        return try await surveyed(move, to: node, isNew: true, api)
    }

    private func resumed(
        _ move: ClaimMove,
        among nodes: [JSONValue],
        _ api: any KubernetesAPI
    ) async throws -> ClaimMove {
        var move = move
        let (record, volumes) = (move.record, try await move.volumes())
        let volume = try await volumes.current()
        let isClaimed = try await volumes.claimant()?.object != nil
        if let volume, volumes.hasArrived(volume) {
            guard target == record.to else {
                throw CommandFailure(
                    "\(claim) has arrived on \(record.to), where pods may have written to it since",
                    remedy: "before it moves again, finish that move: \(claim.moveCommand(to: record.to))"
                )
            }
            move.work = .finish
        } else if volume.map(volumes.isAtSource) == false || !isClaimed && volume?.isClosed != true {
            move.work = .forget
        } else if target == record.from {
            move.work = .giveUp
        } else if target == record.to {
            do {
                return try await surveyed(move, to: workingTarget(among: nodes), isNew: false, api)
            } catch let failure as CommandFailure {
                let giveUp = "to give up the unfinished move instead: \(claim.moveCommand(to: record.from))"
                throw CommandFailure(reasons: failure.reasons, details: failure.details + [giveUp])
            }
        } else {
            throw record.inTheWay(of: claim)
        }
        return move
    }

    // MARK: The cluster

    private func movableVolume(_ api: any KubernetesAPI) async throws -> PinnedVolume {
        let found = try await api.get(claim.path)
        guard found != .null else {
            throw CommandFailure("there is no claim \(claim)", remedy: "see kubectl get pvc --all-namespaces")
        }
        guard let name = found.member(at: "spec.volumeName")?.string, !name.isEmpty else {
            throw CommandFailure(
                "\(claim) has no volume yet, and so no data to move",
                remedy: "it gets one where its first pod runs"
            )
        }
        let owners = found.member(at: "metadata.ownerReferences")?.array ?? []
        if let pod = owners.first(where: { $0["kind"]?.string == "Pod" })?["name"]?.string {
            throw CommandFailure(
                "\(claim) belongs to the pod \(pod), and is deleted with it",
                remedy: "keep data that has to last in a claim of its own"
            )
        }
        let object = try await api.get("\(PinnedVolume.collection)/\(name)")
        let look = "see kubectl describe pvc \(claim.name) --namespace \(claim.namespace)"
        guard object != .null else { throw CommandFailure("the volume \(name) of \(claim) is gone", remedy: look) }
        guard let volume = PinnedVolume(object) else { throw notLocal(name) }
        guard volume.isClosed || object.member(at: "spec.claimRef.uid") == found.member(at: "metadata.uid") else {
            throw CommandFailure("\(claim) is not bound to its volume \(name)", remedy: look)
        }
        guard !volume.isBeingDeleted, found.member(at: "metadata.deletionTimestamp")?.string == nil else {
            throw CommandFailure("\(claim) or its volume \(name) is being deleted", remedy: look)
        }
        let finalizers = (object.member(at: "metadata.finalizers")?.array ?? []).compactMap(\.string)
        if let other = finalizers.first(where: { $0 != "kubernetes.io/pv-protection" }) {
            throw CommandFailure(
                "the volume \(name) has to be made anew, which its finalizer \(other) would hold up",
                remedy: "remove that with kubectl edit pv \(name), if the program that has set it can do without"
            )
        }
        return volume
    }

    private func notLocal(_ volume: String) -> CommandFailure {
        CommandFailure(
            "\(claim) is not local: its volume \(volume) is no directory (local or hostPath) with a node affinity for one"
                + " machine",
            remedy: "storage on the network follows its pods without a move; see kubectl describe pv \(volume)"
        )
    }

    private func holder(of volume: PinnedVolume, among nodes: [JSONValue]) throws -> String {
        let holders = nodes.filter { volume.pin(of: $0) == volume.pin }
        guard holders.count < 2 else { throw notLocal(volume.name) }
        guard let holder = holders.first else {
            throw CommandFailure(
                "the data of \(claim) is in \(volume.directory) on \(volume.pin), which is no longer a node",
                remedy: "bring that machine back under its name, and then move the claim"
            )
        }
        return holder.objectName
    }

    private func workingTarget(among nodes: [JSONValue]) throws -> JSONValue {
        guard let node = nodes.first(where: { $0.objectName == target }) else {
            throw CommandFailure(
                "there is no machine \(target) among the nodes of \(cluster.name)",
                remedy: "choose one of \(nodes.map(\.objectName).sorted().joined(separator: ", "))"
            )
        }
        guard node.isWorking else {
            throw CommandFailure("\(target) is not ready", remedy: "see kopslite validate cluster \(cluster.name)")
        }
        guard node.trueCondition("DiskPressure") == nil else {
            throw CommandFailure("\(target) has no room: its kubelet reports DiskPressure", remedy: "free some there")
        }
        return node
    }

    // MARK: The machines

    private func surveyed(
        _ move: ClaimMove,
        to node: JSONValue,
        isNew: Bool,
        _ api: any KubernetesAPI
    ) async throws -> ClaimMove {
        var move = move
        try await ClaimUsers(claim: claim, api: api, clock: world.clock).requireNone()
        let data = try await move.source.run("source", to: "read the claim")
        let room = try await move.target.run("target", to: "look for room")
        if isNew { move.record.identity = try data.text("identity") }
        guard !isNew || !room.isOccupied else {
            throw CommandFailure(
                "\(target) has \(move.original.directory) already, and a move overwrites nothing",
                remedy: "rename or remove it there"
            )
        }
        let size = data.number("bytes") ?? 0
        if !room.isOccupied { try require(room, for: size, files: data.number("files") ?? 0) }
        try await move.volumes().rehearse()
        move.work = room.isOccupied ? .compare : .copy(bytes: size)
        let taints = (node.member(at: "spec.taints")?.array ?? []).filter { $0["effect"]?.string != "PreferNoSchedule" }
        if node.isCordoned {
            move.warnings.append("\(target) is cordoned, so no pod starts there until kubectl uncordon \(target)")
        } else if let key = taints.first?["key"]?.string {
            move.warnings.append("only pods that tolerate the taint \(key) can use the claim on \(target)")
        }
        return move
    }

    private func require(_ room: ClaimMachine.Answer, for size: Int64, files: Int64) throws {
        _ = try room.text("bytes")
        let free = room.number("bytes") ?? 0
        // A kubelet that works with less has other thresholds.
        let threshold = (room.number("kubelet") ?? 0) / 100 * Self.reservedPercent
        let reserve = free >= threshold ? threshold : 0
        let remedy = "free some there, or choose another machine"
        guard size <= free - reserve else {
            let kept = reserve > 0 ? ", of which \(BackupTable.size(reserve)) must stay, or kubelet evicts pods" : ""
            throw CommandFailure(
                "\(target) has no room: \(claim) takes \(BackupTable.size(size)), and \(BackupTable.size(free)) are"
                    + " free\(kept)",
                remedy: remedy
            )
        }
        if let inodes = room.number("files"), inodes < files {
            throw CommandFailure(
                "\(target) has no room: \(claim) has \(files) files, and \(inodes) inodes are free",
                remedy: remedy
            )
        }
    }

    private func record(of volume: PinnedVolume, from source: String, pin: String) -> MoveRecord {
        var object = volume.object
        object["metadata"]?["managedFields"] = .none
        return MoveRecord(claim: "\(claim)", from: source, to: target, pin: pin, volume: object)
    }

    private func move(_ record: MoveRecord, of volume: PinnedVolume, among nodes: [JSONValue]) throws -> ClaimMove {
        let cloud = try world.cloud(named: cluster.rules.name, for: repository)
        func machine(_ name: String) -> ClaimMachine {
            let listed = nodes.first { $0.objectName == name }?.member(at: "status.addresses")?.array ?? []
            let addresses = ["ExternalIP", "InternalIP"].flatMap { type in
                listed.filter { $0["type"]?.string == type }.compactMap { $0["address"]?.string }
            }
            return ClaimMachine(
                name: name,
                address: addresses.first { SSHLogin(address: $0).isValid },
                directory: volume.directory,
                claim: claim,
                cloud: cloud,
                shell: world.shell
            )
        }
        return ClaimMove(
            claim: claim,
            record: record,
            original: volume,
            source: machine(record.from),
            target: machine(record.to),
            clock: world.clock,
            api: { [world, cluster, repository] in try await world.kubeAPI(of: cluster, in: repository) }
        )
    }
}
