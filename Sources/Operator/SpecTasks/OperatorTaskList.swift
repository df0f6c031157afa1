// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
import NodeBuilders
import NodeTasks

/// Turns `tasks`, `hooks` and `volumeMounts` of a cluster and one of its groups into the tasks of the group's machines.
package struct OperatorTaskList {
    private let cluster: ClusterSpec
    private let group: InstanceGroupSpec

    package init(of group: InstanceGroupSpec, in cluster: ClusterSpec) {
        self.cluster = cluster
        self.group = group
    }

    private var runtime: ContainerRuntime {
        cluster.containerRuntime?.runtime ?? cluster.kubernetesVersion.standardRuntime
    }

    /// The tasks in the order of their declaration.
    package func tasks() throws -> [OperatorTask] {
        var problems: [ItemProblem] = []
        let tasks = tasks(into: &problems)
        if let first = problems.first { throw SpecError(subject: "the tasks", problems: [first.problem]) }
        return tasks
    }

    fileprivate func tasks(into problems: inout [ItemProblem]) -> [OperatorTask] {
        var found: [(item: DeclaredItem, task: any DeclaredTask)] = []
        let reserved = ReservedObjects(of: group, in: cluster)
        for item in items(into: &problems) {
            do throws(ItemProblem) {
                let task = try item.parsed()
                if let (message, remedy) = reserved.refusal(of: task) { throw item.problem(message, remedy: remedy) }
                // A group's task takes the place of the cluster's.
                found.removeAll { $0.task.id == task.id && $0.item.isOfGroup != item.isOfGroup }
                guard !found.contains(where: { $0.task.id == task.id }) else {
                    throw item.problem("declares \(task.id) a second time", remedy: "keep one")
                }
                found.append((item, task))
            } catch {
                problems.append(error)
            }
        }
        guard problems.isEmpty, !found.isEmpty else { return [] }
        do throws(ItemProblem) {
            return try TaskOrder(runtime: runtime).arrange(found.map(\.item), named: found.map(\.task.id.name))
        } catch {
            problems.append(error)
            return []
        }
    }

    private func items(into problems: inout [ItemProblem]) -> [DeclaredItem] {
        var items: [DeclaredItem] = []
        func add(_ make: () throws(ItemProblem) -> [DeclaredItem]) {
            do { items += try make().flatMap(Self.withDropIns) } catch { problems.append(error) }
        }
        let hooks = HookUnits(runtime: runtime, rewrite: ImageRewrite(cluster), all: cluster.hooks + group.hooks)
        for (isOfGroup, tasks, units) in [(false, cluster.tasks, cluster.hooks), (true, group.tasks, group.hooks)] {
            func item(_ field: String, _ number: Int) -> DeclaredItem {
                DeclaredItem(path: SpecPath("spec", field).index(number), isOfGroup: isOfGroup, document: [:])
            }
            for (number, mount) in (isOfGroup ? group.volumeMounts : []).enumerated() {
                add { () throws(ItemProblem) in try mount.items(as: item("volumeMounts", number), in: group) }
            }
            for (number, task) in tasks.enumerated() {
                add { () throws(ItemProblem) in try own(task, as: item("tasks", number)) }
            }
            for (number, hook) in units.enumerated() {
                add { () throws(ItemProblem) in
                    let place = item("hooks", number)
                    return try has(hook.roles, place) ? [hooks.item(for: hook, number: number, as: place)] : []
                }
            }
        }
        return items
    }

    private func has(_ roles: [SpecRole], _ item: DeclaredItem) throws(ItemProblem) -> Bool {
        guard roles != [.bastion] else {
            throw item.problem(
                "has the role Bastion, but a bastion is not a node",
                remedy: "use its additionalUserData"
            )
        }
        return roles.isEmpty || roles.contains(group.role)
    }

    /// An element of `tasks`, which has `roles` and `before` besides what a tasks file has.
    private func own(_ document: JSONValue, as place: DeclaredItem) throws(ItemProblem) -> [DeclaredItem] {
        var item = place
        item.document = document
        func take(_ name: String) throws(ItemProblem) -> [String] {
            let value = document[name] ?? .null
            item.document[name] = nil
            let elements = value == .null ? [] : value.array ?? [value]
            guard elements.allSatisfy({ $0.string != nil }) else {
                throw place.problem("\(name): must be a list of names")
            }
            return elements.compactMap(\.string)
        }
        let roles = try take("roles").map { SpecRole($0) }
        guard !roles.contains(nil) else { throw place.problem("roles: must be a list of ControlPlane and Node") }
        let (before, after) = (try take("before"), try take("after"))
        item.before = before
        item.after = after
        if document.member(at: "file.secret") == true || document.member(at: "certificate.signer.keyset") != nil {
            throw place.problem(
                "would put a secret into the spec, which plans show",
                remedy: "create a secret, which machines get as a file below \(NodeConfig.secretsDirectory)"
            )
        }
        return try has(roles.compactMap(\.self), place) ? [item] : []
    }

    /// Makes a file of each drop-in, since only then is it removed again, and limits a service that could run for ever.
    private static func withDropIns(_ item: DeclaredItem) -> [DeclaredItem] {
        guard let service = item.document["service"], let name = service["name"]?.string, service["ensure"] != "absent",
            (try? item.parsed()) != nil
        else { return [item] }
        var dropIns = service["dropIns"]?.object ?? [:]
        let lines = UnitLines(service["definition"]?.string ?? "")
        if lines.values(of: "Type").last == "oneshot", !lines.hasAny(of: "TimeoutStartSec", "TimeoutSec") {
            dropIns["00-kopslite-timeout.conf"] = .string(UnitText.render([("Service", ["TimeoutStartSec=5min"])]))
        }
        var rest = item
        rest.document["service"]?["dropIns"] = nil
        let files = dropIns.sorted { $0.key < $1.key }.map { file, text in
            let path = "/etc/systemd/system/\(name).d/\(file)"
            return DeclaredItem(
                path: item.path,
                isOfGroup: item.isOfGroup,
                document: ["file": ["path": .string(path), "contents": text]]
            )
        }
        return files + [rest]
    }
}

/// Checks the operator's tasks by making them.
package struct OperatorTaskRules: TaskRules {
    package init() {}

    package func problems(of group: InstanceGroup?, in cluster: Cluster) -> [SpecProblem] {
        let specs =
            group.map { [$0.spec] } ?? InstanceRole.allCases.map { InstanceGroupSpec(role: $0, size: 1, subnets: []) }
        let all = specs.filter { !$0.role.isBastion }.flatMap { Self.problems(of: $0, in: cluster.spec) }
        guard let group else { return all.map(\.problem).reduce(into: []) { if !$0.contains($1) { $0.append($1) } } }
        // What is wrong with the cluster's tasks alone is reported there.
        let known = Self.problems(
            of: InstanceGroupSpec(role: group.spec.role.role, size: 1, subnets: []),
            in: cluster.spec
        )
        return all.filter { !known.map(\.problem).contains($0.problem) || $0.isOfGroup }.map { found in
            found.isOfGroup
                ? found.problem : SpecProblem(SpecPath("spec"), "does not go with the cluster's \(found.problem)")
        }
    }

    private static func problems(of group: InstanceGroupSpec, in cluster: ClusterSpec) -> [ItemProblem] {
        var problems: [ItemProblem] = []
        _ = OperatorTaskList(of: group, in: cluster).tasks(into: &problems)
        return problems
    }
}
