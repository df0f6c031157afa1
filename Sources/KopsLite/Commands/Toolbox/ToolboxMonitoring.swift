// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Core
import Toolbox

struct ToolboxMonitoring: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "monitoring",
        abstract: "Print the alert rules for Prometheus, or the dashboard for Grafana.",
        discussion: "Both are the same for every cluster, so this needs no state store."
    )

    enum Format: String, ExpressibleByArgument, CaseIterable {
        case rules
        case prometheusRule = "prometheus-rule"
        case dashboard
    }

    @Option(help: "A rules file, the same as a PrometheusRule object, or the dashboard.")
    var format = Format.rules
    @Option(name: .customLong("runbook-url"), help: "The URL of the troubleshooting guide, to which each alert links.")
    var guide = AlertRules.installedGuide

    func validate() throws {
        // Prometheus reads annotations as templates.
        guard guide.contains("://"), !guide.contains(where: { $0.isWhitespace || "#{}".contains($0) }) else {
            throw ValidationError(
                "--runbook-url needs a whole URL without spaces or #, such as https://example.com/guide"
            )
        }
    }

    func run(in context: CommandContext) async throws {
        let rules = try AlertRules(guide: guide)
        switch format {
        case .rules: context.console.output(try YamlText.document(rules.file))
        case .prometheusRule: context.console.output(try YamlText.document(rules.prometheusRule))
        case .dashboard: context.console.output(String(decoding: try Dashboard.document.encoded(), as: UTF8.self))
        }
    }
}
