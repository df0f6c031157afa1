// SPDX-License-Identifier: Apache-2.0
import Clouds
import Core
import MetalProvider
import Testing

@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting
@testable import Machines
@testable import NodeAPI

/// What `spec.egressProxy` accepts, and what user-data gets from it.
@Suite struct EgressProxyTests {
    private func proxy(_ value: JSONValue) throws -> EgressProxy? {
        let document = SampleSpecs.setting(
            ["spec", "egressProxy"],
            to: value,
            in: SampleSpecs.base(in: MetalProvider())
        )
        let groups = try SampleSpecs.groups.map { try InstanceGroup(document: $0) }
        return try ResolvedCluster(Cluster(document: document), groups: groups, store: nil).egressProxy
    }

    private func refusal(_ value: JSONValue) -> String {
        do { _ = try proxy(value) } catch { return "\(error)" }
        return ""
    }

    @Test func theClusterIsExcludedWithoutBeingListed() throws {
        let value: JSONValue = [
            "httpProxy": ["host": "Proxy.example.com"], "excludes": "*.A.org, 10.0.0.0/16,,fd00::/8,localhost",
        ]
        let found = try #require(try proxy(value))
        let expected: Set<String> = [
            "localhost", "169.254.169.254", "demo.example.com", "cluster.local", ".svc", "10.64.0.0/24",
            "100.96.0.0/11", "100.64.0.0/13", ".a.org", "10.0.0.0/16", "fd00::/8", "10.0.0.1",
        ]
        #expect(found.url == "http://proxy.example.com:80")
        #expect(expected.isSubset(of: found.excludes))
        #expect(Set(found.excludes).count == found.excludes.count)
        #expect(try proxy([:]) == nil)
    }

    @Test(arguments: ["", "http://a.org", "a.org:3128", "a b", "a\nb", "$(id)", "10.0.0.300", "me:hunter2@a.org"])
    func aBadHostIsRefused(_ host: String) {
        let text = refusal(["httpProxy": ["host": .string(host)]])
        #expect(text.contains("spec.egressProxy.httpProxy.host: ") && !text.contains("hunter2"))
    }

    @Test(arguments: ["*", "a.org:443", "http://a.org", "10.0.0.0/33", "a\"b", "%h", "::1/129", "/"])
    func aBadExcludeIsRefused(_ entry: String) {
        let text = refusal(["httpProxy": ["host": "a"], "excludes": .string(entry)])
        #expect(text.contains("spec.egressProxy.excludes: "))
    }

    @Test(arguments: [-1, 0, 65536]) func aBadPortIsRefused(_ port: Int) {
        let text = refusal(["httpProxy": ["host": "a", "port": .int(port)]])
        #expect(text.contains("spec.egressProxy.httpProxy.port: "))
    }

    @Test func userDataHasItBeforeTheFirstDownloadAndOtherwiseNoTraceOfIt() throws {
        func script(_ proxy: EgressProxy?) throws -> String {
            try UserData.script(
                store: "s3://a",
                clusterName: "a.example.com",
                instanceGroup: "nodes",
                trust: [],
                nodeup: .init(
                    name: "nodeup",
                    sha256: "0",
                    size: nil,
                    path: "",
                    sources: ["https://a.org/nodeup"],
                    roles: []
                ),
                platform: "local",
                proxy: proxy
            )
        }
        let text = try script(EgressProxy(url: "http://b:80", excludes: ["c", "d"]))
        #expect(text.contains("\nset -eu\nexport HTTPS_PROXY='http://b:80'\n"))
        #expect(text.contains("export no_proxy='c,d'\n") && text.contains("\"egressProxy\""))
        let plain = try script(nil).lowercased()
        #expect(!plain.contains("proxy"))
    }

    @Test func cloudInitInstallsThePackageThroughIt() {
        let (config, proxy) = ("#\nwrite_files:\nruncmd:\n", EgressProxy(url: "http://b:80", excludes: ["a.org"]))
        let text = UserData.proxying(config, through: proxy, from: "https://apt.a.org/k")
        #expect(text.contains("    Acquire::https::Proxy \"http://b:80\";\n") && text.contains("runcmd:\n- [rm, -f, "))
        #expect(text.contains("Acquire::https::Proxy::apt.a.org \"DIRECT\";"))
        #expect(UserData.proxying(config, through: nil, from: "https://apt.a.org/k") == config)
    }
}
