// SPDX-License-Identifier: Apache-2.0
import Addons
import Clouds
import ClusterAPI
import ClusterState
import Core
import Etcd
import EtcdRecords
import FoundationEssentials
import KubeAPI
import Machines
import StateStore

/// Everything `validate` needs to know, read once.
struct ClusterObservation: Sendable {
    /// When it was read, for the age of reports.
    let taken: Date
    /// The machines in the cloud.
    var machines: [CloudInventory.Machine] = [] {
        didSet { machinesByName = Dictionary(machines.map { ($0.name, $0) }) { first, _ in first } }
    }
    private(set) var machinesByName: [String: CloudInventory.Machine] = [:]
    /// The workers that kops has launched before a takeover.
    var kopsWorkers: Set<String> = []
    /// The groups that the cloud has yet to fill.
    var shortages: [GroupShortage] = []
    /// Why the cloud could not be asked; `nil` if it could.
    var cloudFailure: String?
    /// The nodes from the API server, with their ``ObservedFields``; `nil` if it could not be asked.
    var nodes: [JSONValue]?
    var pods: [JSONValue] = []
    /// Whether ``pods`` could be read.
    var hasPods = false
    /// The disks of the nodes whose kubelets have told, which only `status` asks.
    var disks: [String: NodeDisk] = [:]
    /// The workloads of `kube-system`; `nil` if the API server could not be asked.
    var workloads: SystemWorkloads?
    /// The add-ons; `nil` if the API server could not be asked, and for `validate` also if all are built in.
    var addons: AddonSurvey?
    var addonChanges = AddonChanges()
    /// The reads that have failed.
    var unchecked: [ValidationReport.Problem] = []
    /// What the cluster has been asked for, but does not provide.
    var unserved: [ValidationReport.Problem] = []
    /// The NetworkPolicies that are not in force.
    var policies = Findings()
    /// What the API still shows as it was before a reboot or a restore.
    var staleStatuses: [ValidationReport.Problem] = []
    /// What keeps the cluster from working, whoever has installed it.
    var blockers = Findings()
    /// The kubelets that the API server does not reach, and the sandboxes that keep failing.
    var paths: [Findings] = []
    /// Whether a broken path counts against the cluster.
    private(set) var judgesPaths = true
    /// How long `status` waits for a server that may be down; `nil` for `validate`, which waits until it knows.
    private(set) var patience: Duration?
    /// The address of kubeconfigs, if it does not answer although another one does.
    var silentAddress: (address: String, reason: String)?
    /// How long the Lease of each node lasts, in seconds.
    var leaseDurations: [String: Int] = [:]
    /// When each node last renewed its Lease, by its own clock.
    var renewals: [String: Date] = [:] { didSet { newestRenewal = renewals.values.max() } }
    private(set) var newestRenewal: Date?
    /// Why the API server could not be asked.
    var apiFailure: String?
    /// Whether that is because no keyring gives the credentials.
    var lacksKeyring = false
    /// The machines' reports.
    var board = StatusBoard()
    /// Whether a report that the board lacks is known not to exist.
    var hasAllReports = true
    /// The etcd clusters that have been started.
    var etcdClusters: [EtcdClusterState] = []
    /// The backups of etcd clusters that have been started.
    var backups: [Backups] = []
    /// What the store has lost, one line each.
    var storeFaults: [String] = []
    /// The current generation and when it was published; `nil` if there is none.
    var generation: (number: Int, since: Date)?
    /// What its log says about it, such as `cluster: kubelet.maxPods`.
    var lastChange: String?
    /// The warning about an unfinished rolling update, or about the failure to read its record.
    var rollout: [ValidationReport.Problem] = []

    /// Whether a generation or a record that was not found is known not to exist.
    var isWhole: Bool { storeFaults.isEmpty && unchecked.isEmpty }

    init(taken: Date) { self.taken = taken }

    /// The state of one etcd cluster's backups.
    struct Backups: Sendable, Equatable {
        /// `main` or `events`.
        var etcdCluster: String
        var health: BackupHealth
        /// A summary in one line.
        var text: String
        var all: [StoredBackup] = []
    }

    /// Asks the store, the cloud and the API server; failures become part of the observation.
    static func take(
        of cluster: ResolvedCluster,
        repository: ClusterRepository,
        world: any World,
        judgesPaths: Bool = true,
        patience: Duration? = nil
    ) async throws -> ClusterObservation {
        var result = ClusterObservation(taken: world.now)
        result.patience = patience
        var unchecked = UncheckedParts(of: cluster.name)
        result.kopsWorkers = cluster.takeover?.workers ?? []
        let current = try await result.readStore(of: cluster, in: repository, &unchecked)
        if !judgesPaths { result.excusePaths() }
        do {
            let cloud = try world.cloud(named: cluster.cluster.spec.cloudProvider, for: repository)
            result.machines = try await cloud.inventory(of: cluster.name).machines
            result.shortages =
                try await unchecked.checking("the cloud's groups") {
                    try await GroupShortage.all(of: cluster, among: result.machines, in: cloud)
                } ?? []
        } catch let error where !(error is CancellationError) {
            result.cloudFailure = line(of: error)
        }
        let facts = MachineHealth(
            launched: result.machines,
            board: result.board,
            now: result.taken,
            cloud: cluster.facts
        )
        for etcd in cluster.etcdClusters {
            let place = EtcdPlace(cluster.name, etcd.name, in: repository.store)
            do {
                if let sight = try await EtcdClusterState(of: place, facts) { result.etcdClusters.append(sight) }
            } catch {
                try result.noteUnread("the members of etcd \(etcd.name)", error, &unchecked)
            }
        }
        do {
            var api = try await world.kubeAPI(of: cluster, in: repository)
            let live = api as? LiveKubeAPI
            let silent =
                if let patience { try await live?.withoutSilentAddress(within: patience) } else {
                    try await live?.withoutSilentAddress()
                }
            if let silent { api = silent.others }
            do { result.nodes = try await api.items(at: "/api/v1/nodes", keeping: ObservedFields.node) } catch {
                try await api.requireWorking()
                try unchecked.note("the Nodes", error)
            }
            result.silentAddress = silent.map { ($0.address, $0.reason) }
            try await result.read(api, of: cluster, at: current, in: repository, world, &unchecked)
        } catch let error where !(error is CancellationError) {
            result.apiFailure = line(of: error)
            do {
                _ = try await repository.keyringPlace(of: cluster.name).existing()
            } catch {
                result.lacksKeyring = line(of: error) == result.apiFailure
            }
        }
        result.unchecked = unchecked.problems
        result.rollout = try await UncheckedParts.warnings("the rolling update", of: cluster.name) {
            guard let record = try await repository.rollout(of: cluster.name)?.record else { return [] }
            let message = "is not finished; \(record.state); see kopslite rolling-update cluster \(cluster.name)"
            return [.init(kind: "RollingUpdate", name: cluster.name, message: message)]
        }
        return result
    }

    /// Turns the paths that machines have found broken into warnings.
    private mutating func excusePaths() {
        judgesPaths = false
        board.reports = board.reports.map { report in
            let paths = report.faults.filter { $0.code == AgentFailure.pathCode }
            guard !paths.isEmpty, var health = report.health else { return report }
            health.reasons.removeAll { paths.contains($0) }
            health.warnings += paths
            if health.reasons.isEmpty { health.verdict = .passed }
            var report = report
            report.health = health
            return report
        }
    }

    /// Returns the current generation; `nil` if there is none, or it cannot be read.
    private mutating func readStore(
        of cluster: ResolvedCluster,
        in repository: ClusterRepository,
        _ unchecked: inout UncheckedParts
    ) async throws -> Generation? {
        let found = try await unchecked.checking("the machines' reports") {
            try await StatusBoard.read(of: cluster.name, in: repository.store, isPartial: true)
        }
        (board, hasAllReports) = (found ?? board, found?.outages.isEmpty == true)
        for (key, error) in board.outages.sorted(by: { $0.key < $1.key }) { try unchecked.note(key, error) }
        for etcd in cluster.etcdClusters {
            let place = EtcdPlace(cluster.name, etcd.name, in: repository.store)
            do {
                if let found = try await Backups(of: place, now: taken) { backups.append(found) }
            } catch RegisterError.damaged(let path, _) {
                storeFaults.append("\(path) is damaged; if a quorum runs, its machines write it again")
            } catch {
                try unchecked.note("the backups of etcd \(etcd.name)", error)
            }
        }
        let faults = try await StoreFaults.find(of: cluster.name, in: repository, beside: board, now: taken, &unchecked)
        storeFaults += faults.map(Self.line)
        do {
            let current = try await repository.generations(of: cluster.name).current()
            generation = (current.number, (try? Date(current.manifest.created, strategy: .iso8601)) ?? taken)
            lastChange = current.manifest.message
            return current
        } catch GenerationError.notPublished {
        } catch {
            try noteUnread("the current generation", error, &unchecked)
        }
        return nil
    }

    /// Reads all but the Nodes; a check that would take an unread list for an empty one is left out.
    private mutating func read(
        _ api: any KubernetesAPI,
        of cluster: ResolvedCluster,
        at current: Generation?,
        in repository: ClusterRepository,
        _ world: any World,
        _ unchecked: inout UncheckedParts
    ) async throws {
        blockers = try await ClusterBlockers(cluster: cluster.name, api: api, nodes: nodes ?? []).find()
        let found = try await unchecked.checking("the pods") {
            try await api.items(at: "/api/v1/pods", keeping: ObservedFields.pod)
        }
        (pods, hasPods) = (found ?? [], found != nil)
        let leases = try await unchecked.checking("the Leases of Nodes") {
            try await api.items(at: Self.leases, keeping: ObservedFields.lease)
        }
        renewals = Self.renewals(in: leases ?? [])
        for lease in leases ?? [] {
            guard case .int(let seconds)? = lease.member(at: "spec.leaseDurationSeconds") else { continue }
            leaseDurations[lease.objectName] = seconds
        }
        let reach = KubeletReach(cluster: cluster, observation: self, api: api, clock: world.clock)
        async let kubelets = reach.observation.judgesPaths ? reach.findings() : Findings()
        async let measured = reach.observation.patience == nil ? [:] : NodeDisk.all(in: reach.observation, through: api)
        var builtIn: Set<SystemWorkloads.Name> = []
        do { builtIn = try await SystemWorkloads.builtIn(of: current) } catch {
            try noteUnread("the built-in add-ons", error, &unchecked)
        }
        do {
            workloads = try await SystemWorkloads.read(from: api, builtIn: builtIn, nodes: nodes ?? []) {
                try unchecked.note("the \($0)s of kube-system", $1)
            }
        } catch {
            try unchecked.note("the pods of kube-system", error)
        }
        unserved = try await UnservedObjects(
            cluster: cluster,
            api: api,
            generation: current,
            nodes: nodes,
            pods: found,
            now: taken
        ).warnings()
        let record = try ClusterLayout(clusterName: cluster.name).etcdRegister(cluster.etcd.name, Slot.record.path)
        let written = repository.authenticated.witness.stamps[record].map {
            Date(timeIntervalSince1970: Double($0) / 1000)
        }
        let stale = StaleStatuses(
            cluster: cluster,
            observation: self,
            api: api,
            etcdChanged: written,
            clock: world.clock
        )
        if nodes != nil {
            staleStatuses = try await unchecked.checking("the endpoints of Services", stale.problems) ?? []
        }
        if judgesPaths {
            let sandboxes = FailingSandboxes(observation: self, api: api)
            if let found = try await unchecked.checking("the sandboxes of pods", sandboxes.findings) { paths = [found] }
        }
        paths.append(try await kubelets)
        disks = await measured
        guard let current else { return }
        policies = try await PolicyAudit(
            cluster: cluster,
            observation: self,
            api: api,
            generation: current,
            pods: found,
            clock: world.clock
        ).findings()
        do { addonChanges = try await AddonChanges(of: current, in: api, cluster: cluster) } catch {
            try unchecked.note("the changes of add-ons", error)
        }
        if current.manifest.objects[AddonIndex.objectName] != nil {
            addons = try await unchecked.checking("the add-ons") { try await AddonSurvey(of: current, in: api) }
        } else if patience != nil {
            // The verdict on the built-in ones comes from their workloads.
            addons = await forHint { try await AddonSurvey(of: current, in: api) }
        }
    }

    /// What is damaged has not been checked either, but a known fault of the store says more.
    private mutating func noteUnread(_ subject: String, _ error: any Error, _ unchecked: inout UncheckedParts) throws {
        if error.isOutage { return try unchecked.note(subject, error) }
        if storeFaults.isEmpty { storeFaults.append(Self.line(of: error)) }
    }

    static let leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"

    private static func renewals(in leases: [JSONValue]) -> [String: Date] {
        leases.reduce(into: [:]) { renewals, lease in
            // A MicroTime, of which whole seconds are enough.
            guard let name = lease["metadata"]?["name"]?.string, let time = lease["spec"]?["renewTime"]?.string else {
                return
            }
            renewals[name] = try? Date(time.prefix(19) + "Z", strategy: .iso8601)
        }
    }

    private static func line(of error: any Error) -> String {
        CommandFailure.reason(of: error)
    }
}

extension ClusterObservation.Backups {
    /// Reads the list of backups; `nil` if the etcd cluster has not been started.
    init?(of place: EtcdPlace, now: Date) async throws {
        guard let record = try await place.registers.read(.record)?.value else { return nil }
        etcdCluster = place.etcdCluster
        all = try await place.backups.list()
        health = BackupHealth(of: BackupOrder(all, in: record), begun: record.begun, now: now)
        // Kubernetes writes to this one from its first second.
        let isEmpty = etcdCluster == EtcdClusterConfig.names[0] && !all.isEmpty && all.allSatisfy(\.isBlank)
        text = isEmpty ? "no backup has the cluster's objects yet" : health.summary.text(now: now)
    }
}
