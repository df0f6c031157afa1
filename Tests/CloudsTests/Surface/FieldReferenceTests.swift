// SPDX-License-Identifier: Apache-2.0
import Core
import TestSupport
import Testing

@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite
@testable import NodeAPI

/// Writes `docs/reference/fields.md` from the tables of fields, and from what each cloud makes of every field.
struct FieldReferenceTests {
    private static let components: [String: Component] = [
        "kubelet": .kubelet, "masterKubelet": .kubelet, "kubeProxy": .proxy, "kubeAPIServer": .apiServer,
        "kubeControllerManager": .controllerManager, "kubeScheduler": .scheduler,
    ]

    private typealias Finding = (field: SpecField, status: FieldStatus)

    @Test(.tier(.integration)) func page() throws {
        let introduction = """
            # Spec fields

            <!-- Written by FieldReferenceTests; UPDATE_GOLDEN=1 make swift-tests rewrites it. -->

            These are the fields of `spec` in `kops.k8s.io/v1alpha2`; `kopslite explain` shows them one at a time. A field takes effect in
            the clouds that its row names. Elsewhere it is refused by its name, unless it only states what is so anyway. A harmless field that
            has no effect here gets a warning. `[]` stands for each element of a list. The default is what holds while a spec leaves the field
            out; `create cluster` writes some fields into a new spec.

            A duration takes Go's units and days, as in `1d12h`, and days are stored as hours. Other values with a time, such as those in
            `extraArgs` and `extraConfig`, take only Go's units.

            """
        let ofCluster = try findings(below: SpecField.named("cluster.spec"))
        let ofGroup = try findings(below: SpecField.named("instancegroup.spec"))
        expectDescriptions(of: ofCluster + ofGroup)
        var parts: [String] = [
            introduction, section("Cluster", ofCluster), section("InstanceGroup", ofGroup),
            "## Kubernetes' components\n",
            "These are the same in every cloud. A group has `kubelet` too. [`extraArgs`](../configure/customising.md#flags) sets any other flag.\n",
        ]
        for component in Component.allCases { parts.append(try flags(of: component)) }
        try expectGolden(parts.joined(separator: "\n"), "../../../docs/reference/fields.md")
    }

    /// The status of every field below an object, each before its own fields.
    private func findings(below parent: SpecField) throws -> [Finding] {
        var found: [Finding] = []
        for field in parent.children {
            let status = try FieldProbe(clouds: .supported).status(of: field)
            found.append((field: field, status: status))
            found += try findings(below: field)
        }
        return found
    }

    /// The fields that take effect somewhere have a sentence, and no others.
    private func expectDescriptions(of findings: [Finding]) {
        var supported: Set<String> = []
        for finding in findings {
            if case .supported = finding.status { supported.insert(finding.field.key) }
        }
        let described = Set(findings.filter { $0.field.description != nil }.map { $0.field.key })
        let lacking: [String] = supported.subtracting(described).sorted()
        let needless: [String] = described.subtracting(supported).sorted()
        #expect(lacking == [], "give these a sentence in Schema/Fields")
        #expect(needless == [], "these have a sentence, and take effect nowhere")
    }

    private static func row(_ cells: [String]) -> String {
        "| " + cells.map { $0.replacing("*", with: "\\*").replacing("<", with: "&lt;") }.joined(separator: " | ") + " |"
    }

    private func section(_ title: String, _ findings: [Finding]) -> String {
        var rows: [String] = [
            "## \(title)\n", "| Field | Type | What it does | Default | Clouds | Must be |",
            "|---|---|---|---|---|---|",
        ]
        var refused: [SpecProblem] = []
        var harmless: [SpecProblem] = []
        for (field, status) in findings where field.steps.count == 2 || Self.components[field.steps[1]] == nil {
            guard !(refused + harmless).contains(where: { $0.covers(field.steps) }) else { continue }
            let path = SpecPath(field.steps.map { $0 == "[]" ? SpecPath.Part.index(0) : SpecPath.Part.key($0) })
            switch status {
            case .ignored(let warning): harmless.append(SpecProblem(path, warning.message))
            case .refused(let problem): refused.append(SpecProblem(path, problem.message, remedy: problem.remedy))
            case .supported(let clouds, let values):
                let places = clouds.count == KnownClouds.supported.all.count ? "all" : clouds.joined(separator: ", ")
                let cells: [String] = [
                    "`\(field.path.dropFirst("spec.".count))`", field.typeName, field.description?.sentence ?? "",
                    field.description?.standard ?? "", places, values ?? "",
                ]
                rows.append(Self.row(cells))
            }
        }
        let reasons = Dictionary(grouping: refused) { $0.remedy?.hasPrefix("remove it") == false ? $0.remedy : nil }
        let lines = reasons.map { remedy, problems in
            "- " + problems.map { "`\($0.field)`" }.joined(separator: ", ") + (remedy.map { ": \($0)" } ?? "")
        }
        let warned = Dictionary(grouping: harmless, by: \.message).map { message, problems in
            "- " + problems.map { "`\($0.field)`" }.joined(separator: ", ") + ": "
                + message.trimmingPrefix("has no effect, since ")
        }
        rows += ["", "Refused in every cloud, with all that is below them:", ""]
        rows += lines.sorted()
        rows += ["", "Accepted with a warning:", ""]
        rows += warned.sorted()
        return rows.joined(separator: "\n") + "\n"
    }

    private func flags(of component: Component) throws -> String {
        let table = FlagTable.of(component)
        let names = Self.components.filter { $0.value == component }.keys.sorted().joined(separator: ", ")
        let own = table.settings.filter { $0.field != nil }.sorted { $0.field ?? "" < $1.field ?? "" }
        let rows = try own.filter(\.takesEffect).map { setting -> String in
            let place = setting.flag.map { "--\($0)" } ?? setting.key ?? setting.variable
            let from = setting.minors.lowerBound > 0 ? "from 1.\(setting.minors.lowerBound)" : ""
            let until = setting.minors.upperBound < .max ? "until 1.\(setting.minors.upperBound)" : ""
            let name = setting.field ?? ""
            let field = try SpecField.named("spec.\(table.section).\(name)")
            let description = field.description
            let own = [.int: "number", .flags: "list", .document: "object"][setting.kind] ?? "\(setting.kind)"
            let kind = field.typeName == "duration" ? "duration" : own
            let cells: [String] = [
                "`\(name)`", kind, description?.sentence ?? "", description?.standard ?? "",
                place.map { "`\($0)`" } ?? "", from + until,
            ]
            return Self.row(cells)
        }
        func list(_ title: String, _ settings: [ComponentSetting]) -> [String] {
            let lines = Dictionary(grouping: settings, by: \.remark).map { remark, settings in
                let names = settings.map { "`\($0.field ?? $0.flag.map { "--\($0)" } ?? $0.key ?? "")`" }
                return "- " + names.joined(separator: ", ") + (remark.isEmpty ? "" : ": \(remark)")
            }
            return lines.isEmpty ? [] : ["", title, ""] + lines.sorted()
        }
        let parts: [[String]] = [
            [
                "### \(names)\n",
                "| Field | Type | What it does | Default | Flag or key of \(component.rawValue) | Kubernetes |",
                "|---|---|---|---|---|---|",
            ], rows,
            list(
                "Refused unless they have the value that the cluster relies on:",
                table.settings.filter { $0.ours != nil }
            ),
            list("Accepted with a warning, because they have no effect:", own.filter(\.isIdle)),
            list(
                "Refused, because no supported release has them:",
                own.filter { !$0.minors.overlaps(KubernetesVersion.supportedMinors) }
            ),
            [""],
        ]
        return parts.joined().joined(separator: "\n")
    }
}

extension SpecProblem {
    fileprivate var field: String { steps.dropFirst().joined(separator: ".").replacing(".[]", with: "[]") }
}
