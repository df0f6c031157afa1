// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState

/// Whether `validate cluster` tries real traffic, and how.
struct DeepOptions: ParsableArguments {
    @Flag(help: "Also try real traffic from a pod on each node, in a namespace that is removed afterwards.")
    var deep = false
    @Option(
        help:
            "The image of busybox for --deep; defaults to the one that the cluster names, or \(TrafficOptions.defaultImage)."
    )
    var deepImage: String?
    @Flag(help: "With --deep, also try a Service of the type LoadBalancer, which may cost money.")
    var deepLoadBalancer = false
    @Flag(help: "With --deep, also write and read a claim of the default StorageClass, which may cost money.")
    var deepClaim = false
    @Option(help: "How long --deep waits, such as 90s; by default 2m for pods, and 5m for a load balancer or a volume.")
    var deepTimeout: DurationArgument?
    @Option(
        help:
            "A kubeconfig whose user makes the checks, or with --deep only those of traffic; by default an administrator does."
    )
    var kubeconfig: String?

    func validate() throws {
        guard deep || (deepImage == nil && !deepLoadBalancer && !deepClaim && deepTimeout == nil)
        else { throw ValidationError("the options that begin with --deep- need --deep") }
        if let deepImage, deepImage.isEmpty || deepImage.contains(where: \.isWhitespace) {
            throw ValidationError("--deep-image must name an image, such as busybox:1.36")
        }
        if kubeconfig == "" { throw ValidationError("--kubeconfig must name a file") }
        if let deepTimeout, deepTimeout.duration <= .zero {
            throw ValidationError("--deep-timeout must be more than zero, such as 5m")
        }
    }

    /// `nil` without `--deep`.
    func traffic(for cluster: ResolvedCluster) -> TrafficOptions? {
        var options = TrafficOptions()
        options.image = deepImage ?? TrafficOptions.image(of: cluster).destination
        (options.checksLoadBalancer, options.checksClaim) = (deepLoadBalancer, deepClaim)
        (options.timeout, options.kubeconfig) = (deepTimeout?.duration, kubeconfig)
        return deep ? options : nil
    }
}
