// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import Core
import Foundation
import KubeAPI
import PKI
import TestSupport
import Testing

@testable import Catalogue
@testable import ClusterState
@testable import CommandTesting

/// The projects' real manifests, patched from specs, on a real API server.
struct RealCatalogueTests {
    private static let roles = """
        iam: {useServiceAccountExternalPermissions: true}, \
        serviceAccountIssuerDiscovery: {discoveryStore: "s3://keys/a", enableAWSOIDCProvider: true}
        """

    /// The add-on, its cloud, and the fields of its spec.
    static let examples: [(name: String, cloud: String, fields: String)] = [
        (
            "calico", "aws",
            "networking: {calico: {crossSubnet: true, mtu: 8981, cpuRequest: 1, allowIPForwarding: true}}, \(roles)"
        ),
        (
            "calico", "local",
            "networking: {calico: {version: v3.29.7, registry: a.example, typhaReplicas: 2, encapsulationMode: vxlan}}"
        ),
        (
            "cilium", "local",
            "networking: {cilium: {hubble: {enabled: true, metrics: [drop]}}}, kubeProxy: {enabled: false}"
        ),
        (
            "cilium", "aws",
            "networking: {cilium: {ipam: eni, version: v1.16.19, enableEncryption: true, encryptionType: wireguard}}"
        ),
        ("flannel", "local", "networking: {flannel: {iptablesResyncSeconds: 9}}"),
        ("kindnet", "aws", "networking: {kindnet: {}}"),
        ("kube-router", "gce", "networking: {kuberouter: {}}, kubeProxy: {enabled: false}"),
        (
            "amazon-vpc", "aws",
            "networking: {amazonvpc: {env: [{name: WARM_IP_TARGET, value: 2}], imageName: 'a:1'}}, \(roles)"
        ),
        (
            "aws-cloud-controller", "aws",
            "cloudControllerManager: {logLevel: 4}, cloudConfig: {disableSecurityGroupIngress: true}"
        ),
        (
            "aws-ebs-csi-driver", "aws",
            "cloudConfig: {awsEBSCSIDriver: {enabled: true, volumeAttachLimit: 9, podAnnotations: {a: b}}}"
        ),
        ("aws-load-balancer-controller", "aws", "awsLoadBalancerController: {enabled: true, cpuLimit: 1}, \(roles)"),
        (
            "aws-iam-authenticator", "aws",
            "authentication: {aws: {backendMode: CRD, identityMappings: [{arn: 'arn:aws:iam::1:role/a', username: a, groups: [b]}]}}"
        ),
        ("pod-identity-webhook", "aws", "podIdentityWebhook: {enabled: true}, \(roles)"),
        ("gce-cloud-controller", "gce", "cloudControllerManager: {cloudProvider: gce}"),
        ("gce-pd-csi-driver", "gce", "cloudConfig: {gcpPDCSIDriver: {enabled: true}}"),
        ("snapshot-controller", "aws", "snapshotController: {enabled: true, installDefaultClass: true}"),
        (
            "openstack-cloud-controller", "openstack",
            "cloudControllerManager: {logLevel: 3}, cloudConfig: {openstack: {loadbalancer: {provider: ovn}}}"
        ),
        ("openstack-cinder-csi-driver", "openstack", "cloudConfig: {csiDriver: {enabled: true}}"),
        ("digitalocean-cloud-controller", "digitalocean", "cloudControllerManager: {logLevel: 3}"),
        ("digitalocean-csi-driver", "digitalocean", "cloudConfig: {csiDriver: {enabled: true}}"),
        ("vsphere-cloud-controller", "vsphere", "cloudControllerManager: {logLevel: 3}"),
        ("vsphere-csi-driver", "vsphere", "cloudConfig: {csiDriver: {enabled: true}}"),
        ("metrics-server", "local", "metricsServer: {enabled: true}"),
        (
            "cert-manager", "aws",
            "certManager: {enabled: true, featureGates: {A: true}, hostedZoneIDs: [Z1], image: 'a:1'}"
        ),
        ("cluster-autoscaler", "aws", "clusterAutoscaler: {enabled: true, expander: priority}"),
        ("cluster-autoscaler", "gce", "clusterAutoscaler: {enabled: true}"),
        ("external-dns", "aws", "externalDns: {provider: external-dns}, dnsZone: example.com"),
        ("node-local-dns", "local", "kubeDNS: {nodeLocalDNS: {enabled: true}}, kubeProxy: {proxyMode: ipvs}"),
        (
            "kube-network-policies", "local",
            "networkPolicies: {enabled: true, failOpen: false}, networking: {flannel: {}}"
        ),
        ("metallb", "local", "metalLB: {addresses: [192.0.2.10-192.0.2.20]}"),
        ("local-path-provisioner", "local", "localPathProvisioner: {enabled: true}"),
        ("traefik", "local", "traefik: {enabled: true}"),
        ("node-exporter", "local", "nodeExporter: {enabled: true}"),
        ("node-problem-detector", "local", "nodeProblemDetector: {enabled: true}"),
    ]

    func addon(_ name: String, in cloud: String, _ fields: String) async throws -> Addon? {
        let all = Catalogue.standard.addons(of: try SampleSpecs.resolved(fields, in: cloud), account: "123456789012") {
            _ in false
        }
        let chosen = try #require(all.first { $0.name == name })
        let contents = chosen.files.compactMap(AddonCorpus.path).compactMap(FileManager.default.contents).map {
            [UInt8]($0)
        }
        guard contents.count == chosen.files.count else { return nil }
        let objects = try await chosen.objects(
            from: contents,
            helm: Helm(environment: ["KOPSLITE_HELM": AddonCorpus.helm])
        )
        return try Addon(key: "catalogue.\(name)", json: AddonResolver.manifest(of: objects, from: name))
    }

    private static let authority = Result {
        try KeysetGenerator.certificateAuthority(name: "kubernetes-ca", commonName: "kubernetes-ca", now: Date())
    }

    private func reconcile(_ addons: [Addon], on server: RealAPIServer) async throws -> [ObjectChange] {
        var reconciler = AddonReconciler(
            AddonSet(addons, owner: "cluster"),
            in: server.client,
            clock: ContinuousClock()
        )
        let sealed = addons.flatMap(\.objects).flatMap { SecretSource.sealedSecrets(of: $0).values }
        reconciler.secrets = SecretSource(
            secrets: Dictionary(sealed.map { ($0, [65]) }) { $1 },
            authority: try Self.authority.get(),
            dnsDomain: "cluster.local"
        )
        let outcomes = try await reconciler.reconcile()
        #expect(outcomes.compactMap { outcome in outcome.failure.map { "\(outcome.name): \($0)" } } == [])
        return outcomes.flatMap(\.changes)
    }

    @Test func everyEntryHasAnExample() {
        #expect(Set(Self.examples.map(\.name)) == Set(Catalogue.standard.entries.map(\.name)))
    }

    /// The add-ons that the table of the catalogue's guide calls applied or run, or else the others.
    private static func listed(asTried isTried: Bool) throws -> [String] {
        let guide = try String(contentsOfFile: inRepository("docs/configure/catalogue.md"), encoding: .utf8)
        return guide.matches(of: /(?m)^\| `([a-z-]+)`.*\| (applied on request|applied|run|not tried)[^|]*\|$/)
            .filter { ["applied", "run"].contains($0.2) == isTried }.map { String($0.1) }
    }

    @Test func theGuideListsEveryEntry() throws {
        let listed = try Self.listed(asTried: true) + Self.listed(asTried: false)
        #expect(listed.sorted() == Catalogue.standard.entries.map(\.name).sorted())
    }

    @Test(.tier(.addons), .enabled(if: AddonCorpus.folder != nil, Corpus.remedy))
    func whatTheGuideCallsAppliedIsApplied() async throws {
        try await RealAPIServer.run { server in
            try await eachIsAcceptedStaysAsItIsAndIsRemoved(Self.listed(asTried: true), on: server)
            try await flannelPrunesWhatItHasDropped(on: server)
            try await theBuiltInOnesAreAccepted(on: server)
        }
    }

    /// `make corpus` fetches these files too, but another corpus may lack them.
    @Test(.tier(.addons), .enabled(if: AddonCorpus.folder != nil, Corpus.remedy))
    func soAreTheOthersGivenTheirFiles() async throws {
        let others = try Self.listed(asTried: false)
        let missing = AddonCorpus.missing
        #expect(Set(missing).isSubset(of: others), "the guide calls an add-on applied whose files are not at hand")
        if !missing.isEmpty {
            print("not run: the corpus is missing the files of \(missing.joined(separator: ", ")): run make corpus")
        }
        try await RealAPIServer.run { server in
            try await eachIsAcceptedStaysAsItIsAndIsRemoved(others.filter { !missing.contains($0) }, on: server)
        }
    }

    private func eachIsAcceptedStaysAsItIsAndIsRemoved(_ names: [String], on server: RealAPIServer) async throws {
        for (name, cloud, fields) in Self.examples where names.contains(name) {
            let addon = try #require(await addon(name, in: cloud, fields), "the files of \(name) are not at hand")
            let text = String(decoding: try JSONValue.array(addon.objects).encoded(), as: UTF8.self)
            #expect(!text.contains(/"image" : "[^":]*(:master|:latest)?"|__PILLAR__(DNS|LOCAL)|<YOUR/), "\(name)")
            _ = try await reconcile([addon], on: server)
            let versions = try await server.versions(
                of: addon.references.filter { $0.kind != "APIService" } + [AddonInventory.reference]
            )
            #expect(try await reconcile([addon], on: server) == [], "\(name)")
            let again = try await server.versions(
                of: addon.references.filter { $0.kind != "APIService" } + [AddonInventory.reference]
            )
            // The server itself goes on to write the status of a new definition.
            #expect(
                again.filter { versions[$0.key] != $0.value && !$0.key.hasPrefix("CustomRes") } == [:],
                "\(name)"
            )
            _ = try await reconcile([], on: server)
            let left = try await server.versions(of: addon.references).keys.sorted()
            #expect(left == addon.references.filter(\.holdsData).map(\.description).sorted(), "\(name)")
        }
    }

    private func flannelPrunesWhatItHasDropped(on server: RealAPIServer) async throws {
        let old = try #require(
            await addon(
                "flannel",
                in: "local",
                "networking: {flannel: {}}, addonOverrides: [{name: flannel, version: 0.18.1}]"
            )
        )
        let new = try #require(await addon("flannel", in: "local", "networking: {flannel: {}}"))
        _ = try await reconcile([old], on: server)
        let deleted = try await reconcile([new], on: server).filter { $0.action == .delete }.map(\.object.description)
        #expect(
            deleted == [
                "DaemonSet kube-system/kube-flannel-ds", "ConfigMap kube-system/kube-flannel-cfg",
                "ServiceAccount kube-system/flannel",
            ]
        )
        #expect(try await server.versions(of: new.references).count == new.objects.count)
    }

    private func theBuiltInOnesAreAccepted(on server: RealAPIServer) async throws {
        let addons = try [
            "", "kubeDNS: {provider: KubeDNS, upstreamNameservers: ['10.0.0.1:54']}, authorization: {alwaysAllow: {}}",
        ].map {
            try BuiltInAddonTests.addons(of: SampleSpecs.resolved($0))
        }
        _ = try await reconcile(addons[0], on: server)
        let deleted = try await reconcile(addons[1], on: server).filter { $0.action == .delete }.map(
            \.object.description
        )
        #expect(deleted == ["Deployment kube-system/coredns", "ConfigMap kube-system/coredns"])
    }
}
