// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials

/// The values of a machine's metrics at one moment.
///
/// - Source: Prometheus' text exposition format 0.0.4.
package struct MetricSamples: Sendable {
    private let machine: String
    /// By the values of their labels, since node-exporter refuses a series that appears twice.
    private var values: [Metric: [[String]: Double]] = [:]

    package init(of machine: String) { self.machine = machine }

    /// Sets a series, whose labels are in the order of ``Metric/labels``; `nil` leaves it out.
    package mutating func set(_ metric: Metric, _ labels: [String] = [], to value: Double?) {
        if let value, value.isFinite { values[metric, default: [:]][labels] = value }
    }

    package mutating func set(_ metric: Metric, _ labels: [String] = [], count: (some BinaryInteger)?) {
        set(metric, labels, to: count.map { Double($0) })
    }

    package mutating func set(_ metric: Metric, _ labels: [String] = [], time: Date?) {
        set(metric, labels, to: time?.timeIntervalSince1970.rounded(.down))
    }

    package mutating func set(_ metric: Metric, _ labels: [String] = [], isTrue: Bool?) {
        set(metric, labels, to: isTrue.map { $0 ? 1 : 0 })
    }

    package var text: String {
        var lines: [String] = []
        for metric in Metric.allCases {
            guard let series = values[metric] else { continue }
            lines += ["# HELP \(metric.name) \(metric.help)\n", "# TYPE \(metric.name) \(metric.type)\n"]
            lines += series.map { labels, value in
                let pairs = zip(["machine"] + metric.labels, [machine] + labels).map { "\($0)=\"\(Self.escaped($1))\"" }
                let number = Int64(exactly: value).map { "\($0)" } ?? "\(value)"
                return "\(metric.name){\(pairs.joined(separator: ","))} \(number)\n"
            }.sorted()
        }
        return lines.joined()
    }

    private static func escaped(_ text: String) -> String {
        text.unicodeScalars.map { scalar in
            switch scalar {
            case "\\", "\"": "\\\(scalar)"
            case "\n": "\\n"
            default: "\(scalar)"
            }
        }.joined()
    }
}
