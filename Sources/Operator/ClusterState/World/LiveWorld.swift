// SPDX-License-Identifier: Apache-2.0
package import Clouds
package import ClusterAPI
package import Foundation
package import HTTP
import ObjectStores
package import StateStore
import SystemPackage

/// The real clock, network, stores and clouds.
package struct LiveWorld: World {
    package let clock: any Clock<Duration> = ContinuousClock()
    package let environment = ProcessInfo.processInfo.environment
    /// A client that all operations share.
    package let http: any HTTPClient = CurlClient()

    private let providers: ProviderList

    package init(providers: ProviderList) { self.providers = providers }

    /// ssh, with the configuration file `$KOPSLITE_SSH_CONFIG` if that is set; root reaches this machine without it.
    package var shell: any RemoteShell {
        DirectShell(otherwise: OpenSSH(configuration: environment["KOPSLITE_SSH_CONFIG"]))
    }

    package var now: Date { Date() }

    /// `user@host`, with the user from the environment, unless `$KOPSLITE_AUTHOR` has another name.
    package var author: String {
        if let name = environment["KOPSLITE_AUTHOR"], !name.isEmpty { return name.onOneLine }
        let user = environment["SUDO_USER"] ?? environment["USER"] ?? environment["LOGNAME"] ?? NSUserName()
        return "\(user)@\(ProcessInfo.processInfo.hostName)"
    }

    /// `kopslite` in `$XDG_CONFIG_HOME`, or in `~/.config`.
    package var keyringDirectory: String? {
        func path(_ variable: String) -> String? { environment[variable].flatMap { $0.hasPrefix("/") ? $0 : nil } }
        return (path("XDG_CONFIG_HOME") ?? (path("HOME") ?? NSHomeDirectory()) + "/.config") + "/kopslite"
    }

    /// Opens a directory or bucket; a credentials file hides the operator's own credentials.
    package func store(at url: String, credentialsFile: String?) throws -> any StateStore {
        var context = StoreContext.live
        context.allowsPlainHTTP = environment["KOPSLITE_ALLOW_HTTP"] == "1"
        var file = credentialsFile
        if file == nil, let named = context.variable("KOPSLITE_CREDENTIALS").map(PrivateFile.init) {
            if named.isPipe { context.pipedCredentials = try named.read() }
        } else if file == nil, let own = OperatorTokens(in: self), own.isChosen(for: url) {
            file = own.path
        }
        return try openStore(url, context: file.map(context.using(credentialsFile:)) ?? context)
    }

    /// The file next to this program, or for the other architecture in `ARCH` or `../lib/kopslite/ARCH` beside it.
    package func agent(named name: String) throws -> [UInt8]? {
        let program = FilePath(try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe"))
        let architecture = Architecture(qualifying: name)
        for folder in architecture == .current ? [""] : ["\(architecture)/", "../lib/kopslite/\(architecture)/"] {
            let path = program.removingLastComponent().appending(folder + architecture.plain(name))
            if let bytes = try PrivateFile(path.string).read(limit: 1 << 30) { return bytes }
        }
        return nil
    }

    /// Asks the C library, which tells a name without an address from one that does not exist.
    package func isUnknownToResolver(_ name: String) async -> Bool {
        var found: UnsafeMutablePointer<addrinfo>?
        defer { if let found { freeaddrinfo(found) } }
        return getaddrinfo("\(name).", nil, nil, &found) == EAI_NONAME
    }

    package func cloud(named name: String) throws -> any Cloud {
        guard name == providers.embedded.name else {
            let refusal = providers.rules.refusal(of: name)
            throw CommandFailure(refusal.message, remedy: refusal.remedy)
        }
        return providers.embedded.cloud(
            caching: FilePath(FileManager.default.currentDirectoryPath).pushing(cacheDirectory)
        )
    }

    /// A client for the addresses that the control plane has published.
    package func kubeAPI(
        of cluster: ResolvedCluster,
        in repository: ClusterRepository
    ) async throws -> any KubernetesAPI {
        try await controlPlaneAccess(to: cluster, in: repository).client(http)
    }
}
