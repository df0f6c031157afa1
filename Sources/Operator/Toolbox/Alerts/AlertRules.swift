// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
package import Core
import EtcdRecords
import Monitoring
import Validation

/// The alerts for Prometheus, with the thresholds that `validate` uses.
package struct AlertRules {
    /// Where the packages install the troubleshooting guide.
    package static let installedGuide = "file:///usr/share/doc/kopslite/troubleshooting.md"

    private static let parameters: KeyValuePairs<String, String> = [
        "FRESH": "(time() - \(Metric.protokubeHeartbeat.name) <= STALE_SECONDS)",
        "STALE_SECONDS": "\(Int(AgentStatus.patience))",
        "QUOTA_SHARE": "0.\(MemberReport.crowdedTenths)",
        "PROOF_SECONDS": "\(Int(BackupPolicy.standard.longestUnproven))",
        "RENEWAL_SECONDS": "\(Int(ExpiryWarning.generationNotice))",
        "NOTICE_SECONDS": "\(Int(ExpiryWarning.notice))",
    ]

    /// A rules file.
    package let file: JSONValue

    /// Makes the rules, each with a link into the troubleshooting guide at this URL.
    package init(guide: String) throws {
        let template = String(decoding: PackageResources.alerts_yaml, as: UTF8.self)
        let text = Self.parameters.reduce(template) { $0.replacing($1.key, with: $1.value) }
        let alerts = try YamlDocument.all(in: text, file: "alerts.yaml").map(\.value)
        let rules = alerts.map { alert -> JSONValue in
            var rule = alert
            let link = "\(guide)#\(alert["alert"]?.string?.lowercased() ?? "")"
            rule["labels"] = ["severity": alert["severity"] ?? ""]
            rule["annotations"] = ["summary": alert["summary"] ?? "", "runbook_url": .string(link)]
            rule["severity"] = nil
            rule["summary"] = nil
            return rule
        }
        file = ["groups": [["name": "kopslite", "rules": .array(rules)]]]
    }

    /// The same as an object of the Prometheus Operator.
    package var prometheusRule: JSONValue {
        [
            "apiVersion": "monitoring.coreos.com/v1", "kind": "PrometheusRule", "metadata": ["name": "kopslite"],
            "spec": file,
        ]
    }
}
