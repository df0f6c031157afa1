// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import KubeAPI

/// The result of one check of `validate cluster --deep`.
package struct TrafficCheck: Sendable, Equatable {
    package enum Kind: String, Sendable, CaseIterable {
        case pods, mtu, service, dns, api, logs, exec, metadata
        case loadBalancer = "load-balancer"
        case claim
        /// Only where policies should be enforced.
        case policy
        /// The removal of the checks' namespace; it is only listed if it has not worked.
        case cleanup
    }

    package enum Status: String, Sendable {
        case passed
        /// It was tried, and does not work.
        case failed
        /// It could not be tried, or not on every node.
        case unchecked
        /// The cluster has nothing of the kind, such as a second node.
        case skipped
    }

    package var kind: Kind
    package var status: Status
    package var message: String

    package init(_ kind: Kind, _ status: Status, _ message: String) {
        (self.kind, self.status, self.message) = (kind, status, message)
    }

    /// The check that an error has kept from being made.
    package init(_ kind: Kind, preventedBy error: any Error) {
        self.init(kind, .unchecked, "could not check: \(Self.reason(for: error))")
    }

    package static func reason(for error: any Error) -> String {
        let text = CommandFailure.reason(of: error)
        guard isRefusal(error) else { return text }
        if (error as? KubeError)?.code == 401 {
            return text + "; the credentials are wrong or have expired, so renew them"
        }
        // The authorizer names the user; a policy answers with the same status.
        if text.contains("is forbidden: User") { return text + "; use credentials with these rights" }
        return text + "; use credentials with these rights, and let admission policies admit the namespaces with the"
            + " label \(TrafficOptions.namespaceLabel)"
    }

    /// Whether the API server has refused a request because of who sent it, or by a policy.
    package static func isRefusal(_ error: any Error) -> Bool {
        guard let error = error as? KubeError else { return false }
        return [401, 403].contains(error.code) || error.message.contains("denied")
    }

    /// The first few of some names, and how many more there are.
    package static func listing(_ names: [String], separator: String = ", ") -> String {
        names.prefix(4).joined(separator: separator) + (names.count > 4 ? " and \(names.count - 4) more" : "")
    }
}

/// What `validate cluster --deep` tries, and how.
package struct TrafficOptions: Sendable {
    package static let defaultImage = "registry.k8s.io/e2e-test-images/busybox:1.36.1-1"
    /// The cluster annotation that names another default.
    package static let imageAnnotation = "kopslite.io/deep-image"
    /// The label of the namespaces in which the checks run.
    package static let namespaceLabel = "kopslite.io/validate"

    package var image = defaultImage
    package var checksLoadBalancer = false
    package var checksClaim = false
    package var checksPolicy = false
    /// The limit for each wait; `nil` for two minutes, or five where the cloud has to create something.
    package var timeout: Duration?
    /// The file whose user makes the checks; `nil` for an administrator.
    package var kubeconfig: String?

    package init() {}

    /// The image that a cluster's checks use by default, by its own name and as the cluster pulls it.
    package static func image(of cluster: ResolvedCluster) -> (source: String, destination: String) {
        if let stated = cluster.cluster.metadata.annotations[imageAnnotation] { return (stated, stated) }
        return (defaultImage, ImageRewrite(cluster.cluster.spec)?.applied(to: defaultImage) ?? defaultImage)
    }

    package var podTimeout: Duration { timeout ?? .seconds(120) }
    package var cloudTimeout: Duration { timeout ?? .seconds(300) }

    package var kinds: [TrafficCheck.Kind] {
        [.pods, .mtu, .service, .dns, .api, .logs, .exec, .metadata] + (checksLoadBalancer ? [.loadBalancer] : [])
            + (checksClaim ? [.claim] : []) + (checksPolicy ? [.policy] : [])
    }
}
