// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import HTTP

/// Asks the pods that serve, from this computer and through a Service of the type LoadBalancer.
struct LoadBalancerCheck {
    private static let service = "load-balancer"

    let namespace: ProbeNamespace
    let limit: Duration
    let port: Int

    func run() async throws -> TrafficCheck {
        try await namespace.addService(named: Self.service, type: "LoadBalancer", port: port)
        let host = try await namespace.poll(for: limit) {
            let service = try await namespace.api.get("\(namespace.path)/services/\(Self.service)")
            let ingress = service["status"]?["loadBalancer"]?["ingress"]?[0]
            return ingress?["ip"]?.string.map { $0.contains(":") ? "[\($0)]" : $0 } ?? ingress?["hostname"]?.string
        }
        guard let host = host.map({ port == 80 ? $0 : "\($0):\(port)" }) else {
            return failure(
                "the Service has got no address\(await namespace.lastWarning(about: Self.service)); check that a cloud"
                    + " controller runs, or give it longer with --deep-timeout"
            )
        }
        var last = ""
        // A new name takes a while to resolve, and new targets to count as healthy.
        let answered = try await namespace.poll(for: limit) {
            do {
                let response = try await namespace.world.http.send(HTTPRequest(url: "http://\(host)/small"))
                last = "another server answers, with the status \(response.status)"
                return String(decoding: response.body, as: UTF8.self).contains(namespace.name) ? true : nil
            } catch let error as FetchError {
                last = "\(error)"
                return nil
            }
        }
        guard answered == nil else { return TrafficCheck(.loadBalancer, .passed, "the pods answer at \(host)") }
        return failure(
            "the pods do not answer at \(host) (\(last)); every firewall must admit TCP port \(port) from this computer to"
                + " the load balancer, and the node ports from there to the nodes"
        )
    }

    private func failure(_ message: String) -> TrafficCheck { TrafficCheck(.loadBalancer, .failed, message) }
}
