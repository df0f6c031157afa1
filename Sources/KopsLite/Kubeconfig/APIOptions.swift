// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Foundation

/// How a command reaches the API server, if not at the address that the cluster has published.
struct APIOptions: ParsableArguments {
    @Option(help: "The URL by which the API server is reached, such as that of a tunnel.")
    var apiServer: String?
    @Flag(help: "Reach the API server as kubectl's context with the cluster's name does.")
    var useKubeconfig = false

    /// `file` is a kubeconfig to use in any case.
    func applied(to context: CommandContext, kubeconfig file: String? = nil) throws -> CommandContext {
        var world = RedirectedWorld(context.world)
        if let apiServer {
            let url = URLComponents(string: apiServer.contains("://") ? apiServer : "https://\(apiServer)")
            guard let url, url.scheme == "https", let host = url.host, !host.isEmpty, url.path.count <= 1,
                (1...65535).contains(url.port ?? 443)
            else {
                throw CommandFailure(
                    "--api-server: \"\(apiServer)\" is not a server's URL",
                    remedy: "write https://HOST or https://HOST:PORT"
                )
            }
            world.server = (host, url.port ?? 443)
        } else if useKubeconfig || file != nil {
            world.kubeconfig = { [environment = world.environment] name in
                if let path = file ?? KubectlConfiguration(environment: environment)?.file(withContext: name) {
                    return path
                }
                throw CommandFailure(
                    "kubectl has no context \(name)",
                    remedy: "run kopslite export kubeconfig \(name) --admin"
                )
            }
        } else {
            return context
        }
        var redirected = context
        redirected.world = world
        return redirected
    }
}
