// SPDX-License-Identifier: Apache-2.0
import Catalogue
import CloudObjects
import Clouds
import ClusterAPI
import ClusterState
import Core
import KubeAPI
import StateStore
import Update

/// Looks for all that stands in the way of a takeover, and changes nothing.
struct TakeoverPlanner {
    private let options: TakeoverOptions
    private let kops: KopsCluster
    private let repository: ClusterRepository
    private let world: any World
    private var specs: KopsSpecs
    private var obstacles: [String]
    /// `nil` unless it has answered.
    private var api: (any KubernetesAPI)?

    init(_ kops: KopsCluster, options: TakeoverOptions, in repository: ClusterRepository, _ world: any World) {
        (self.kops, self.options, self.repository, self.world) = (kops, options, repository, world)
        specs = KopsSpecs(kops)
        obstacles = kops.obstacles
    }

    /// - Throws: ``CommandFailure`` with every obstacle.
    mutating func plan() async throws -> TakeoverPlan {
        var plan = TakeoverPlan(
            cluster: kops.name,
            source: kops.folder.store.url,
            target: repository.store.url,
            document: specs.cluster
        )
        plan.fingerprint = kops.fingerprint
        plan.imports =
            kops.keysets.keys.sorted().map { "keyset/\($0)" } + kops.secrets.keys.sorted().map { "secret/\($0)" }
        await noting { try await $0.checkStores(&plan) }
        await noting { try $0.specs.apply($0.options.edits) }
        obstacles += kops.limits(asImported: specs.cluster)
        await noting { try await $0.checkCluster(&plan) }
        guard obstacles.isEmpty else {
            var seen: Set<String> = []
            throw CommandFailure(
                reasons: obstacles.filter { seen.insert($0).inserted },
                details: [
                    "\(kops.name) cannot be taken over yet, and nothing was changed; mend the above, and run this command again"
                ]
            )
        }
        plan.document = specs.cluster
        plan.otherSpecs = Array(specs.documents.dropFirst())
        plan.needsInternalName = specs.needsInternalName
        return plan
    }

    /// Runs one check, whose failure must not hide those of the others.
    private mutating func noting(_ check: (inout Self) async throws -> Void) async {
        do { try await check(&self) } catch let refusal as InvalidCluster {
            obstacles += CommandFailure.lines(of: refusal).map {
                "\($0) (under kops, or for the Cluster with --set or --unset)"
            }
        } catch {
            obstacles += CommandFailure.lines(of: error)
        }
    }

    private mutating func checkStores(_ plan: inout TakeoverPlan) async throws {
        let own = KopsFolder(store: repository.store, parts: [kops.name])
        if own.place.hasPrefix(kops.folder.place + "/") || own.place == kops.folder.place {
            obstacles.append(
                "\(kops.folder.place) has to stay as kops has it; pass another prefix with --state, such as s3://BUCKET/kopslite"
            )
        } else if try await own.paths().contains(where: {
            !$0.hasPrefix("rollout/") && !$0.hasPrefix("jobs/") && !$0.hasSuffix("keyring.json")
        }) {
            obstacles.append("\(own.place) is not empty; pass another prefix with --state")
        }
        plan.kopsVersion = String(decoding: try await kops.versionFile.bytes() ?? [], as: UTF8.self)
        if plan.kopsVersion.hasPrefix(TakeoverHold.raisedVersion) {
            obstacles.append(
                "it is being taken over into another state store; pass that one with --state, to go on or with --abandon"
            )
        }
    }

    private mutating func checkCluster(_ plan: inout TakeoverPlan) async throws {
        guard let cluster = try Declaration(of: kops.name, importing: specs.documents).cluster else { return }
        let site = try TakeoverSite(of: cluster, in: repository, world)
        await noting {
            plan.rehearsal = try await SnapshotTest(
                kops: $0.kops,
                cluster: cluster,
                binaries: $0.options.etcdBinaries,
                world: $0.world
            ).run()
        }
        await noting { planner in
            let survey = try await site.cloud.survey(of: cluster)
            planner.obstacles += try await survey.obstacles + site.cloud.refusedWrites(of: site.name)
            plan.warnings += survey.warnings
            planner.specs.add(survey.settings)
            (plan.volumes, plan.machines) = (survey.volumes, survey.machines)
            let stored = planner.kops.groups.compactMap { $0["metadata"]?["name"]?.string }
            planner.obstacles += Set(survey.machines.map(\.instanceGroup)).subtracting(stored).sorted().map {
                "\(planner.kops.folder["instancegroup/\($0)"].place) is missing, but that group has machines; restore it from an earlier version in the bucket"
            }
            if !survey.machines.isEmpty { try await planner.checkNodes(at: site, &plan) }
        }
        let resolved = try await resolved(.committed).cluster
        if !cluster.spec.allowsCloudRegistry {
            plan.warnings.append(
                "new machines cannot pull from the cloud's private registry, unless you pass --set spec.iam.allowContainerRegistry=true"
            )
        }
        obstacles += UnsupportedImage.warnings(for: resolved)
        await noting { try await $0.handOverAddons(of: resolved, at: site, &plan) }
        let before = try await preview(.switching)
        let after = try await preview(.committed)
        plan.location = before.plan.location
        plan.switching = before.changes
        plan.additions = try await site.additions(in: after.plan)
        plan.committing = after.changes.filter { change in !before.changes.contains(change) }
        plan.warnings += after.warnings
        for change in after.changes + before.changes {
            if change.action != .modify, site.cloud.kindsToKeep.contains(change.kind) {
                let fault =
                    change.action == .create
                    ? "cannot find \(change.resource), as which kops names it" : "would delete \(change.resource)"
                obstacles.append(
                    "kopslite \(fault); run kops update cluster --yes, and if that changes nothing, create a new cluster instead"
                )
            }
            obstacles += change.obstacles.map {
                "for \(change.resource), \($0)"
            }
        }
    }

    private mutating func checkNodes(at site: TakeoverSite, _ plan: inout TakeoverPlan) async throws {
        guard let authority = kops.keysets[KeysetName.kubernetes] else { return }
        let nodes: [String: JSONValue]
        do {
            let api = try await site.api(with: authority)
            guard let identity = try await api.clusterIdentity() else {
                throw CommandFailure("it has no namespace kube-system")
            }
            plan.identity = identity
            nodes = try await api.nodesByName()
            self.api = api
            // kops' autoscaler of DNS is deleted.
            let replicas = try await api.get(TakeoverSite.deployment("coredns"))["spec"]?["replicas"]?.wholeNumber ?? 0
            if replicas > site.cluster.spec.kubeDNS?.replicas ?? 2 {
                specs.add(["kubeDNS": ["replicas": .int(replicas)]])
            }
        } catch {
            throw CommandFailure(
                "its API does not answer: \(CommandFailure.reason(of: error))",
                remedy: "run this where kubectl works, once kops validate cluster passes"
            )
        }
        let found = KopsNodes(nodes: nodes, machines: plan.machines)
        obstacles += found.obstacles(in: site.cluster)
        specs.keep(podCapacities: found.podCapacities)
    }

    private mutating func handOverAddons(
        of cluster: ResolvedCluster,
        at site: TakeoverSite,
        _ plan: inout TakeoverPlan
    ) async throws {
        var theirs = try await KopsAddons(of: kops)
        if let api { try await theirs.observe(in: api) }
        plan.controllers = theirs.controllers
        let account = try await (site.cloud as? any SharedAccount)?.account(for: kops.name)
        let resolver = AddonResolver(cluster: cluster, earlier: nil, world: world, account: account)
        plan.addons.updateValue(nil, forKey: "kube-dns")
        plan.keptOfAddons += try specs.keepDNS(as: theirs, in: cluster)
        for addon in try await resolver.available().addons {
            var objection: String? = "its spec says so"
            do {
                if addon.isManaged {
                    let objects = try await resolver.objects(of: addon)
                    let continuity = AddonContinuity(of: objects, release: addon.version, after: theirs)
                    objection = theirs.objection(to: objects, of: addon.name) ?? continuity.objection
                    if objection == nil {
                        specs.patch(addon: addon.name, with: continuity.patches)
                        plan.keptOfAddons += continuity.kept
                    }
                }
            } catch let failure as Failure where failure.code != "addon-download-failed" {
                objection = failure.message
            }
            plan.addons.updateValue(objection, forKey: addon.name)
            if objection != nil { specs.release(addon: addon.name) }
        }
    }

    /// The specs in a store of their own, which is only in memory.
    private func resolved(
        _ stage: Takeover.Stage
    ) async throws -> (cluster: ResolvedCluster, repository: ClusterRepository) {
        let scratch = try await Rehearsal(beside: repository).repository()
        let declaration = try Declaration(of: kops.name, importing: specs.documents)
        let errors = try await declaration.errors(in: scratch)
        guard errors.isEmpty else { throw InvalidCluster(errors: errors) }
        _ = try await declaration.create(in: scratch.store, now: world.now)
        var cluster = try await scratch.resolved(kops.name)
        cluster.takeover = Takeover(stage: stage, workers: [], needsInternalName: specs.needsInternalName)
        cluster.heritage = KopsHeritage()
        return (cluster, scratch)
    }

    /// What an update at a stage would change in the cloud.
    private func preview(
        _ stage: Takeover.Stage
    ) async throws -> (changes: [PlanEntry], plan: UpdatePlan, warnings: [String]) {
        let (cluster, scratch) = try await resolved(stage)
        let request = UpdateRequest(repository: scratch, cluster: cluster).with {
            ($0.isOfTakeover, $0.isPreview) = (true, true)
        }
        let planner = try UpdatePlanner(request, in: world)
        let plan = try await AccountReview(of: request, in: world).explaining(planner.plan)
        try plan.refuseRemovalOfMachines()
        let warnings = await UpdateWarnings(about: plan).ofCluster()
        return (plan.changes.filter { !$0.name.isEmpty && $0.kind != "agent" }.sorted(), plan, warnings)
    }
}
