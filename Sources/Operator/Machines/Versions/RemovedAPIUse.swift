// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import ClusterState
import Foundation

/// Which of the APIs that a later minor release removes the API servers have served.
package struct RemovedAPIUse {
    /// What one API server's metrics say.
    package struct Count: Equatable {
        /// When the server has started, since it counts in memory.
        let since: Date
        /// Such as `flowschemas of flowcontrol.apiserver.k8s.io/v1beta3`, each with the minor that removes it.
        private(set) var removals: [String: Int] = [:]

        /// `nil` unless the text has a process's metrics, so that an error page does not pass for an empty count.
        init?(metrics: String) {
            let lines = metrics.utf8.split(separator: UInt8(ascii: "\n"))
            func samples(_ name: String) -> [Substring] {
                lines.filter { $0.starts(with: name.utf8) }.map { Substring($0) }
            }
            guard
                let start = samples("process_start_time_seconds ").first?.split(separator: " ").last.flatMap({
                    Double($0)
                })
            else { return nil }
            since = Date(timeIntervalSince1970: start)
            for sample in samples("apiserver_requested_deprecated_apis{") {
                let labels = sample.matches(of: /(\w+)="([^"]*)"/).reduce(into: [Substring: Substring]()) {
                    $0[$1.1] = $1.2
                }
                guard let minor = labels["removed_release"]?.split(separator: ".").last.flatMap({ Int($0) }) else {
                    continue
                }
                let api = [labels["group"], labels["version"]].compactMap(\.self).filter { !$0.isEmpty }.joined(
                    separator: "/"
                )
                removals["\(labels["resource"] ?? "") of \(api)"] = minor
            }
        }
    }

    package private(set) var warnings: [String] = []
    package private(set) var notes: [String] = []

    package init() {}

    /// Takes each server's count by its name, or why it has none.
    package init(_ counts: [String: Result<Count, CommandFailure>], before minor: Int) {
        var users: [String: [String]] = [:]
        var counted: [String] = []
        for (server, result) in counts.sorted(by: { $0.key < $1.key }) {
            switch result {
            case .failure(let failure):
                let reason = CommandFailure.reason(of: failure)
                warnings.append(
                    "it is not known whether \(server) has served APIs that Kubernetes 1.\(minor) removes: \(reason)"
                )
            case .success(let count):
                counted.append("\(server) since \(count.since.formatted(.iso8601))")
                for (api, removal) in count.removals where removal <= minor {
                    users["Kubernetes 1.\(removal) removes \(api)", default: []] += counted.suffix(1)
                }
            }
        }
        warnings += users.sorted { $0.key < $1.key }.map { removal, servers in
            "\(removal), which was requested from \(servers.joined(separator: ", ")); move its clients to a newer version"
        }
        guard !counted.isEmpty else { return }
        notes = [
            "The use of APIs that Kubernetes 1.\(minor) removes was counted by \(counted.joined(separator: ", "))."
        ]
    }

    /// Asks each API server at its own address, or else the one that the cluster's address leads to.
    package init(
        of cluster: ResolvedCluster,
        before minor: Int,
        in repository: ClusterRepository,
        _ world: any World
    ) async {
        let machines = cluster.machines.filter { $0.role == .controlPlane }.map(\.name)
        var counts: [String: Result<Count, CommandFailure>] = [:]
        do {
            let api = try await world.kubeAPI(of: cluster, in: repository)
            let servers = (api as? LiveKubeAPI)?.servers ?? [:]
            for machine in machines {
                let own: (any KubernetesAPI)? = machines.count == 1 ? api : servers[machine]
                counts[machine] = .failure(CommandFailure("it has no address of its own that can be reached from here"))
                if let own { counts[machine] = await Self.count(of: own) }
            }
            if machines.count > 1, counts.values.allSatisfy({ (try? $0.get()) == nil }) {
                counts["the API server behind the cluster's address"] = await Self.count(of: api)
            }
        } catch {
            counts["the control plane"] = .failure(
                CommandFailure(reasons: Array(CommandFailure.lines(of: error).prefix(1)))
            )
        }
        self.init(counts, before: minor)
    }

    private static func count(of api: any KubernetesAPI) async -> Result<Count, CommandFailure> {
        do {
            let count = Count(metrics: try await api.text(at: "/metrics"))
            return count.map(Result.success) ?? .failure(CommandFailure("its metrics cannot be parsed"))
        } catch {
            return .failure(CommandFailure(reasons: Array(CommandFailure.lines(of: error).prefix(1))))
        }
    }
}
