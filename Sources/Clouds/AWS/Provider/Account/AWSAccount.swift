// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import ClusterAPI
import Core

/// One cluster's part of an account, which translates between the names of objects and the IDs that EC2 gives them.
actor AWSAccount {
    nonisolated let client: AWSClient
    nonisolated let names: AWSNames
    /// Whether everything is about to be deleted, so that what only an update compares is not worth a call.
    nonisolated let isForDeletion: Bool
    private let ids = IDTable()
    /// The IDs that the specs name, and that a deletion therefore never takes for the cluster's own.
    nonisolated let borrowed: Set<String>
    /// Whether what kops has made for the cluster counts as its own, apart from etcd's volumes.
    nonisolated let adoptsFromKops: Bool
    private var knownCaller: AWSAnswer?
    private var listings: [String: [TaggedResource]] = [:]
    /// The load balancers and target groups that controllers have created, if they were looked for.
    var othersBalancing: [ControllerResource] = []
    /// The names of the load balancers and target groups that kops has replaced, but not deleted.
    var superseded: Set<String> = []
    /// The objects whose deletion AWS has accepted.
    private(set) var deleted: Set<ResourceReference> = []
    /// The objects whose creation AWS has accepted.
    private(set) var created: Set<ResourceReference> = []
    /// The autoscaling groups that have lost the pool and the hooks that they were found with but should not have.
    private(set) var trimmed: Set<String> = []
    /// The calls that this run has made to create resources of EC2.
    var creations: [Creation] = []
    /// Whether an earlier run may have created objects that the snapshot lacks.
    var doubtsAbsences = false
    /// The missing objects that have been looked for again.
    var doubted: Set<ResourceReference> = []
    /// The further networks of the cluster's own VPC, the most recently listed first.
    private(set) var additionalNetworks: [IPv4CIDR] = []
    /// The listings of Elastic Load Balancing that were made in advance, by type; each is used once.
    var listedAhead: [String: (listed: [AWSAnswer], tags: [AWSAnswer])] = [:]
    /// The objects that the cluster might need, but whose names somebody else's resources have.
    private(set) var taken: [AttributeValue] = []

    init(
        client: AWSClient,
        cluster: String,
        isForDeletion: Bool = false,
        borrowed: Set<String> = [],
        adoptsFromKops: Bool = false
    ) {
        self.adoptsFromKops = adoptsFromKops
        self.borrowed = borrowed
        self.client = client
        self.isForDeletion = isForDeletion
        names = AWSNames(cluster)
    }

    /// Who is calling, for one call.
    func caller(asking client: AWSClient? = nil) async throws -> AWSAnswer {
        if let knownCaller { return knownCaller }
        let caller = try await (client ?? self.client).call(.sts, "GetCallerIdentity", [:])
        knownCaller = caller
        return caller
    }

    /// The refusal to list the roles of IAM; `nil` if there was none.
    private(set) var unlistedRoles: Failure?

    func note(unlistedRoles failure: Failure) { unlistedRoles = failure }

    /// The ID of the caller's account.
    func number() async throws -> String { try await caller()["Account"] }

    /// The resources of one kind that the cluster has created; a second one of a name also gets its ID into it.
    func tagged(
        _ kind: String,
        _ set: String,
        _ action: String,
        id: String,
        where isThere: @Sendable (AWSAnswer) -> Bool = { _ in true }
    ) async throws -> [(name: String, id: String, found: AWSAnswer)] {
        let listed = try await client.marked(names.cluster, set, action).filter(isThere).sorted { $0[id] < $1[id] }
        let resources = listed.map { found in
            // The machines' own disks have the names of their groups.
            let isDisk = kind == EBSVolume.kind && !EBSVolume.isForEtcd(found.tags, names)
            let isBorrowed = borrowed.contains(found[id]) && found.tags[names.identityTag] == nil
            let isSpared = isForDeletion && found.tags[names.ownershipTag] == "shared"
            let isOfKops = adoptsFromKops && kind == EBSVolume.kind && found.tags[names.identityTag] == nil
            return TaggedResource(
                kind: kind,
                id: found[id],
                found: found,
                identity: isDisk || isBorrowed || isSpared || isOfKops ? nil : names.identity(of: found)
            )
        }
        listings[kind] = resources
        var all: [(name: String, id: String, found: AWSAnswer)] = []
        for resource in resources {
            guard var name = resource.identity else { continue }
            // A copy keeps its name once the first one is gone, or it would count as gone too.
            let copy = "\(name)#\(resource.id)"
            if all.contains(where: { $0.name == name }) || self.name(of: resource.id) == copy { name = copy }
            remember(resource.id, as: kind, name)
            all.append((name, resource.id, resource.found))
        }
        return all
    }

    /// Everything of EC2 that the last listings have shown, whoever has created it.
    var taggedResources: [TaggedResource] { listings.values.joined().sorted { $0.id < $1.id } }

    func remember(_ id: String, as kind: String, _ name: String) {
        ids.remember(id, as: ResourceReference(kind: kind, name: name))
    }

    /// The name of a resource; its ID if it is not the cluster's.
    func name(of id: String) -> String { ids.object(withID: id)?.name ?? id }

    /// The name of the cluster's own internet gateway, if one has been found.
    var ownGateway: String? {
        ids.id(of: ResourceReference(kind: InternetGateway.kind, name: names.cluster)).map { _ in names.cluster }
    }

    /// A link to the resource with an ID, whoever owns it.
    func link<Target>(to id: String) -> Link<Target> {
        ids.object(withID: id).map { .own(name: $0.name) } ?? .shared(id: id)
    }

    func links<Target>(to ids: [String]) -> Links<Target> { Links(ids.map { link(to: $0) }) }

    func knownID(of kind: String, _ name: String) -> String? { ids.id(of: ResourceReference(kind: kind, name: name)) }

    func id(of kind: String, _ name: String) throws -> JSONValue {
        guard let id = knownID(of: kind, name) else {
            throw Failure(.permanent, code: "aws-object-gone", "\(kind) \(name) has disappeared", hint: "try again")
        }
        return .string(id)
    }

    func note(taken reference: AttributeValue) { taken.append(reference) }

    /// None is forgotten, since a listing may be outdated.
    func note(networks: [IPv4CIDR]) {
        additionalNetworks = networks + additionalNetworks.filter { !networks.contains($0) }
    }

    func note(trimmed group: String) { trimmed.insert(group) }

    func note(created object: ResourceReference) { created.insert(object) }

    func note(_ object: ResourceReference, isDeleted: Bool) {
        if isDeleted { deleted.insert(object) } else { deleted.remove(object) }
    }
}

extension AWSAccount {
    @discardableResult
    nonisolated func ec2(_ action: String, _ parameters: JSONValue) async throws -> AWSAnswer {
        try await client.call(.ec2, action, parameters)
    }

    /// Creates a resource of EC2 together with its tags, so that none can be lost.
    @discardableResult
    nonisolated func create(
        _ type: String,
        _ action: String,
        _ parameters: JSONValue,
        tags: Tags
    ) async throws -> AWSAnswer {
        var parameters = parameters
        parameters["TagSpecification"] = [["ResourceType": .string(type), "Tag": tags.list()]]
        return try await createOnce(action, parameters)
    }

    /// Changes the tags of a resource of EC2.
    nonisolated func retag(_ id: String, from old: Tags, to new: Tags) async throws {
        if !new.isPart(of: old) { try await ec2("CreateTags", ["ResourceId": [.string(id)], "Tag": new.list()]) }
        let surplus = old.keys(besides: new).map { ["Key": $0] as JSONValue }
        if !surplus.isEmpty { try await ec2("DeleteTags", ["ResourceId": [.string(id)], "Tag": .array(surplus)]) }
    }
}
