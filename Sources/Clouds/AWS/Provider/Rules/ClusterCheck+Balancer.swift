// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

extension ClusterCheck {
    /// The problems of the certificate, the log and the subnets of the API's load balancer.
    func apiBalancerProblems() -> [SpecProblem] {
        guard let balancer = full.api?.loadBalancer else { return [] }
        let path = SpecPath("spec", "api", "loadBalancer")
        var problems: [SpecProblem] = []
        if let certificate = balancer.sslCertificate, !certificate.hasPrefix("arn:") {
            let remedy = "use the ARN of a certificate in ACM or IAM"
            problems.append(SpecProblem(path.key("sslCertificate"), "is not an ARN", remedy: remedy))
        }
        if let certificate = balancer.sslCertificate, let region = cluster.awsRegion,
            certificate.hasPrefix("arn:aws:acm:"), !certificate.hasPrefix("arn:aws:acm:\(region):")
        {
            let remedy = "use a certificate of the cluster's region"
            problems.append(SpecProblem(path.key("sslCertificate"), "is not in \(region)", remedy: remedy))
        }
        if balancer.sslPolicy != nil, balancer.sslCertificate == nil {
            let remedy = "set sslCertificate, or remove it"
            problems.append(SpecProblem(path.key("sslPolicy"), "needs a certificate", remedy: remedy))
        }
        if let log = balancer.accessLog, !DNSName.isSubdomain(log.bucket) {
            let remedy = "name an existing bucket, without s3://"
            problems.append(SpecProblem(path.key("accessLog").key("bucket"), "is not a bucket's name", remedy: remedy))
        }
        if let prefix = balancer.accessLog?.bucketPrefix, prefix.hasPrefix("/") || prefix.hasSuffix("/") {
            let field = path.key("accessLog").key("bucketPrefix")
            problems.append(SpecProblem(field, "starts or ends with a slash", remedy: "write it like logs/api"))
        }
        for number in balancer.subnets.indices {
            problems += subnetProblems(number, of: balancer, at: path.key("subnets").index(number))
        }
        return problems
    }

    private func subnetProblems(_ number: Int, of balancer: LoadBalancerSpec, at path: SpecPath) -> [SpecProblem] {
        let chosen = balancer.subnets[number]
        guard let subnet = full.subnets.first(where: { $0.name == chosen.name }) else {
            let remedy = "use a name from spec.subnets"
            return [SpecProblem(path.key("name"), "there is no subnet \"\(chosen.name)\"", remedy: remedy)]
        }
        var problems = Self.problems(ofID: chosen.allocationID, "eipalloc", at: path.key("allocationId"))
        func refuse(_ field: String, _ message: String, _ remedy: String) {
            problems.append(SpecProblem(path.key(field), message, remedy: remedy))
        }
        let earlier: [String] = balancer.subnets[..<number].map(\.name)
        if full.subnets.contains(where: { $0.zone == subnet.zone && earlier.contains($0.name) }) {
            refuse("name", "is the second subnet in \(subnet.zone)", "name one subnet in each zone")
        }
        if balancer.scope == .public, subnet.type == .private {
            refuse("name", "\(subnet.name) is private", "use a public or utility subnet, or the type Internal")
        }
        if balancer.scope == .internal, chosen.allocationID != nil {
            refuse("allocationId", "is only for a public load balancer", "remove it")
        }
        guard let address = chosen.privateIPv4Address else { return problems }
        let host = IPv4CIDR("\(address)/32")
        if balancer.scope == .public {
            refuse("privateIPv4Address", "is only for an internal load balancer", "remove it")
        } else if host.map({ subnet.cidr?.overlaps($0) ?? true }) != true {
            refuse("privateIPv4Address", "\"\(address)\" is not an address in \(subnet.name)", "use a free one there")
        }
        return problems
    }
}
