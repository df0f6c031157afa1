// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import Catalogue
@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// What a setting, or the cloud, asks of an add-on beyond its own field.
struct AddonSettingTests {
    private func recipe(
        of name: String,
        _ fields: String,
        in cloud: String,
        found: [String: String] = [:]
    ) throws -> JSONValue {
        let addons = Catalogue.standard.addons(of: try SampleSpecs.resolved(fields, in: cloud), found: found) { _ in
            true
        }
        return try #require(addons.first { $0.name == name }).recipe
    }

    @Test(arguments: KnownClouds.supported.all.map(\.name))
    func ciliumNeverPassesByTheFilterOfTheMetadataService(cloud: String) throws {
        let values = try recipe(
            of: "cilium",
            "networking: {cilium: {enableBPFMasquerade: true}}, kubeProxy: {enabled: false}",
            in: cloud
        )["values"]
        #expect(
            (values?["bpf"]?["hostLegacyRouting"] == true)
                == KnownClouds.supported.named(cloud)?.facts.metadataAnswersPods
        )
        #expect(values?["kubeProxyReplacementHealthzBindAddr"] == "0.0.0.0:10256")
    }

    @Test(arguments: [
        (
            "openstack-cloud-controller", "cloudControllerManager: {cloudProvider: openstack}", "openstack",
            [
                "lb-provider = ovn", "lb-method = SOURCE_IP_PORT", "floating-network-id = outside", "ca-file = ",
                "PRIVATE CA",
            ]
        ),
        (
            "openstack-cinder-csi-driver",
            "cloudConfig: {csiDriver: {enabled: true}, openstack: {blockStorage: {ignore-volume-az: true}}}",
            "openstack",
            ["--with-topology=false", "ca-file = ", "PRIVATE CA"]
        ),
        ("flannel", "networking: {flannel: {}}", "digitalocean", ["--iface=$(HOST_IP)"]),
        ("kube-router", "networking: {kuberouter: {}}", "aws", ["portmap", "--strict-external-ip-validation=false"]),
        (
            "aws-cloud-controller", "cloudConfig: {disableSecurityGroupIngress: true, nodeIPFamilies: [ipv4]}", "aws",
            [#"[Global]\nDisableSecurityGroupIngress = true\nNodeIPFamilies = ipv4\n"#, "--cloud-config="]
        ),
        (
            "gce-cloud-controller",
            "cloudControllerManager: {concurrentNodeSyncs: 5, leaderElection: {leaderElectRetryPeriod: 3s}}", "gce",
            ["--concurrent-node-syncs=5", "--leader-elect-retry-period=3s"]
        ),
        ("gce-pd-csi-driver", "", "gce", ["hyperdisk-balanced"]),
    ])
    func itGetsWhatItNeedsThere(name: String, fields: String, cloud: String, texts: [String]) throws {
        let found = ["balancerProvider": "ovn", "floatingNetworkID": "outside", "authorities": "PRIVATE CA"]
        let whole = String(decoding: try recipe(of: name, fields, in: cloud, found: found).encoded(), as: UTF8.self)
        #expect(texts.filter { !whole.contains($0) } == [])
    }

    @Test(arguments: [
        ("values: {}", true), ("values: {persistence: {enabled: false}}", true),
        ("values: {deployment: {podLabels: {site: shop.acme.com}}}", true),
        ("patches: [{target: {kind: DaemonSet}, patch: {spec: {minReadySeconds: 3}}}]", true),
        ("values: {deployment: {replicas: 2}}", false), ("values: {deployment: {replicas: 0}}", false),
        ("values: {deployment: {kind: Deployment}}", false), ("values: {persistence: {enabled: true}}", false),
        ("values: {certificatesResolvers: {le: {acme: {email: a@example.com}}}}", false),
        ("values: {additionalArguments: ['--certificatesresolvers.le.acme.tlschallenge=true']}", false),
        ("values: {env: [{name: TRAEFIK_CERTIFICATESRESOLVERS_LE_ACME_EMAIL, value: a@example.com}]}", false),
        ("values: {ports: {web: {hostPort: 80}}}", false), ("values: {service: {spec: {type: ClusterIP}}}", false),
        ("patches: [{target: {kind: Deployment}, patch: {spec: {minReadySeconds: 3}}}]", false),
    ])
    func traefikRunsOnEveryNodeUnlessItsOverrideRulesThatOut(override: String, isOnEveryNode: Bool) throws {
        let fields = "traefik: {enabled: true}, addonOverrides: [{name: traefik, \(override)}]"
        let values = try recipe(of: "traefik", "nodeLoadBalancer: {enabled: true}, \(fields)", in: "metal")["values"]
        #expect(values?.member(at: "deployment.kind")?.string == (isOnEveryNode ? "DaemonSet" : nil))
        #expect(values?.member(at: "service.spec.externalTrafficPolicy")?.string == (isOnEveryNode ? "Local" : nil))
        #expect(try recipe(of: "traefik", fields, in: "metal")["values"] == ["global": ["checkNewVersion": false]])
    }
}
