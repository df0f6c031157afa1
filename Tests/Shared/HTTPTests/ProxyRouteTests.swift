// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import HTTP

/// Which requests go to a proxy.
@Suite struct ProxyRouteTests {
    private static let proxy = EgressProxy(url: "http://proxy.example.com:3128", excludes: ["a.org", "10.0.0.0/8"])

    private func route(_ url: String, _ proxy: EgressProxy? = nil, inheriting list: String = "") -> ProxyRoute {
        ProxyRoute(of: HTTPRequest(url: url), through: proxy, inheritedExcludes: list)
    }

    @Test func callsInsideTheClusterNeverDo() {
        let url = "https://api.internal.demo.example.com"
        var plain = HTTPRequest(url: url)
        plain.isDirect = true
        let identity = TLSIdentity(authorities: "a", certificate: "b", privateKey: "c")
        for request in [plain, HTTPRequest(url: url, identity: identity), HTTPRequest(url: url, address: "10.0.0.1")] {
            #expect(ProxyRoute(of: request, through: nil, inheritedExcludes: "").excludes == "*")
            #expect(ProxyRoute(of: request, through: Self.proxy, inheritedExcludes: "").excludes == "*")
        }
    }

    @Test(arguments: ["127.0.0.1", "127.0.0.53", "localhost", "[::1]", "169.254.169.254", "metadata.google.internal"])
    func theMachineAndItsMetadataNeedNotBeListed(_ place: String) {
        let host: String = place.filter { $0 != "[" && $0 != "]" }
        #expect(route("http://\(place):10248/healthz").excludes == host)
        #expect(route("http://\(place)", inheriting: "b.org, c.org").excludes == "\(host),b.org,c.org")
        #expect(route("http://\(place)", inheriting: "*").excludes == "*")
    }

    @Test(arguments: ["https://dl.k8s.io/a@localhost", "http://localhost@b.org/", "http://127.0.0.1.b.org"])
    func othersUseTheClustersProxyOrElseTheEnvironment(_ url: String) {
        #expect(route(url).proxy == nil && route(url).excludes == nil)
        let declared = route(url, Self.proxy, inheriting: "*")
        #expect(declared.proxy == Self.proxy.url && declared.excludes == "a.org,10.0.0.0/8")
    }

    @Test func anAddressInAnExcludedNetworkIsNamed() {
        #expect(route("http://10.1.2.3:9000/a", Self.proxy).excludes == "10.1.2.3,a.org,10.0.0.0/8")
    }
}
