// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core

/// Prints clusters and instance groups.
struct ObjectPrinter {
    let console: Console
    /// Whether documents are printed as one list, whatever their number.
    var isList = false
    /// As kops, JSON has one line for each object, and a comma between them.
    var dialect = Dialect.kopslite
    /// Whether kops puts brackets around the objects; `nil` if it does so for any number but one.
    var hasBrackets: Bool?

    /// Prints objects as they were declared, so that the same specs always give the same file.
    func documents(_ objects: [APIObject], format: OutputFormat) throws {
        try documents(objects.map(\.document), format: format)
    }

    /// Prints stored objects; in JSON, which scripts edit, each has the version that it may replace.
    func stored(_ objects: [APIObject], in repository: ClusterRepository, format: OutputFormat) throws {
        let shown = try objects.map { object in
            var shown = object
            if case .cluster(let cluster) = object { shown = .cluster(try dialect.showing(cluster, in: repository)) }
            if format == .json { shown.metadata.resourceVersion = object.resourceVersion }
            return shown
        }
        try documents(shown, format: format)
    }

    func documents(_ values: [JSONValue], format: OutputFormat) throws {
        let values = isList ? [JSONValue.array(values)] : values
        switch format {
        case .json where dialect == .kops:
            let lines = try values.map { String(decoding: try $0.encoded(pretty: false), as: UTF8.self) + "\n" }
            let text = lines.joined(separator: ",")
            let isBracketed = !isList && (hasBrackets ?? (values.count != 1))
            console.output(isBracketed ? "[\(text)]\n" : text)
        case .json:
            let value = values.count == 1 ? values[0] : .array(values)
            console.output(String(decoding: try value.encoded(), as: UTF8.self))
        case .yaml, .table: console.output(try YamlText.documents(values))
        }
    }

    func value(_ value: some Encodable, format: OutputFormat) throws {
        let bytes = try ClusterSecrets.encoded(value)
        if dialect == .kops, format == .json {
            return console.line(String(decoding: try JSONValue(parsing: bytes).encoded(pretty: false), as: UTF8.self))
        }
        guard format == .yaml else { return console.output(String(decoding: bytes, as: UTF8.self) + "\n") }
        console.output(try YamlText.document(try JSONValue(parsing: bytes)))
    }

    func clusters(_ clusters: [Cluster]) {
        let rows = clusters.map { cluster in
            let zones = Set(cluster.spec.subnets.map { $0.region ?? $0.zone }).subtracting([""]).sorted()
            return [cluster.metadata.name, cluster.spec.cloudProvider, zones.joined(separator: ",")]
        }
        console.output(Table(["NAME", "CLOUD", "ZONES"], rows: rows).text)
    }

    func groups(_ groups: [InstanceGroup], of cluster: Cluster) {
        let rows = groups.map { group in
            let spec = group.spec
            return [
                group.metadata.name, group.roleName, group.machineType,
                spec.minSize.map(String.init) ?? "-", spec.maxSize.map(String.init) ?? "-",
                Self.zones(of: group, in: cluster).joined(separator: ","),
            ]
        }
        console.output(Table(["NAME", "ROLE", "MACHINETYPE", "MIN", "MAX", "ZONES"], rows: rows).text)
    }

    /// The zones of a group's subnets, sorted and without duplicates.
    private static func zones(of group: InstanceGroup, in cluster: Cluster) -> [String] {
        cluster.spec.zones(of: group.completed(in: cluster, by: ProviderList.supported.of(cluster)))
    }
}

extension ObjectPrinter {
    /// A printer for a command that kops has too.
    init(in context: CommandContext, isList: Bool = false, hasBrackets: Bool? = nil) {
        self.init(console: context.console, isList: isList, dialect: context.dialect, hasBrackets: hasBrackets)
    }
}
