// SPDX-License-Identifier: Apache-2.0
import Core
import TestSupport
import Testing

@testable import Catalogue
@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting
@testable import NodeAPI
@testable import NodeBuilders

/// What the components of a control-plane machine start with.
struct ComponentStart {
    private let node: SampleNode
    private let proxy: KubeProxySettings

    init(of cluster: ResolvedCluster) throws {
        node = try SampleNode(.controlPlane, of: cluster)
        proxy = KubeProxySettings(config: node.inputs.config, hasOwnPodRange: true)
    }

    func arguments(of component: Component) throws -> [String] {
        switch component {
        case .proxy: return proxy.arguments
        case .kubelet:
            let unit = try #require(node.texts()["file:/etc/systemd/system/kubelet.service"])
            return unit.split(whereSeparator: \.isWhitespace).map {
                $0.replacing("\"", with: "").replacing("%%", with: "%")
            }
            .filter { $0.hasPrefix("--") && $0.contains("=") && !$0.hasPrefix("--signal") }.map(String.init)
        default:
            let command = try node.document("/\(component.rawValue).json").member(at: "spec.containers")?[0]?["command"]
            return (command?.array ?? []).dropFirst().compactMap(\.string)
        }
    }

    func configuration(of component: Component) throws -> JSONValue {
        component == .proxy ? proxy.configuration() : try node.document("/var/lib/kubelet/config.json")
    }
}

struct ComponentTableTests {
    @Test(arguments: Component.allCases) func everyFieldOfKopsHasARow(component: Component) {
        let table = FlagTable.of(component)
        let fields = Set(table.settings.compactMap(\.field).filter { !$0.contains(".") })
        #expect(fields.symmetricDifference((Schema.kops.types[table.section] ?? [:]).keys) == [])
    }

    @Test(.tier(.integration), arguments: ["1.20.3", "1.34.3"]) func everyRowReachesItsComponent(version: String) throws
    {
        let cluster = try ComponentExamples.cluster(withAllOf: version)
        let start = try ComponentStart(of: cluster)
        for component in Component.allCases {
            let (arguments, configuration) = (
                try start.arguments(of: component), try start.configuration(of: component)
            )
            for (setting, value) in ComponentExamples.all(of: component, in: cluster.kubernetesVersion.minor) {
                if let key = setting.key {
                    #expect(
                        configuration.member(at: key) == (key == "featureGates" ? ["AllBeta": true] : value),
                        "\(component) \(key)"
                    )
                } else {
                    let text = (value.array?.first ?? value.object?.values.first ?? value).scalarText ?? "?"
                    let own = arguments.filter { $0.hasPrefix("--\(setting.flag ?? "")=") }
                    #expect(own.contains { $0.contains(text) }, "\(component) \(setting.flag ?? ""): \(own)")
                }
            }
        }
    }

    /// An operator who copies our own value from a machine is not refused.
    @Test(arguments: Component.allCases) func whatTheTableCallsOursIsOurs(component: Component) throws {
        let start = try ComponentStart(of: SampleSpecs.resolved("encryptionConfig: true"))
        for argument in try start.arguments(of: component) {
            let halves = argument.dropFirst(2).split(separator: "=", maxSplits: 1).map(String.init)
            let table = FlagTable.of(component)
            guard table.setting(ofFlag: halves[0])?.ours?.isEmpty == false else { continue }
            #expect(throws: Never.self) {
                try SampleSpecs.resolved("\(table.section): {extraArgs: {\(halves[0]): '\(halves[1])'}}")
            }
        }
    }
}
