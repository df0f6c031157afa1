// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import KubeAPI
import TestSupport
import Testing

@testable import Catalogue
@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting

/// Which pods a changed ConfigMap restarts.
struct ConfigurationMarkTests {
    private let marks = ConfigurationMarks(of: Catalogue.standard)

    private static let readers: [JSONValue] = [
        ["volumes": [["configMap": ["name": "a"]]]],
        ["volumes": [["projected": ["sources": [["configMap": ["name": "a"]]]]]]],
        ["containers": [["envFrom": [["configMapRef": ["name": "a"]]]]]],
        ["initContainers": [["env": [["valueFrom": ["configMapKeyRef": ["name": "a", "key": "Corefile"]]]]]]],
    ]

    private func addon(_ text: String, pod: JSONValue, metadata: JSONValue = ["name": "a"]) -> Addon {
        let data: JSONValue = ["Corefile": .string(text)]
        let map: JSONValue = ["apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data]
        let spec: JSONValue = ["template": ["spec": pod]]
        let workload: JSONValue = [
            "apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": ["name": "b"], "spec": spec,
        ]
        return Addon(name: "own", objects: [map, workload])
    }

    private func restarts(from old: Addon, to new: Addon) throws -> [String] {
        Workload.restarts(from: old.objects, to: try marks.applied(to: new, after: old).objects)
    }

    /// Every history of four updates among three texts; a Corefile with `reload` is no exception.
    @Test(arguments: [false, true]) func podsRestartExactlyWhenTheyWouldMissAChange(isBuiltIn: Bool) throws {
        let texts = [". {\n log\n}", ". {\n cache\n}", ". {\n reload\n}"]
        for history in 0..<81 {
            let pod = Self.readers[history % Self.readers.count]
            var current = texts[0]
            var published = addon(current, pod: pod)
            for divisor in [1, 3, 9, 27] {
                let text = texts[history / divisor % 3]
                var rendered = addon(text, pod: pod)
                if isBuiltIn { rendered.origin = .builtIn }
                let next = try marks.applied(to: rendered, after: published)
                let isMissed = text != current
                #expect((next.objects[1] != published.objects[1]) == isMissed, "history \(history)")
                #expect(Workload.restarts(from: published.objects, to: next.objects).count == (isMissed ? 1 : 0))
                published = next
                current = text
            }
        }
    }

    @Test func aConfigMapThatIsReloadedOrNotReadRestartsNothing() throws {
        let others: [JSONValue] = [
            ["name": "a", "annotations": ["kopslite.io/reloaded": "true"]], ["name": "other"],
            ["name": "a", "namespace": "other"],
        ]
        for metadata in others {
            let old = addon("old", pod: Self.readers[0], metadata: metadata)
            let new = addon("new", pod: Self.readers[0], metadata: metadata)
            #expect(try restarts(from: old, to: new) == [])
        }
    }

    private func carrier(_ text: String, pod: JSONValue, name: String = "flannel") -> Addon {
        var addon = addon(text, pod: pod)
        (addon.name, addon.origin) = (name, .catalogue)
        return addon
    }

    @Test(arguments: readers.indices) func newPodsOfACarrierReadACopyFromTheFirstChangeOn(reader: Int) throws {
        let (old, new) = (carrier("old", pod: Self.readers[reader]), carrier("new", pod: Self.readers[reader]))
        #expect(try marks.applied(to: old, after: old) == old)
        let changed = try marks.applied(to: new, after: old)
        let copy = try #require(changed.objects.last)
        #expect(changed.objects[0] == new.objects[0] && copy["data"] == new.objects[0]["data"])
        #expect(
            copy.objectName.hasPrefix("a-") && Workload(changed.objects[1])?.configMaps.map(\.name) == [copy.objectName]
        )
        #expect(try marks.applied(to: new, after: changed) == changed, "it is rendered again")
        let later = try marks.applied(to: carrier("later", pod: Self.readers[reader]), after: changed)
        #expect(later.objects.count == 3 && later.objects[2].objectName != copy.objectName)
        #expect(try marks.applied(to: changed, after: later) == changed, "a revert")
        #expect(try marks.applied(to: old, after: later) == old, "a revert to the pods that read the original")
    }

    @Test func noCopyIsMadeForCiliumOrForPodsThatDoNotRoll() throws {
        let pod = Self.readers[0]
        let cilium = try marks.applied(to: carrier("new", pod: pod, name: "cilium"), after: carrier("old", pod: pod))
        var new = carrier("new", pod: pod)
        new.objects[1]["spec"]?["updateStrategy"] = ["type": "OnDelete"]
        #expect(
            try cilium.originals.isEmpty && marks.applied(to: new, after: carrier("old", pod: pod)).originals.isEmpty
        )
    }

    @Test func everyPodNetworkIsACarrier() {
        for entry in Catalogue.standard.entries where entry.isPodNetwork {
            #expect(carrier("", pod: [:], name: entry.name).isCarrier, "\(entry.name)")
        }
    }

    @Test func thePlanSaysThatOnDeleteRestartsNothing() throws {
        var new = addon("new", pod: Self.readers[0])
        new.objects[1]["spec"]?["updateStrategy"] = ["type": "OnDelete"]
        let lines = try restarts(from: addon("old", pod: Self.readers[0]), to: new)
        #expect(lines == ["the pods of DaemonSet b change only when you delete them, since its strategy is OnDelete"])
    }

    /// Whatever setting changes a ConfigMap, either pods restart or the entry says that they reload it.
    @Test(.tier(.addons), .enabled(if: AddonCorpus.folder != nil, Corpus.remedy))
    func everyConfigMapOfEveryEntryReachesItsPods() async throws {
        // Only a controller of EKS reads it.
        let unread = "amazon-vpc-cni"
        var tried: Set<String> = []
        for (name, cloud, fields) in RealCatalogueTests.examples {
            guard let old = try await RealCatalogueTests().addon(name, in: cloud, fields) else { continue }
            let reloads = Catalogue.standard.entries.filter { $0.name == name }.flatMap(\.reloads)
            #expect(try marks.applied(to: old, after: old) == old, "\(name)")
            for (index, object) in old.objects.enumerated() where object["kind"] == "ConfigMap" {
                var new = old
                new.objects[index]["data"] = ["changed": "by a setting"]
                let isExempt = reloads.contains(object.objectName) || object.objectName == unread
                let lines = try restarts(from: old, to: new)
                #expect(lines.isEmpty == isExempt, "\(name): \(object.objectName)")
                tried.insert(name)
            }
        }
        #expect(tried.isSuperset(of: ["calico", "flannel", "kube-router", "node-local-dns"]))
    }

    private static let settings: [(name: String, network: String, workloads: [String])] = [
        ("calico", "calico: {mtu: 1400}", ["DaemonSet kube-system/calico-node"]),
        ("calico", "calico: {allowIPForwarding: true}", ["DaemonSet kube-system/calico-node"]),
        (
            "cilium", "cilium: {enablePolicy: always}",
            ["DaemonSet kube-system/cilium", "Deployment kube-system/cilium-operator"]
        ),
    ]

    @Test(.tier(.addons), .enabled(if: AddonCorpus.folder != nil, Corpus.remedy))
    func aSettingThatIsOnlyInAConfigMapRestartsItsReaders() async throws {
        let real = RealCatalogueTests()
        for (name, network, workloads) in Self.settings where !AddonCorpus.missing.contains(name) {
            let old = try #require(await real.addon(name, in: "local", "networking: {\(name): {}}"))
            let new = try #require(await real.addon(name, in: "local", "networking: {\(network)}"))
            let expected: [String] = workloads.map { "the pods of \($0) restart" }
            #expect(try restarts(from: old, to: new) == expected, "\(network)")
        }
    }
}
