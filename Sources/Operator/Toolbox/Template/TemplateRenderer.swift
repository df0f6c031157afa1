// SPDX-License-Identifier: Apache-2.0
import Catalogue
import Clouds
import ClusterAPI
package import ClusterState
package import Core
import Foundation
import Processes
package import Update

/// Has helm render kops' templates, as the parts of a chart that is made for the purpose.
package struct TemplateRenderer {
    package var templates: [TemplateSource] = []
    /// Templates include these by the names of their files.
    package var snippets: [TemplateSource] = []
    package var values: [TemplateSource] = []
    /// Options such as `--set=a=b`, which helm reads as kops does.
    package var assignments: [String] = []
    /// The value `clusterName`, unless the others have one.
    package var clusterName = ""
    package var failsOnMissing = true
    private let channel: Channel
    private let providers: ProviderList
    private let world: any World

    package init(channel: Channel, providers: ProviderList, in world: any World) {
        self.channel = channel
        self.providers = providers
        self.world = world
    }

    private var sources: [TemplateSource] { templates + snippets + values }

    /// The text of each template, and the values.
    package func render() async throws -> (texts: [String], values: JSONValue) {
        let program = try await Helm(for: nil, in: world).program(since: "helm renders templates")
        let folder = FileManager.default.temporaryDirectory.appending(path: "kopslite-template-\(UUID())").path
        try FileManager.default.createDirectory(atPath: "\(folder)/templates", withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        var files = try chart()
        var arguments = ["template", "t", folder] + assignments
        for number in sources.indices.suffix(values.count) {
            files["_\(number).yaml"] = sources[number].text
            arguments += ["--values", "\(folder)/_\(number).yaml"]
        }
        for (name, text) in files { try PrivateFile("\(folder)/\(name)").write(Array(text.utf8), isNew: true) }
        let isolation = ["HELM_NO_PLUGINS": "1", "KUBECONFIG": "\(folder)/none"]
        let result = try await SubprocessRunner().result(
            of: Command(program, arguments, environment: isolation, outputLimit: 32 << 20)
        )
        guard result.code == 0,
            let line = result.text.split(separator: "\n").first(where: { $0.hasPrefix("result: ") }),
            let bytes = Data(base64Encoded: String(line.trimmingPrefix("result: ")))
        else { throw failure(String(decoding: result.errors, as: UTF8.self)) }
        let answer = try JSONValue(parsing: Array(bytes)).array ?? []
        return (answer.dropFirst().compactMap(\.string), answer.first ?? [:])
    }

    private func chart() throws -> [String: String] {
        var files = ["Chart.yaml": "{apiVersion: v2, name: t, version: 0.0.0}"]
        var shared = String(decoding: PackageResources.functions_tpl, as: UTF8.self)
        shared += "{{ define \"kopslite.data\" }}{{ \(Self.literal(try data.encoded())) }}{{ end }}"
        var calls = ""
        var named: [Substring: String] = [:]
        for (number, source) in (templates + snippets).enumerated() {
            let name = "templates/_\(number).tpl"
            files[name] = "{{ \"\" }}" + source.adapted(as: name, failsOnMissing: failsOnMissing)
            if number < templates.count {
                calls += " (include \"t/\(name)\" $values)"
            } else {
                named[source.path.split(separator: "/").last ?? ""] = name
            }
        }
        for (name, file) in named {
            shared += "{{ define \(Self.literal(name.utf8)) }}{{ include \"t/\(file)\" . }}{{ end }}"
        }
        files["templates/_functions.tpl"] = shared
        files["templates/result.yaml"] = """
            {{ $values := .Values.AsMap }}
            {{ $_ := set $values "clusterName" ($values.clusterName | default \(Self.literal(clusterName.utf8))) }}
            result: {{ list $values\(calls) | mustToJson | b64enc }}
            """
        return files
    }

    /// What `functions.tpl` reads.
    private var data: JSONValue {
        var upgrades: [String: JSONValue] = [:]
        for minor in KubernetesVersion.supportedMinors {
            upgrades["\(minor)"] = channel.recommendation(for: KubernetesVersion(major: 1, minor: minor, patch: 0)).map
            { .string("\($0)") }
        }
        var images = channel.document.member(at: "spec.images")?.array ?? []
        for cloud in providers.all {
            guard let image = cloud.defaults.imageOfNewGroups ?? cloud.defaults.image else { continue }
            images += Architecture.allCases.map {
                [
                    "providerID": .string(cloud.name), "architectureID": .string($0.rawValue),
                    "name": .string($0.counterpart(of: image)),
                ]
            }
        }
        let stated = channel.document.member(at: "spec.kopsVersions")?.array?.first?["kubernetesVersion"]?.string
        // The environment may hold secrets, so it is only written for those who ask.
        let isAskedFor = (templates + snippets).contains { $0.text.contains(/\{\{[^}]*env[\s)|}]/) }
        let variables = isAskedFor ? world.environment : [:]
        return [
            "upgrades": .object(upgrades), "images": .array(images),
            "environment": .object(variables.mapValues(JSONValue.string)),
            "newest": .string(stated ?? "\(channel.recommendation(for: .standard) ?? .standard)"),
        ]
    }

    private static func literal(_ bytes: some Sequence<UInt8>) -> String {
        "\"\(bytes.map { String(format: "\\x%02x", $0) }.joined())\""
    }

    /// helm names each include on the way to an error; the last of the operator's files is the one at fault.
    private func failure(_ output: String) -> CommandFailure {
        let text = output.replacing(/Use --debug.*/, with: "").split(whereSeparator: \.isWhitespace).joined(
            separator: " "
        )
        guard let place = text.matches(of: /\/_(\d+)\.(?:tpl(:\d+)|yaml)[\d:)>]* (?:executing .*?>: )?/).last,
            let number = Int(place.1), sources.indices.contains(number)
        else { return CommandFailure("helm cannot render the templates: \(text.trimmingPrefix("Error: "))") }
        let reason = text[place.range.upperBound...].replacing(/t\/templates\/_\d+\.tpl:/, with: "line ")
        return CommandFailure(
            "\(sources[number].path)\(place.2 ?? ""): \(reason)",
            remedy: reason.hasPrefix("there is no value")
                ? "pass it with --values or --set, or pass --fail-on-missing=false" : "correct the file"
        )
    }
}
