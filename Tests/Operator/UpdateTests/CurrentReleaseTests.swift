// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Testing

@testable import CommandTesting

/// The releases of the runtime, the CNI plugins and etcd that a cluster gets.
struct CurrentReleaseTests {
    @Test(arguments: ["1.33.7", "1.34.0", "1.35.0", "1.36.0"])
    func aNewClusterNamesThem(kubernetes: String) async {
        let result = await Bench().run(
            "create cluster demo.example.com --cloud local --kubernetes-version \(kubernetes) --dry-run -o yaml"
        )
        #expect(result.code == 0, "\(result.text)")
        for release in CurrentRelease.allCases {
            #expect(result.output.contains(release.version) == (kubernetes >= (release == .etcd ? "1.34" : "1.36")))
        }
    }

    @Test func anImageIsBakedWithTheEtcdOfNewClusters() {
        #expect(VersionPolicy.currentEtcd.release == CurrentRelease.etcd.version)
    }

    @Test func theOriginalFileKeepsWhatTheFirstUpdateHasDeclared() async {
        var bench = Bench()
        bench.files["a.yaml"] = await bench.run(
            "create cluster demo.example.com --cloud local --kubernetes-version 1.36.0 --file-repository \(RepositoryHTTP.url) --dry-run -o yaml"
        ).exited(0).output
        #expect(bench.files["a.yaml"]?.contains(CurrentRelease.containerd.version) == false)
        for line in ["create -f a.yaml", "update cluster demo.example.com --yes", "replace -f a.yaml"] {
            let result = await bench.run(line)
            #expect(result.code == 0, "\(result.text)")
        }
        let spec = await bench.run("get cluster demo.example.com -o yaml").exited(0).output
        #expect(spec.contains(CurrentRelease.containerd.version) && spec.contains(CurrentRelease.cniPlugins.version))
    }

    @Test func aMirrorInAnEditIsNotAssumedToHaveThem() async {
        let result = await Bench().run(
            "create cluster demo.example.com --cloud local --set spec.assets.fileRepository=\(RepositoryHTTP.url) --dry-run -o yaml"
        )
        #expect(
            result.code == 0 && !CurrentRelease.allCases.contains { result.output.contains($0.version) },
            "\(result.text)"
        )
    }

    @Test(arguments: [("2.3.8", []), ("2.3.7", ["2.3.8"]), ("2.3.4", ["2.3.8", "2.3.7"])])
    func aMirrorThatWasFilledForAnEarlierReleaseStillGivesItsContainerd(version: String, later: [String]) async {
        var bench = Bench()
        bench.fileRepository = RepositoryHTTP(lacking: [CurrentRelease.containerd.version] + later)
        let created = await bench.run(
            "create cluster demo.example.com --cloud local --kubernetes-version 1.36.0 --file-repository \(RepositoryHTTP.url) --yes"
        )
        #expect(created.code == 0, "\(created.text)")
        #expect(await bench.run("get cluster demo.example.com -o yaml").exited(0).output.contains(version))
    }

    @Test(arguments: [[], ["/containerd/", "/runc/", "/v1.9.1/"]])
    func aMirrorGivesWhatItHasAndARunningClusterKeepsThat(lacking: [String]) async {
        var bench = Bench()
        bench.fileRepository = RepositoryHTTP(lacking: lacking)
        let created = await bench.run(
            "create cluster demo.example.com --cloud local --image trixie --kubernetes-version 1.36.0 --file-repository \(RepositoryHTTP.url) --yes"
        )
        #expect(created.code == 0, "\(created.text)")
        #expect(created.notes.contains("the file repository lacks containerd") == !lacking.isEmpty)
        bench.fileRepository = RepositoryHTTP()
        let later = await bench.run("update cluster demo.example.com --yes").exited(0)
        #expect(later.text.contains("set spec.containerd.version to") == !lacking.isEmpty, "\(later.text)")
        let spec = await bench.run("get cluster demo.example.com -o yaml").exited(0).output
        for release in [CurrentRelease.containerd, .runc, .cniPlugins] {
            #expect(spec.contains(release.version) == lacking.isEmpty)
        }
    }
}
