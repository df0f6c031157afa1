// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import CommandTesting

/// What a newcomer reads after a mistake.
@Suite struct FirstMistakeTests {
    private static let metal = "create cluster lab.example.com --cloud metal --network-cidr 10.0.0.0/24"

    @Test(arguments: [
        ("get nodes", "kopslite status"), ("get nodes", "kopslite get instances"),
        ("uninstall", "kopslite reset"),
        ("edit demo.example.com", "kopslite edit cluster"),
        ("export kubeconfig demo.example.com --admin --validity 1w", "the units s, m, h or d"),
        ("rolling-update demo.example.com --drain-timeout 10", "the units s, m, h or d"),
        ("update cluster --yse", "'--yes'? See kopslite update"),
        ("create cluster a.example.com --cloud metal --network-cidr 192.168.1.10/24", "write 192.168.1.0/24"),
        ("set cluster demo.example.com spec.etcdClusters[0].backupStore=s3://a", "did you mean backups.backupStore?"),
        ("explain backupStore", "etcdClusters[].backups.backupStore"),
        ("set cluster demo.example.com spec.etcdClusters[0].backups.backupStore=/mnt/backup", "is not used"),
        ("set cluster demo.example.com spec.kubeAPIServer.securePort=6443", "only supported on bare metal"),
        ("set cluster demo.example.com spec.nodeLoadBalancer.enabled=true", "only supported on bare metal"),
        ("\(metal) --set spec.kubeAPIServer.securePort=2379", "reserved for etcd"),
        ("\(metal) --set spec.kubeAPIServer.securePort=70000", "is not a port"),
        ("\(metal) --set spec.nodeLoadBalancer.enabled=true --set spec.kubeProxy.proxyMode=ipvs", "IPVS"),
    ])
    func theRemedyIsNamed(line: String, words: String) async throws {
        let result = try await Bench.withCluster().run(line).exited(words == "is not used" ? 0 : 1)
        #expect(result.notes.contains(words), "\(result.text)")
    }

    @Test func aRunningClusterKeepsItsAPIPort() async throws {
        let bench = try await Bench.withMetal()
        try await bench.succeed("set cluster demo.example.com spec.kubeAPIServer.securePort=6443")
        try await bench.succeed("update cluster demo.example.com --yes")
        try await bench.exportJoin("--instance-group control-plane-a --host 10.0.0.5")
        try await bench.succeed("unset cluster demo.example.com spec.kubeAPIServer.securePort")
        let result = await bench.run("update cluster demo.example.com --yes")
        #expect(result.code == 1 && result.notes.contains("cannot be changed from 6443"), "\(result.text)")
    }
}
