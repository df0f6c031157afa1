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
    /// The workloads of `kube-system`; `nil` if the API server could not be asked.
    var workloads: SystemWorkloads?
    /// The add-ons; `nil` if the cluster has only the built-in ones, or the API server could not be asked.
    var addons: AddonSurvey?
    /// Why the add-ons could not be checked.
    var addonFailure: String?
    /// What the cluster has been asked for, but does not provide.
    var unserved: [ValidationReport.Problem] = []
    /// What the API still shows as it was before a reboot or a restore.
    var staleStatuses: [ValidationReport.Problem] = []
    /// What keeps the cluster from working, whoever has installed it.
    var blockers = ClusterBlockers.Findings()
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
        world: any World
    ) async throws -> ClusterObservation {
        var result = ClusterObservation(taken: world.now)
        result.kopsWorkers = cluster.takeover?.workers ?? []
        result.board = try await StatusBoard.read(of: cluster.name, in: repository.store)
        for etcd in cluster.etcdClusters {
            let place = EtcdPlace(cluster.name, etcd.name, in: repository.store)
            do {
                if let backups = try await Backups(of: place, now: world.now) { result.backups.append(backups) }
            } catch RegisterError.damaged(let path, _) {
                result.storeFaults.append("\(path) is damaged; if a quorum runs, its machines write it again")
            }
        }
        let faults = try await StoreFaults.find(of: cluster.name, in: repository, beside: result.board, now: world.now)
        result.storeFaults += faults.map(line)
        var current: Generation?
        do {
            current = try await repository.generations(of: cluster.name).current()
        } catch GenerationError.notPublished {
            current = nil
        } catch {
            result.noteUnread(error)
        }
        if let manifest = current?.manifest {
            let since = try? Date(manifest.created, strategy: .iso8601)
            result.generation = (manifest.generation, since ?? result.taken)
            result.lastChange = manifest.message
        }
        do {
            let cloud = try world.cloud(named: cluster.cluster.spec.cloudProvider, for: repository)
            result.machines = try await cloud.inventory(of: cluster.name).machines
            result.shortages = await GroupShortage.all(of: cluster, among: result.machines, in: cloud)
        } catch is CancellationError {
            throw CancellationError()
        } catch {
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
                result.noteUnread(error)
            }
        }
        do {
            var api = try await world.kubeAPI(of: cluster, in: repository)
            let silent = try await (api as? LiveKubeAPI)?.withoutSilentAddress()
            if let silent { api = silent.others }
            result.nodes = try await api.items(at: "/api/v1/nodes", keeping: ObservedFields.node)
            result.silentAddress = silent.map { ($0.address, $0.reason) }
            result.blockers = try await ClusterBlockers(cluster: cluster.name, api: api, nodes: result.nodes ?? [])
                .find()
            result.pods = try await api.items(at: "/api/v1/pods", keeping: ObservedFields.pod)
            let leases = try await api.items(
                at: "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases",
                keeping: ObservedFields.lease
            )
            result.renewals = renewals(in: leases)
            for lease in leases {
                guard case .int(let seconds)? = lease.member(at: "spec.leaseDurationSeconds") else { continue }
                result.leaseDurations[lease.objectName] = seconds
            }
            let builtIn = await SystemWorkloads.builtIn(of: current)
            result.workloads = try await SystemWorkloads.read(from: api, builtIn: builtIn, nodes: result.nodes)
            result.unserved = await UnservedObjects(
                cluster: cluster,
                api: api,
                generation: current,
                nodes: result.nodes ?? [],
                pods: result.pods,
                now: result.taken
            ).warnings()
            let record = try ClusterLayout(clusterName: cluster.name).etcdRegister(cluster.etcd.name, Slot.record.path)
            let written = repository.authenticated.witness.stamps[record].map {
                Date(timeIntervalSince1970: Double($0) / 1000)
            }
            result.staleStatuses = try await StaleStatuses(
                cluster: cluster,
                observation: result,
                api: api,
                etcdChanged: written,
                clock: world.clock
            )
            .problems()
            if let current, current.manifest.objects[AddonIndex.objectName] != nil {
                do {
                    result.addons = try await AddonSurvey(of: current, in: api)
                } catch {
                    result.addonFailure = line(of: error)
                }
            }
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            result.nodes = nil
            result.apiFailure = line(of: error)
            do {
                _ = try await repository.keyringPlace(of: cluster.name).existing()
            } catch {
                result.lacksKeyring = line(of: error) == result.apiFailure
            }
        }
        return result
    }

    /// What cannot be read has not been checked; a known fault of the store says more.
    private mutating func noteUnread(_ error: any Error) {
        if storeFaults.isEmpty { storeFaults.append(Self.line(of: error)) }
    }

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
        health = BackupHealth(of: all, begun: record.begun, now: now)
        // Kubernetes writes to this one from its first second.
        let isEmpty = etcdCluster == EtcdClusterConfig.names[0] && !all.isEmpty && all.allSatisfy(\.isBlank)
        text = isEmpty ? "no backup has the cluster's objects yet" : health.summary.text(now: now)
    }
}
