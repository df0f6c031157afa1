// SPDX-License-Identifier: Apache-2.0
import Addons
import Catalogue
import ClusterAPI
import ClusterState
import Core
import KubeAPI

/// The add-ons that kops has rendered for a cluster, and what becomes of them.
struct KopsAddons {
    /// What only kops needs; protokube does their work.
    private static let own = ["dns-controller.", "kops-controller.", "node-termination-handler."]
    static let dnsAutoscaler = "coredns-autoscaler"
    static let workloads = ["DaemonSet", "Deployment", "StatefulSet"]

    private var addons: [Addon] = []
    /// The workloads as they run, which people may have edited.
    private var live: [JSONValue] = []
    /// `nil` unless the running Corefile differs from the one that kops has rendered.
    private(set) var editedCorefile: String?

    init(of kops: KopsCluster) async throws {
        let folder = kops.folder["addons"]
        func read(_ file: KopsFolder) async throws -> [UInt8] {
            guard let bytes = try await file.bytes() else {
                throw CommandFailure(
                    "\(file.place) is missing",
                    remedy: "write it again with kops update cluster --yes"
                )
            }
            return bytes
        }
        let file = folder["bootstrap-channel.yaml"]
        for entry in try await KopsCluster.document(read(file), at: file, kind: "Addons")["spec"]?["addons"]?.array
            ?? []
        {
            let manifest = folder[entry["manifest"]?.string ?? ""]
            let documents = try await YamlDocument.manifest(
                String(decoding: read(manifest), as: UTF8.self),
                file: manifest.place
            )
            // kops leaves the file of an add-on empty if the cluster does not need it.
            guard !documents.isEmpty else { continue }
            addons.append(
                Addon(
                    name: entry["name"]?.string ?? "",
                    objects: try AddonReader.objects(in: documents, from: manifest.place)
                )
            )
        }
    }

    /// Looks at what runs.
    mutating func observe(in api: any KubernetesAPI) async throws {
        for reference in addons.flatMap(\.references) where Self.workloads.contains(reference.kind) {
            let object = try await api.get(Self.path(of: reference))
            if object.member(at: "spec.template") != nil { live.append(object) }
        }
        // Before 1.36, kops did not delete this one when a cluster gave up DNS.
        let leftover = try await api.get(TakeoverSite.deployment("dns-controller"))
        if !controllers.contains(TakeoverSite.deployment("dns-controller")),
            let name = leftover["metadata"]?["labels"]?["addon.kops.k8s.io/name"]?.string
        {
            addons.append(Addon(name: name, objects: [leftover]))
        }
        let running = try await api.get("/api/v1/namespaces/kube-system/configmaps/coredns")["data"]?["Corefile"]?
            .string
        if running != object("ConfigMap", named: "coredns")?["data"]?["Corefile"]?.string { editedCorefile = running }
    }

    func object(_ kind: String, named name: String) -> JSONValue? {
        (live + addons.flatMap(\.objects)).first { $0["kind"]?.string == kind && $0.objectName == name }
    }

    /// The paths in the API of the objects that the commit deletes, the workloads first.
    var controllers: [String] {
        let objects = addons.flatMap { addon in
            addon.references.filter {
                Self.own.contains(where: addon.name.hasPrefix) || $0.name == Self.dnsAutoscaler
            }
        }
        let isWorkload = { (object: ObjectReference) in Self.workloads.contains(object.kind) }
        return (objects.filter(isWorkload) + objects.filter { !isWorkload($0) }).map(Self.path)
    }

    private static func path(of object: ObjectReference) -> String {
        let kind = object.kind.lowercased()
        let group = object.group.isEmpty ? "/api/v1" : "/apis/\(object.apiVersion)"
        let scope = object.kind.hasPrefix("Cluster") ? "" : "/namespaces/\(object.namespace ?? "kube-system")"
        return "\(group)\(scope)/\(kind.hasSuffix("y") ? kind.dropLast() + "ies" : kind + "s")/\(object.name)"
    }

    /// Why the objects of one of our add-ons cannot take the place of kops'; `nil` if they can.
    func objection(to objects: [JSONValue], of name: String) -> String? {
        let theirs = Addon(name: name, objects: addons.flatMap(\.objects))
        var kept: [JSONValue] = []
        for object in objects {
            guard let reference = try? ObjectReference(object) else { continue }
            let old = theirs.objects.first { other in
                (try? ObjectReference(other)).map {
                    ($0.kind, $0.namespace, $0.name) == (reference.kind, reference.namespace, reference.name)
                } == true
            }
            if old == nil, Self.workloads.contains(reference.kind) { return "kops has not made its \(reference)" }
            kept.append(old.map { KeptSelector(reference: reference, live: $0).applied(to: object) } ?? object)
        }
        return ImmutableFields.refusals(from: theirs, to: Addon(name: name, objects: kept)).first
    }
}
