// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Validation

extension ValidationReport {
    /// Prints the report as kops does.
    func print(for cluster: ResolvedCluster, format: OutputFormat, to console: Console) throws {
        switch format {
        case .table: printTable(for: cluster, to: console)
        case .yaml: console.output(try YamlText.document(value))
        case .json: console.output(String(decoding: try value.encoded(), as: UTF8.self))
        }
    }

    /// Prints only the members that kops' report has; the warnings go to standard error.
    func printAsKops(format: OutputFormat, in context: CommandContext) throws {
        for problem in warnings + leftovers {
            context.console.note("warning: \(problem.kind) \(problem.name): \(problem.message)")
        }
        try ObjectPrinter(in: context).documents([KopsShapes.validation(value)], format: format)
    }

    private func printGroups(of cluster: ResolvedCluster, to console: Console) {
        console.line("INSTANCE GROUPS")
        let groups = cluster.groups.map { group in
            let spec = group.spec
            return [
                group.metadata.name, group.roleName, group.machineType,
                spec.minSize.map(String.init) ?? "-", spec.maxSize.map(String.init) ?? "-",
                spec.subnets.joined(separator: ","),
            ]
        }
        console.output(Table(["NAME", "ROLE", "MACHINETYPE", "MIN", "MAX", "SUBNETS"], rows: groups).text)
        console.line()
    }

    private func printTable(for cluster: ResolvedCluster, to console: Console) {
        // Types, sizes and subnets say nothing about machines that an operator brings.
        if cluster.launching.providesMachines { printGroups(of: cluster, to: console) }
        console.line("NODE STATUS")
        let rows = nodes.map { [$0.name, $0.role, $0.isReady ? "True" : "False"] }
        console.output(Table(["NAME", "ROLE", "READY"], rows: rows).text)
        console.line()
        if !backups.isEmpty {
            console.line("ETCD BACKUPS")
            console.output(Table(["CLUSTER", "BACKUPS"], rows: backups.map { [$0.etcdCluster, $0.text] }).text)
            console.line()
        }
        if !warnings.isEmpty {
            console.line("WARNINGS")
            console.output(Self.table(warnings))
            console.line()
        }
        if !leftovers.isEmpty {
            console.line("LEFTOVERS")
            console.output(Self.table(leftovers))
            console.line()
        }
        if !checks.isEmpty {
            console.line("TRAFFIC")
            let rows = checks.enumerated().map { index, check in
                let isRepeated = check.status == .unchecked && index > 0 && checks[index - 1].message == check.message
                return [
                    check.kind.rawValue, check.status.rawValue,
                    isRepeated ? "could not check, for the same reason" : check.message,
                ]
            }
            console.output(Table(["CHECK", "STATUS", "MESSAGE"], rows: rows, isSorted: false).text)
            console.line()
        }
        guard !isValid else { return console.line("Your cluster \(cluster.name) is ready") }
        if !problems.isEmpty {
            console.line("VALIDATION ERRORS")
            console.output(Self.table(problems))
            console.line()
        }
        console.line(hasFailed ? "Validation Failed" : "Validation Incomplete: could not check everything")
    }

    private static func table(_ problems: [Problem]) -> String {
        Table(["KIND", "NAME", "MESSAGE"], rows: problems.map { [$0.kind, $0.name, $0.message] }).text
    }

    private var value: JSONValue {
        let nodes = nodes.map { node in
            JSONValue.object([
                "name": .string(node.name), "zone": .string(node.zone), "role": .string(node.role),
                "hostname": .string(node.hostname), "status": node.isReady ? "True" : "False",
            ])
        }
        let backups = backups.map { row in
            JSONValue.object(["name": .string(row.etcdCluster), "backups": .string(row.text)])
        }
        // Scripts take a cluster without failures for ready.
        let open = checks.filter { $0.status == .failed || $0.status == .unchecked }.map { check -> JSONValue in
            [
                "type": check.status == .failed ? "Traffic" : "Unchecked", "name": .string(check.kind.rawValue),
                "message": .string(check.message),
            ]
        }
        var value: JSONValue = [
            "failures": .array(problems.map(\.value) + open), "warnings": .array(warnings.map(\.value)),
            "nodes": .array(nodes),
            "etcd": .array(backups),
            "leftovers": .array(leftovers.map(\.value)),
        ]
        if !checks.isEmpty { value["checks"] = .array(checks.map(\.value)) }
        return value
    }
}

extension TrafficCheck {
    fileprivate var value: JSONValue {
        ["name": .string(kind.rawValue), "status": .string(status.rawValue), "message": .string(message)]
    }
}

extension ValidationReport.Problem {
    var value: JSONValue {
        ["type": .string(kind), "name": .string(name), "message": .string(message)]
    }
}
