// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import NodeTasks
import SystemPackage

/// The service that keeps a machine's clock right.
package enum TimeService: String, Codable, Sendable {
    case chrony
    case timesyncd = "systemd-timesyncd"
    /// One that the administrator has chosen, such as ntpsec.
    case other
}

/// Keeps the clock right with the service that the machine has, and installs one if it has none.
struct TimeBuilder: NodeBuilder {
    static let chrony: FilePath = "/etc/chrony/conf.d/kopslite.conf"
    static let timesyncd: FilePath = "/etc/systemd/timesyncd.conf.d/kopslite.conf"

    private static let services = ["chrony", "ntp", "ntpsec", "openntpd", "systemd-timesyncd"]

    func tasks(for context: NodeContext) throws -> [any NodeTask] {
        let config = context.config
        // A package of the spec takes the place of the machine's service, and a task leaves the clock to the operator.
        let stated = Self.services.first(where: config.hasPackage).map { TimeService(rawValue: $0) ?? .other }
        let service = stated ?? context.facts.timeService
        let isOperators = Self.services.contains {
            config.hasTask(.package($0)) || config.hasTask(.service("\($0).service"))
        }
        // A container has the clock of its host, and a sealed site may lack the package.
        guard let servers = config.timeServers, !context.facts.isContainer, service != .other, !isOperators,
            service != nil || !config.assetsSealed
        else { return [] }
        let name = (service ?? .timesyncd).rawValue
        let file =
            service == .chrony
            ? Declare.file(Self.chrony, text: servers.map { "server \($0) prefer iburst\n" }.joined())
            : Declare.file(Self.timesyncd, text: UnitText.render([("Time", ["NTP=" + servers.joined(separator: " ")])]))
        let files = servers.isEmpty ? [] : [file]
        let package = stated == nil ? [Declare.package(name, after: [.service(KubeletBuilder.service)])] : []
        return files + package + [
            Declare.service(
                "\(name).service",
                after: [.package(name)],
                restartOn: StartupFiles(by: .clock, among: files).ids
            )
        ]
    }
}
