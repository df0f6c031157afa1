// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import ObjectStores
import StateStore
import TestSupport
import Testing

@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting
@testable import OpenStackProvider

extension TicketJudge {
    static let openStack = TicketJudge(
        testDescription: "openstack",
        server: { python("Tests/servers/openstack") },
        variables: {
            [
                "OS_AUTH_URL": "\($0)/identity", "OS_USERNAME": "demo", "OS_PASSWORD": "planted-password",
                "OS_PROJECT_NAME": "demo", "OS_USER_DOMAIN_NAME": "Default", "OS_PROJECT_DOMAIN_NAME": "Default",
            ]
        },
        options: "--cloud openstack --image debian-12",
        everything:
            "--api-loadbalancer-type public --os-octavia --dns-zone example.com --ssh-public-key key --admin-access 192.0.2.0/24 --ssh-access ::/0 --cloud-labels a=b --os-dns-servers 192.0.2.53",
        hardships: ["pageSize": 4, "rateLimitEvery": 23],
        identify: byPath,
        userData: {
            ($0["user_data"]?.string).flatMap { Data(base64Encoded: $0) }.map { String(decoding: $0, as: UTF8.self) }
        },
        destroy: { bench, path in
            try await bench.project().client.call(.compute, "DELETE", path)
            try await bench.fake("settle", [:])
        },
        addOthers: { bench in
            let client = try await bench.project().client
            let network = try await client.call(
                .network,
                "POST",
                "networks",
                body: ["network": ["name": "theirs", "description": "kopslite demo.example.org a"]]
            )
            try await client.call(
                .network,
                "POST",
                "security-groups",
                body: ["security_group": ["name": "nodes.demo.example.com"]]
            )
            return network["network"]?.text("id") ?? ""
        },
        use: { bench in
            let project = try await bench.project()
            let subnet = try #require(await Subnet.list(in: project).first(where: \.isOwn))
            let name = "kube_service_kubernetes_shop_front"
            let balancer = try await project.client.call(
                .balancer,
                "POST",
                "loadbalancers",
                body: ["loadbalancer": ["name": .string(name), "vip_subnet_id": .string(subnet.id)]]
            )["loadbalancer"]
            let external = try await project.client.list("networks", .network, "networks").first {
                $0["router:external"] == true
            }
            let address: JSONValue = [
                "floating_network_id": external?["id"] ?? .null, "port_id": balancer?["vip_port_id"] ?? .null,
                "description": "Floating IP for Kubernetes external service shop/front from cluster kubernetes",
            ]
            let floating = try await project.client.call(.network, "POST", "floatingips", body: ["floatingip": address])
            let group: JSONValue = [
                "name": "lb-sg-1-shop-front",
                "description": "Security Group for shop/front Service LoadBalancer in cluster demo.example.com",
            ]
            try await project.client.call(.network, "POST", "security-groups", body: ["security_group": group])
            let claim: JSONValue = [
                "name": "pvc-data", "size": 1, "metadata": ["cinder.csi.openstack.org/cluster": "demo.example.com"],
            ]
            let volume = try await project.client.call(.volume, "POST", "volumes", body: ["volume": claim])
            return Usage(
                resources: [name, "lb-sg-1", floating["floatingip"]?.text("id") ?? ""],
                volume: volume["volume"]?.text("id") ?? ""
            )
        },
        drifts: { bench in
            let project = try await bench.project()
            @Sendable func first(_ kind: (some CloudKind<OpenStackProject>).Type) async throws -> Resource {
                let own = try await kind.list(in: project).first(where: \.isOwn)
                guard let own else { throw Failure.cloudNotFound("no \(kind)") }
                return own
            }
            func put(_ kind: (some OpenStackKind).Type, _ members: JSONValue) -> Drift {
                Drift(name: "\(kind.member) \(members.object?.keys.sorted() ?? [])") {
                    try await project.client.call(
                        kind.service,
                        "PUT",
                        "\(kind.path)/\(first(kind).id)",
                        body: .object([kind.member: members])
                    )
                }
            }
            func call(
                _ name: String,
                _ service: OpenStackClient.Service,
                _ method: String,
                _ body: JSONValue? = nil,
                _ path: @escaping @Sendable () async throws -> String
            ) -> Drift {
                Drift(name: name) {
                    try await project.client.call(service, method, path(), body: body)
                    try await project.client.calls.wait(until: "it is active") {
                        try await first(LoadBalancer.self).document["provisioning_status"] == "ACTIVE"
                    }
                }
            }
            return [
                put(Network.self, ["name": "other", "admin_state_up": false]),
                put(Subnet.self, ["dns_nameservers": [], "enable_dhcp": false]),
                put(Port.self, ["security_groups": []]),
                put(Volume.self, ["name": "other", "metadata": [:]]), put(FloatingIP.self, ["port_id": .null]),
                put(Router.self, ["name": "other"]),
                call("a rule", .network, "DELETE") {
                    "security-group-rules/\(try await first(SecurityGroup.self).document.list("security_group_rules").first { $0["direction"] == "ingress" }?.text("id") ?? "")"
                },
                call("a server's metadata", .compute, "POST", ["metadata": ["a": "other"]]) {
                    "servers/\(try await first(Server.self).id)/metadata"
                },
                call("the members", .balancer, "PUT", ["members": []]) {
                    "pools/\(try await first(LoadBalancer.self).document["pool"]?.text("id") ?? "")/members"
                },
                call("the monitor", .balancer, "DELETE") {
                    "healthmonitors/\(try await first(LoadBalancer.self).document["healthmonitor"]?.text("id") ?? "")"
                },
                call("the name", .dns, "PUT", ["records": ["192.0.2.1"]]) {
                    let set = try await first(RecordSet.self)
                    return "zones/\(set.document.text("zone_id"))/recordsets/\(set.id)"
                },
            ]
        }
    )
}

extension TicketBench {
    fileprivate func project() async throws -> OpenStackProject {
        try await #require(try cloud() as? OpenStackCloud).connect(to: CloudWorld.cluster)
    }
}

struct OpenStackTests {
    @Test(.tier(.tickets)) func whatDoesNotExistIsNamed() async throws {
        try await TicketBench.run(.openStack) { bench in
            for (options, words) in [
                ("--node-size m9", "spec.machineType: there is no flavor m9"),
                ("--node-image arch", "spec.image: there is no image arch"),
                ("--etcd-storage-type slow", "volumeType: there is no slow"), ("--zones far", "there is no zone far"),
                ("--os-ext-net=other", "router.externalNetwork: there are 0"),
                ("--dns-zone demo.example.com", "spec.dnsZone: Designate has no zone"),
            ] {
                let said = try await bench.refusal(options)
                #expect(said.contains(words))
            }
        }
    }

    /// The writes are those of `pkg/openstack` and `pkg/csi/cinder` in kubernetes/cloud-provider-openstack.
    @Test(.tier(.tickets)) func whatControllersHaveWrittenStays() async throws {
        try await TicketBench.run(.openStack) { bench in
            try await bench.create("--node-count 1 --api-loadbalancer-type public --os-octavia")
            let client = try await bench.project().client
            let all = try await bench.all()
            func found(_ collection: String, named start: String = "") throws -> JSONValue {
                let matching = all.filter { $0.key.hasPrefix(collection) && $0.value.text("name").hasPrefix(start) }
                return try #require(matching.values.first)
            }
            let port = try found("ports/", named: "port-nodes-1")
            let router = try found("routers/").text("id")
            let balancer = try found("loadbalancers/")
            let law = ControllersLaw(world: bench.world) { try await bench.all() }
            try await law.check(changing: "set cluster spec.sshAccess=198.51.100.0/24") {
                let group: JSONValue = ["security_group": ["name": "lb-sg-1-shop-front"]]
                let made = try await client.call(.network, "POST", "security-groups", body: group)
                let groups = port.list("security_groups") + [JSONValue.string(made["security_group"]?.text("id") ?? "")]
                let pairs: JSONValue = [["ip_address": "100.96.1.0/24"]]
                let opened: JSONValue = ["security_groups": .array(groups), "allowed_address_pairs": pairs]
                try await client.call(.network, "PUT", "ports/\(port.text("id"))", body: ["port": opened])
                let address = port.list("fixed_ips")[0].text("ip_address")
                let route: JSONValue = ["destination": "100.96.1.0/24", "nexthop": .string(address)]
                try await client.call(.network, "PUT", "routers/\(router)", body: ["router": ["routes": [route]]])

                let claim: JSONValue = ["volume": ["name": "pvc-data", "size": 1]]
                let volume = try await client.call(.volume, "POST", "volumes", body: claim)
                try await bench.fake("settle", [:])
                let attachment: JSONValue = ["volumeId": .string(volume["volume"]?.text("id") ?? "")]
                let attachments = "servers/\(port.text("device_id"))/os-volume_attachments"
                try await client.call(.compute, "POST", attachments, body: ["volumeAttachment": attachment])

                // A Service shares the API's load balancer, whose listeners Octavia lists in any order.
                let listener: JSONValue = [
                    "name": "listener_0_kube_service_kubernetes_shop_front", "protocol": "TCP", "protocol_port": 80,
                    "loadbalancer_id": .string(balancer.text("id")),
                ]
                let added = try await client.call(.balancer, "POST", "listeners", body: ["listener": listener])
                let link: JSONValue = ["id": .string(added["listener"]?.text("id") ?? "")]
                let order: JSONValue = [
                    "path": .string("loadbalancers/\(balancer.text("id"))"), "pointer": "/listeners",
                    "value": .array([link] + balancer.list("listeners")),
                ]
                try await bench.fake("edit", order)
            }
        }
    }

    @Test(.tier(.tickets)) func aRerunConvergesAfterAQuotaAndAnError() async throws {
        try await TicketBench.run(.openStack) { bench in
            try await bench.world.run(
                "create cluster \(bench.options) --zones nova,zone-b --topology private --node-volume-size 30"
            )
            try await bench.fake("settings", ["quotas": ["instances": 1]])
            #expect(await bench.world.refusal(of: "update cluster --yes").contains("Quota exceeded"))
            try await bench.fake("settings", ["quotas": ["instances": 9], "failServers": 1, "expireTokens": true])
            #expect(await bench.world.refusal(of: "update cluster --yes").contains("its launch has failed"))
            try await bench.converge()
            let client = try await bench.project().client
            try await client.call(
                .network,
                "POST",
                "security-groups",
                body: ["security_group": ["name": "copy", "description": "kopslite demo.example.com node"]]
            )
            #expect(await bench.world.refusal(of: "update cluster").contains("security-group/node exists twice"))
            try await bench.world.run("delete cluster --yes")
            #expect(try await bench.objects() == [])
        }
    }

    @Test(.tier(.tickets)) func aServerInErrorThatHasRunIsNotTakenForStopped() async throws {
        try await TicketBench.run(.openStack) { bench in
            try await bench.declare()
            try await bench.converge()
            for path in try await bench.objects() where path.hasPrefix("servers/") {
                for (field, value) in ["status": "ERROR", "OS-SRV-USG:launched_at": "2026-01-01T00:00:00.000000"] {
                    let edit = ["path": path, "pointer": "/\(field)", "value": value]
                    try await bench.fake("edit", .object(edit.mapValues(JSONValue.string)))
                }
            }
            let machines = try await bench.cloud().inventory(of: CloudWorld.cluster).machines
            #expect(Set(machines.map(\.state)) == ["error"])
        }
    }

    @Test(.tier(.tickets)) func anExistingNetworkIsUsedAndStaysAsItIs() async throws {
        try await TicketBench.run(.openStack) { bench in
            let client = try await bench.project().client
            let id =
                try await client.call(.network, "POST", "networks", body: ["network": ["name": "theirs"]])["network"]?
                .text("id") ?? ""
            let subnet: JSONValue = [
                "name": "machines", "network_id": .string(id), "cidr": "10.7.0.0/24", "ip_version": 4,
            ]
            try await client.call(.network, "POST", "subnets", body: ["subnet": subnet])
            let network = "--os-network theirs --subnets machines --network-cidr 10.7.0.0/24"
            // It belongs to another cluster of the same name.
            let place = try await client.list("subnets", .network, "subnets", query: ["network_id": id])[0]
            let balancer: JSONValue = [
                "name": "kube_service_demo.example.com_shop_front", "vip_subnet_id": place["id"] ?? .null,
            ]
            try await client.call(.balancer, "POST", "loadbalancers", body: ["loadbalancer": balancer])
            #expect(
                await bench.world.refusal(of: "create cluster \(bench.options) \(network) --yes").contains(
                    "has no router"
                )
            )
            try await bench.world.run("delete cluster --yes")
            let options = "\(network) --associate-public-ip=false"
            try await bench.checkLife(inExisting: options, named: id)
        }
    }

    @Test(
        "a cloud whose only provider is OVN gets a load balancer, and a cell that is down costs no server",
        .tier(.tickets)
    )
    func ovnAndCells() async throws {
        try await TicketBench.run(.openStack) { bench in
            try await bench.fake("settings", ["provider": "ovn"])
            try await bench.create(
                "--api-loadbalancer-type public --os-octavia --admin-access 192.0.2.0/24 --node-count 1"
            )
            let before = try await bench.all()
            #expect(before.values.contains { $0["lb_algorithm"] == "SOURCE_IP_PORT" })
            try await bench.fake("settings", ["cellIsDown": true])
            for command in ["update", "delete"] {
                #expect(await bench.world.refusal(of: "\(command) cluster --yes").contains("failed with status 500"))
            }
            #expect(try await bench.all() == before)
        }
    }

    @Test(.tier(.tickets)) func aListingStartsAgainIfThePageBeforeHasLostItsLastMember() async throws {
        try await TicketBench.run(.openStack) { bench in
            try await bench.fake("settings", ["pageSize": 1, "lostMarkers": 1])
            let flavors = try await bench.project().client.list("flavors", .compute, "flavors/detail")
            #expect(flavors.map { $0.text("id") } == ["2", "3", "4"])
        }
    }

    @Test func aProfileAndRegionsAreReadAsOpenStackSDKReadsThem() throws {
        let folder = NSTemporaryDirectory() + "clouds-\(UUID())"
        try FileManager.default.createDirectory(
            atPath: "\(folder)/.config/openstack",
            withIntermediateDirectories: true
        )
        defer { try? FileManager.default.removeItem(atPath: folder) }
        for (name, text) in [
            "clouds":
                "clouds: {a: {profile: p, regions: [{name: east}, west], auth: {application_credential_id: i, application_credential_secret: s}}}",
            "clouds-public":
                "public-clouds: {p: {auth: {auth_url: 'https://{region_name}.example.com'}, compute_endpoint_override: 'https://nova.example.com'}}",
        ] { try text.write(toFile: "\(folder)/.config/openstack/\(name).yaml", atomically: false, encoding: .utf8) }
        let profile = try Profile(environment: ["HOME": folder, "OS_CLOUD": "a"])
        #expect(
            profile.url == "https://east.example.com/v3"
                && profile.endpoint(of: "compute") == "https://nova.example.com"
        )
    }

    @Test(.tier(.tickets)) func credentialsComeFromAFileOrFromVariables() async throws {
        try await TicketBench.run(.openStack) { plain in
            var bench = plain
            try await bench.declare()
            let text =
                "\u{FEFF}clouds:\r\n  a: &a {region_name: RegionOne}\r\n  b:\r\n    <<: *a\r\n    auth: {auth_url: '\(bench.endpoint)/identity/v3/', application_credential_id: app, application_credential_secret: app-secret}\r\n"
            try text.write(toFile: "\(bench.folder)/clouds.yaml", atomically: false, encoding: .utf8)
            bench.world.variables["OS_PASSWORD"] = "mistyped"
            let refusal = await bench.world.refusal(of: "update cluster")
            #expect(refusal.contains("gives no token") && !refusal.contains("mistyped"))
            bench.world.variables.merge(["OS_CLOUD": "b", "OS_CLIENT_CONFIG_FILE": "\(bench.folder)/clouds.yaml"]) {
                $1
            }
            #expect(try await !bench.plan().isEmpty)
            bench.world.variables["OS_CLOUD"] = "c"
            #expect(await bench.world.refusal(of: "update cluster").contains("clouds.yaml has no cloud c"))
        }
    }

    @Test func swiftIsRefusedWithTheReason() {
        let error = #expect(throws: StoreError.self) { try openStore("swift://state") }
        #expect("\(error as Any)".contains("only if it is unchanged"))
    }
}

/// The same contract on the real services, with what openstacksdk reads back; `make soak` starts them.
@Suite(
    .serialized,
    .enabled(if: ProcessInfo.processInfo.environment["REAL_OPENSTACK"] != nil, "on request: make soak-servers"),
    .tier(.integration)
)
struct RealOpenStackTests {
    private func check(_ law: (CloudContract<TicketBench>) async throws -> Void) async throws {
        try await TicketBench.run(
            .openStack,
            at: "",
            with: ProcessInfo.processInfo.environment.filter { $0.key.hasPrefix("OS_") }
        ) { plain in
            var bench = plain
            (bench.lister, bench.world.clock) = (
                TicketJudge.python("Tests/CloudsTests/OpenStack/other-clients") + ["--json"], ContinuousClock()
            )
            bench.options += " --node-count 1 \(bench.judge.everything)"
            try await bench.declare()
            try await law(CloudContract(judge: bench))
        }
    }

    @Test func life() async throws { try await check { try await $0.checkLife() } }
    @Test func faults() async throws { try await check { try await $0.checkFaults() } }
}
