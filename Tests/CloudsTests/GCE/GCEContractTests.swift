// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import NodeTesting
import ObjectStores
import StateStore
import TestSupport
import Testing

@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting
@testable import GCEMachine
@testable import GCEProvider

struct GCEContractTests {
    private struct Judge: CommandJudge {
        let bench: GCEBench
        let options: String
        var world: CloudWorld { bench.world }

        /// Without the versions of the secret, of which a repeated call leaves a destroyed one.
        func objects() async throws -> [String] {
            try await bench.objects().filter { $0.value["state"] != "DESTROYED" }.flatMap { path, object in
                path.hasPrefix("policy:") ? object.list("bindings").map { "\(path) \($0.text("role"))" } : [path]
            }.sorted()
        }

        /// A disk with the cluster's labels and nearly the name of one of its own, and a binding in the project's policy.
        func addOthers() async throws -> @Sendable () async throws -> [String] {
            let disk: JSONValue = [
                "name": "z-etcd-main-demo-example-com", "sizeGb": "10",
                "labels": [GCENames.clusterLabel: "demo-example-com"],
            ]
            try await bench.client.change("POST", "projects/demo-project/zones/us-central1-a/disks", body: disk)
            let condition: JSONValue = [
                "title": "control-plane of another", "expression": .string(ProjectBinding.always),
            ]
            let binding: JSONValue = [
                "role": "roles/compute.viewer", "members": ["user:a@example.com"], "condition": condition,
            ]
            try await bench.client.call(
                .resourceManager,
                "POST",
                "projects/demo-project:setIamPolicy",
                body: ["policy": ["version": 3, "bindings": [binding]]]
            )
            return {
                let all = try await bench.objects()
                let bindings =
                    all["policy:projects/demo-project"]?.list("bindings").filter { $0["condition"] == condition } ?? []
                return try (bindings + all.filter { $0.key.contains("/z-etcd") }.values).map {
                    String(decoding: try $0.encoded(), as: UTF8.self)
                }
            }
        }

        func use() async throws -> Usage {
            let (name, shared) = ("a0f1e2d3c4b5a69788796a5b4c3d2e1f", "k8s-00aa11bb22cc33dd-node")
            let (global, region) = ("projects/demo-project/global", "projects/demo-project/regions/us-central1")
            func rule(_ name: String) -> JSONValue {
                [
                    "name": .string(name), "description": #"{"kubernetes.io/service-name":"shop/front"}"#,
                    "network": "global/networks/demo-example-com", "allowed": [["IPProtocol": "tcp"]],
                    "sourceRanges": ["0.0.0.0/0"], "targetTags": ["demo-example-com-k8s-io-role-node"],
                ]
            }
            let made: [(String, JSONValue)] = [
                ("\(global)/httpHealthChecks", ["name": .string(shared)]),
                (
                    "\(region)/targetPools",
                    ["name": .string(name), "healthChecks": [.string("\(global)/httpHealthChecks/\(shared)")]]
                ),
                (
                    "\(region)/forwardingRules",
                    ["name": .string(name), "portRange": "80", "target": .string("\(region)/targetPools/\(name)")]
                ),
                ("\(global)/firewalls", rule("k8s-fw-\(name)")), ("\(global)/firewalls", rule("\(shared)-http-hc")),
                ("projects/demo-project/zones/us-central1-a/disks", ["name": "pvc-data", "sizeGb": "10"]),
            ]
            for (folder, body) in made { try await bench.client.change("POST", folder, body: body) }
            return Usage(resources: made.dropLast().map { $1.text("name") } + ["target-pool"], volume: "pvc-data")
        }

        /// Each attribute of each kind, except what makes an object that very one and what only spot machines have; a third of them unless the run is thorough.
        func drifts() async throws -> [Drift] {
            let kinds = try bench.cloud().kinds.map(\.schema).filter { $0.kind != Instance.schema.kind }
            let existing = Set(try await snapshot().own.map(\.kind))
            let all = kinds.filter { existing.contains($0.kind) }.flatMap { schema in
                schema.attributes.filter {
                    ![
                        "zone", "condition.title", "router", "secret_id", "keys",
                        "scheduling.instance_termination_action",
                    ].contains($0.name)
                }.map { attribute in
                    Drift(name: "\(schema.kind) \(attribute.name)") {
                        try await change(attribute, of: schema.kind)
                    } undo: {
                        try await bench.fake("restore", [:])
                    }
                }
            }
            let keys = Drift(name: "the secret's value") {
                try await bench.client.call(
                    .secrets,
                    "POST",
                    "projects/demo-project/secrets/keys-demo-example-com:addVersion",
                    body: ["payload": ["data": "e30="]]
                )
            }
            return all.enumerated().filter { Seeded.isThorough || $0.offset % 3 == 0 }.map(\.element) + [keys]
        }

        private func snapshot() async throws -> Snapshot<GCEProject> {
            try await Snapshot(of: bench.cloud().kinds, in: bench.cloud().connect(to: CloudWorld.cluster))
        }

        private func change(_ attribute: CloudObjects.Attribute, of kind: String) async throws {
            try await bench.fake("settle", [:])
            try await bench.fake("save", [:])
            // An older version of a template has a name that ends with digits of its own.
            let found = try #require(
                await snapshot().own.first { $0.kind == kind && $0.name.firstMatch(of: /-[0-9a-f]{8}$/) == nil }
            )
            let (path, prefix) = try await place(of: found)
            let old = attribute.path.reduce(JSONValue?.some(found.document)) { Int($1) == nil ? $0?[$1] : $0?[0] }
            let new: JSONValue =
                switch attribute.shape {
                case .text, .reference: .string(Self.others[attribute.name] ?? (old?.string ?? "") + "x")
                case .number: .int(Int(old?.scalarText ?? "").map { $0 - 1 } ?? 1)
                case .quotedNumber: "11"
                case .flag: .bool(old != true)
                case .texts:
                    .array(Array((old?.array ?? []).dropLast()) + [.string(Self.others[attribute.name] ?? "other")])
                case .map:
                    .object(
                        (old?.object ?? [:]).filter { $0.key.hasSuffix("cluster") || $0.key.hasPrefix("k") }.merging([
                            "other": "x"
                        ]) { $1 }
                    )
                case .pairs: .array((old?.array ?? []) + [["key": "other", "value": "x"]])
                case .blocks: old?.array?.isEmpty == false ? [] : [["networkTier": "STANDARD"]]
                }
            try await bench.fake(
                "edit",
                [
                    "path": .string(path), "pointer": .string(prefix + "/" + attribute.path.joined(separator: "/")),
                    "value": new,
                ]
            )
        }

        /// Values that the API could have, for attributes that do not take any text.
        private static let others = [
            "source_ranges": "192.0.2.0/24", "ports": "444", "ip_cidr_range": "10.0.0.0/16", "address_type": "INTERNAL",
            "purpose": "GCE_ENDPOINT",
            "load_balancing_scheme": "INTERNAL_MANAGED", "protocol": "UDP", "ip_protocol": "UDP",
            "nat_ip_allocate_option": "MANUAL_ONLY",
            "source_subnetwork_ip_ranges_to_nat": "ALL_SUBNETWORKS_ALL_IP_RANGES", "update_policy.type": "PROACTIVE",
            "update_policy.minimal_action": "RESTART",
            "list_managed_instances_results": "PAGELESS", "scheduling.provisioning_model": "SPOT",
            "scheduling.on_host_maintenance": "TERMINATE",
            "stage": "DISABLED", "permissions": "compute.instances.delete", "member": "user:a@example.com",
            "role": "roles/compute.viewer",
            "condition.expression": "resource.name == 'other'", "disk.disk_type": "pd-ssd", "machine_type": "e2-small",
        ]

        /// Where the fake keeps a resource.
        private func place(of found: Resource) async throws -> (path: String, pointer: String) {
            if found.kind == RouterNAT.schema.kind {
                return (found.id.split(separator: "/nats/").first.map(String.init) ?? "", "/nats/0")
            }
            if found.kind == ServiceAccount.schema.kind {
                return ("projects/demo-project/serviceAccounts/\(found.id)", "")
            }
            guard found.kind.hasSuffix("-binding") else { return (found.id, "") }
            let holder = found.document.text("holder").resourceName
            let policy = try #require(
                await bench.objects().first { $0.key.hasPrefix("policy:") && $0.key.resourceName == holder }
            )
            return (
                policy.key,
                "/bindings/\(try #require(policy.value.list("bindings").firstIndex { $0["condition"] == found.document["condition"] }))"
            )
        }
    }

    /// A cluster with every kind of object, on a server whose listings have small pages and whose rate limit often strikes.
    private func check(_ law: @escaping @Sendable (CloudContract<Judge>) async throws -> Void) async throws {
        try await GCEBench.run { bench in
            try await bench.fake("settings", ["pageSize": 4, "rateLimitEvery": 23])
            let judge = Judge(bench: bench, options: "\(GCEBench.place) --topology private")
            try await judge.declare()
            try await law(CloudContract(judge: judge))
        }
    }

    @Test(.tier(.integration)) func life() async throws { try await check { try await $0.checkLife() } }
    @Test(.tier(.gce)) func faults() async throws { try await check { try await $0.checkFaults() } }
}
