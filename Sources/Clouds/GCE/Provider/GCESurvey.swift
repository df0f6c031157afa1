// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Clouds
import ClusterAPI
import Core
import FoundationEssentials
import GCEMachine
import ObjectStores
import StateStore

/// Asks a project each question by itself, so that one denial or disabled API hides no other lack.
private struct GCESurvey {
    let cluster: ResolvedCluster
    let client: GoogleClient
    let context: CloudContext
    var result = AccountSurvey()

    private var path: String { "projects/\(client.project)" }
    private var hasZone: Bool { cluster.cluster.spec.dnsZone != nil && cluster.cluster.dnsServer == nil }

    /// The caller, as gcloud's `--member` takes it; a user's credentials do not have the name.
    private var member: String {
        let file = context.requests.variable("GOOGLE_APPLICATION_CREDENTIALS").flatMap(FileManager.default.contents)
        let account = file.flatMap { try? JSONValue(parsing: [UInt8]($0)) }?["client_email"]?.string
        return account.map { "serviceAccount:\($0)".shellQuoted } ?? "user:YOUR_ADDRESS"
    }

    mutating func checkAPIs() async {
        var probes: [(service: GoogleClient.Service, path: String)] = [
            (.compute, path), (.iam, "\(path)/serviceAccounts"), (.resourceManager, path),
            (.secrets, "\(path)/secrets/kopslite"),
        ]
        if hasZone { probes.append((.dns, "\(path)/managedZones")) }
        var disabled: [String: [String]] = [:]
        for probe in probes {
            guard let project = await client.project(lacking: probe.service, probing: probe.path) else { continue }
            disabled[project, default: []].append("\(probe.service.rawValue).googleapis.com")
        }
        for (project, apis) in disabled.sorted(by: { $0.key < $1.key }) {
            result.lacks.append(
                AccountSurvey.Lack(
                    "the project \(project) has not enabled \(apis.joined(separator: ", "))",
                    commands: ["gcloud services enable \(apis.joined(separator: " ")) --project \(project.shellQuoted)"]
                )
            )
        }
    }

    mutating func checkPermissions() async {
        let needed = OperatorRoles.ofProject + (hasZone ? OperatorRoles.ofZone : [])
        let body: JSONValue = ["permissions": .array(needed.map(JSONValue.string))]
        do {
            let granted = try await client.call(.resourceManager, "POST", "\(path):testIamPermissions", body: body)
            note(needed, besides: granted, in: client.project, by: "projects add-iam-policy-binding \(client.project)")
        } catch {
            result.notes.append(
                "the caller's permissions in \(client.project) cannot be asked for; for the roles that it needs, run kopslite toolbox policy"
            )
        }
    }

    mutating func checkBucket() async {
        guard let bucket = BucketLocation(url: context.store.url)?.bucket else { return }
        let query = OperatorRoles.ofBucket.map { "permissions=\($0)" }.joined(separator: "&")
        if let granted = await get(.storage, "b/\(bucket)/iam/testPermissions?\(query)") {
            let command = "storage buckets add-iam-policy-binding gs://\(bucket)"
            note(OperatorRoles.ofBucket, besides: granted, in: "gs://\(bucket)", by: command)
        }
        guard let settings = await get(.storage, "b/\(bucket)"),
            settings["iamConfiguration"]?["uniformBucketLevelAccess"]?["enabled"] != true
        else { return }
        result.lacks.append(
            AccountSurvey.Lack(
                "the bucket \(bucket) lacks uniform access",
                commands: ["gcloud storage buckets update gs://\(bucket) --uniform-bucket-level-access"]
            )
        )
    }

    mutating func checkQuotas(of project: GCEProject) async {
        let spec = cluster.cluster.spec
        var needs = QuotaNeeds()
        needs.add(spec.networkID == nil ? 1 : 0, of: "NETWORKS", for: "spec.project")
        for member in spec.etcdClusters.flatMap(\.etcdMembers) {
            needs.add(disk: member.volumeSize ?? 0, ofType: member.diskType, for: "spec.etcdClusters")
        }
        var machines: [(group: InstanceGroup, machine: QuotaNeeds.Machine)] = []
        for group in cluster.groups {
            let machine = await machine(of: group)
            needs.add(group.spec.minSize ?? 0, of: machine, inGroup: group.metadata.name)
            machines.append((group, machine))
        }
        var excesses = needs.excesses(over: project.quotas, of: "the cluster")
        for (group, machine) in machines {
            var rolling = needs
            rolling.add(cluster.surge(of: group), of: machine, inGroup: group.metadata.name)
            excesses += rolling.excesses(over: project.quotas, of: "with a rolling update, the cluster")
                .filter { excess in !excesses.contains { $0.metric == excess.metric } }
        }
        let page = "https://console.cloud.google.com/iam-admin/quotas?project=\(client.project)"
        result.lacks += excesses.map { AccountSurvey.Lack("\($0.text); ask for more at \(page)") }
    }

    private mutating func get(_ service: GoogleClient.Service, _ path: String) async -> JSONValue? {
        await result.asking(about: "the project") { [client] in try await client.call(service, "GET", path) }
    }

    private mutating func machine(of group: InstanceGroup) async -> QuotaNeeds.Machine {
        let type = group.spec.machineType ?? ""
        let place = "\(path)/zones/\(group.spec.zones.first ?? "")/machineTypes/\(type)"
        return QuotaNeeds.Machine(
            type: type,
            offer: await get(.compute, place),
            diskType: group.spec.rootDiskType,
            diskSize: group.spec.rootVolumeSize ?? 0,
            hasAddress: cluster.cluster.spec.hasPublicAddress(group),
            isSpot: group.spec.cloudSettings.text("gcpProvisioningModel") == "SPOT"
        )
    }

    private mutating func note(_ needed: [String], besides granted: JSONValue, in place: String, by command: String) {
        let missing = needed.filter { !granted.list("permissions").contains(.string($0)) }
        guard !missing.isEmpty else { return }
        let member = member
        result.lacks.append(
            AccountSurvey.Lack(
                "in \(place), the caller lacks \(missing.joined(separator: ", "))",
                commands: OperatorRoles.roles(having: missing).map {
                    "gcloud \(command) --member \(member) --role \($0) --condition None"
                }
            )
        )
    }
}

extension GCECloud: AccountSurveying {
    package func survey(
        for cluster: ResolvedCluster,
        at stage: AccountSurvey.Stage,
        sharesKeyring: Bool
    ) async -> AccountSurvey {
        var result = AccountSurvey()
        guard context.checksProject,
            let client = await result.asking(about: "the project", { try await client(for: cluster.name) })
        else { return result }
        var survey = GCESurvey(cluster: cluster, client: client, context: context)
        await survey.checkAPIs()
        await survey.checkPermissions()
        await survey.checkBucket()
        if stage != .existing,
            let project = await survey.result.asking(about: "the quotas", { try await connect(to: cluster.name) })
        {
            await survey.checkQuotas(of: project)
        }
        return survey.result
    }
}

extension CloudContext {
    var checksProject: Bool { checksAccount && requests.variable("KOPSLITE_SKIP_GCE_CHECKS") != "1" }
}
