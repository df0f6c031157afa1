// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import Testing

@testable import CommandTesting

/// Whoever owns a mirror does not choose a file, even one that the cluster has never used.
@Suite("a hostile mirror") struct HostileMirrorTests {
    private let update = "update cluster demo.example.com --yes"
    private let kubelet = "v1.34.3/bin/linux/amd64/kubelet"
    private let official = "https://dl.k8s.io/release"

    /// What a faithful mirror says about a file.
    private func digest(of path: String) throws -> String {
        let request = HTTPRequest(url: "\(RepositoryHTTP.url)/\(path).sha256", decompresses: true)
        return String(decoding: try RepositoryHTTP().send(request).body.prefix(64), as: UTF8.self)
    }

    /// The official digests of Kubernetes 1.34.3 and 1.34.4, etcd and the CNI plugins, by URL.
    private func officialSites() throws -> [String: String] {
        var sites: [String: String] = [:]
        let images = ["proxy", "apiserver", "controller-manager", "scheduler"].map { "kube-\($0).tar" }
        for version in ["1.34.3", "1.34.4"] {
            for file in ["kubelet", "kubectl"] + images {
                let path = "v\(version)/bin/linux/amd64/\(file)"
                sites["\(official)/\(path).sha256"] = try digest(of: path)
            }
        }
        let cni = "v1.1.1/cni-plugins-linux-amd64-v1.1.1.tgz"
        sites["https://github.com/containernetworking/plugins/releases/download/\(cni).sha256"] =
            try digest(of: "binaries/cni-plugins/\(cni)")
        sites["https://github.com/etcd-io/etcd/releases/download/v3.5.26/SHA256SUMS"] =
            try digest(of: "binaries/etcd/v3.5.26/etcd-v3.5.26-linux-amd64.tar.gz")
        return sites
    }

    /// An unpublished cluster whose files come from somebody else's mirror, which is faithful so far.
    private func declared() async throws -> Bench {
        var bench = Bench(agents: ["nodeup": [1], "protokube": [2]])
        bench.environment["KOPSLITE_TRUSTED_REPOSITORIES"] = nil
        bench.fileRepository.elsewhere = try officialSites()
        for (name, bytes) in bench.agents {
            bench.fileRepository.elsewhere["\(RepositoryHTTP.url)/kopslite/linux/amd64/\(name).sha256"] = bytes.sha256
        }
        let versions = "--kubernetes-version 1.34.3 --etcd-version 3.5.26"
        try await bench.succeed("\(Bench.createMetal) \(versions) --file-repository \(RepositoryHTTP.url)")
        return bench
    }

    @Test("the suggested command accepts the files that were shown, names them, and accepts no others")
    func changedAgain() async throws {
        var bench = try await declared()
        let url = "\(RepositoryHTTP.url)/\(kubelet).sha256"
        bench.fileRepository.elsewhere[url] = "one".utf8.sha256
        let accept = try #require(Remedy.commands(in: await bench.run(update).exited(1).notes).first)
        bench.fileRepository.elsewhere[url] = "two".utf8.sha256
        await bench.refuse(accept, saying: "changed again", "two".utf8.sha256)
        bench.fileRepository.elsewhere[url] = "one".utf8.sha256
        #expect(try await bench.succeed(accept).contains("accept: \(kubelet) has the SHA-256 \("one".utf8.sha256)"))
    }

    @Test("a faithful mirror needs no option; each witness is asked once, and only about new files")
    func faithful() async throws {
        let bench = try await declared()
        try await bench.succeed(update)
        let first = bench.fileRepository.requests.all
        #expect(Set(first).count == first.count, "\(first)")
        #expect(first.filter { $0.hasPrefix("https://") }.count == 8, "\(first)")
        try await bench.succeed(update)
        let second = bench.fileRepository.requests.all.dropFirst(first.count)
        #expect(second.allSatisfy { $0.hasPrefix(RepositoryHTTP.url) }, "\(second)")
    }

    @Test(
        "an altered file is refused before its first use, and is not copied either",
        arguments: [
            "kubelet", "kube-apiserver.tar", "cni-plugins-linux-amd64-v1.1.1.tgz", "etcd-v3.5.26-linux-amd64.tar.gz",
        ]
    )
    func altered(_ file: String) async throws {
        var bench = try await declared()
        bench.fileRepository.replaced = file
        for line in [update, "get assets demo.example.com", "bundle demo.example.com --out /nowhere"] {
            await bench.refuse(line, saying: "/\(file) has the SHA-256 ", "repository, but ")
        }
    }

    @Test("an agent has to be the one next to the CLI")
    func agents() async throws {
        var bench = try await declared()
        bench.agents = ["nodeup": [3]]
        await bench.refuse(update, saying: "amd64/nodeup has", "amd64/protokube has", "nothing next to this program")
    }

    @Test("an upgrade gets neither an altered file nor a genuine one of an older release")
    func upgrade() async throws {
        var bench = try await declared()
        try await bench.succeed(update)
        try await bench.edit("all", "1.34.3", "1.34.4")
        let path = "v1.34.4/bin/linux/amd64/kubelet"
        let (genuine, older) = (try digest(of: path), try digest(of: kubelet))
        for offered in ["altered".utf8.sha256, older] {
            bench.fileRepository.elsewhere["\(RepositoryHTTP.url)/\(path).sha256"] = offered
            await bench.refuse(update, saying: "\(path) has the SHA-256 \(offered)", genuine)
        }
        bench.fileRepository.elsewhere["\(RepositoryHTTP.url)/\(path).sha256"] = nil
        try await bench.succeed(update)
    }

    @Test("a file that its site does not confirm is published only on request, and is known from then on")
    func unconfirmed() async throws {
        var bench = try await declared()
        bench.fileRepository.elsewhere["\(official)/\(kubelet).sha256"] = nil
        let genuine = try digest(of: kubelet)
        await bench.refuse(update, saying: genuine, "nothing at \(official)/\(kubelet).sha256")
        #expect(
            try await bench.obey(update).map { $0.hasPrefix("\(update) --accept-new-digests --expect-digests ") } == [
                true
            ]
        )
    }

    @Test("an image that the mirror adds has no witness, even under the path of an official file")
    func addedImage() async throws {
        var bench = try await declared()
        let genuine = try digest(of: kubelet)
        bench.fileRepository.elsewhere["\(RepositoryHTTP.url)/assets.lock.json"] = """
            {"assets": [{"name": "pause", "kind": "image", "image": "pause:1", "path": "\(kubelet)", "sha256": "\(genuine)"}]}
            """
        await bench.refuse(update, saying: genuine, "no official site can confirm it")
    }

    @Test("only the repositories that the operator names need no witness")
    func trusted() async throws {
        var bench = try await declared()
        bench.fileRepository.replaced = "kubelet"
        bench.environment["KOPSLITE_TRUSTED_REPOSITORIES"] = "http://10.0.0.1"
        await bench.refuse(update, saying: kubelet)
        bench.environment["KOPSLITE_TRUSTED_REPOSITORIES"] = "http://10.0.0.1 \(RepositoryHTTP.url)/"
        try await bench.succeed(update)
    }

    @Test("a known file cannot get another size, with which machines would refuse it from any source")
    func changedSize() async throws {
        var bench = try await declared()
        let (url, genuine) = ("\(RepositoryHTTP.url)/assets.lock.json", try digest(of: kubelet))
        let locks = [10, 11].map { size in
            """
            {"assets": [{"name": "kubelet", "kind": "file", "path": "\(kubelet)", "sha256": "\(genuine)", "size": \(size)}]}
            """
        }
        bench.fileRepository.elsewhere[url] = locks[0]
        try await bench.succeed(update)
        bench.fileRepository.elsewhere[url] = locks[1]
        await bench.refuse(update, saying: kubelet, "another size")
    }

    @Test("a file with an odd path is left out", arguments: ["../odd.tar", "/odd.tar", "a/odd.tar?b", "a b/odd.tar"])
    func oddPath(_ path: String) async throws {
        var bench = try await declared()
        let genuine = try digest(of: kubelet)
        bench.fileRepository.elsewhere["\(RepositoryHTTP.url)/assets.lock.json"] = """
            {"assets": [{"name": "pause", "kind": "image", "image": "pause:1", "path": "\(path)", "sha256": "\(genuine)"}]}
            """
        try await bench.succeed(update)
        let listed = try await bench.succeed("get assets demo.example.com")
        #expect(!listed.contains("odd.tar"), "\(listed)")
    }
}
