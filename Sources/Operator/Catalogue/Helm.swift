// SPDX-License-Identifier: Apache-2.0
package import Core
import FoundationEssentials
import Processes

/// Renders charts with the program `helm`, without a cluster.
package struct Helm: Sendable {
    /// A chart that is at hand.
    package enum Chart: Sendable {
        case archive([UInt8])
        /// The absolute path of a folder or an archive.
        case path(String)

        fileprivate func location(in folder: ScratchFolder) throws -> String {
            switch self {
            case .archive(let bytes): try folder.write(bytes, to: "chart.tgz")
            case .path(let path): path
            }
        }
    }

    /// All that a chart's objects depend on besides the chart.
    package struct Rendering: Sendable {
        let name: String
        let namespace: String
        /// Later ones override earlier ones.
        let values: [JSONValue]
        let kubernetes: String
        /// What `Capabilities.APIVersions` has besides helm's own list.
        package var apis: [String] = []
        /// Tests are left out in any case.
        package var includesHooks = false

        package init(name: String, namespace: String, values: [JSONValue], kubernetes: String) {
            self.name = name
            self.namespace = namespace
            self.values = values
            self.kubernetes = kubernetes
        }
    }

    /// What an operator can do if helm cannot be had.
    package static let installation =
        "install helm 3 or later (https://helm.sh/docs/intro/install), and put it on PATH or name it in KOPSLITE_HELM"

    let environment: [String: String]
    private let fetch: (@Sendable (_ need: String) async throws -> String)?

    /// Looks for the program on the `PATH` of an environment, unless its `KOPSLITE_HELM` names it.
    ///
    /// `fetch` returns the path of a program for an operator who has none.
    package init(environment: [String: String], fetch: (@Sendable (_ need: String) async throws -> String)? = nil) {
        self.environment = environment
        self.fetch = fetch
    }

    /// The manifest of a chart, with its CustomResourceDefinitions and without its hooks; later values override earlier ones.
    ///
    /// - Throws: ``Failure`` `helm-missing`, `chart-refused`, or `chart-unstable` if it differs from one run to the next.
    func render(
        _ chart: [UInt8],
        as name: String,
        in namespace: String,
        values: [JSONValue],
        kubernetes: String
    ) async throws -> String {
        let rendering = Rendering(name: name, namespace: namespace, values: values, kubernetes: kubernetes)
        let first = try await template(.archive(chart), rendering)
        // A chart that makes up a key would change the add-on at every update, so it is rendered twice.
        let second = try await template(.archive(chart), rendering)
        guard first == second else {
            throw Failure(
                .permanent,
                code: "chart-unstable",
                "the chart of \(name) renders differently each time, in \(Self.template(whereTheyDiffer: first, second))",
                hint: "in spec.addonOverrides, give it values with which it makes up no keys or passwords"
            )
        }
        return first
    }

    /// What one run of `helm template` prints.
    package func template(_ chart: Chart, _ rendering: Rendering) async throws -> String {
        let name = rendering.name
        let program = try await program(since: "the add-on \(name) is a chart")
        let folder = try ScratchFolder()
        defer { folder.remove() }
        var arguments = ["template", name, try chart.location(in: folder), "--namespace", rendering.namespace]
        arguments += ["--kube-version", rendering.kubernetes, "--include-crds"]
        arguments.append(rendering.includesHooks ? "--skip-tests" : "--no-hooks")
        for api in rendering.apis { arguments += ["--api-versions", api] }
        for (number, values) in rendering.values.enumerated() {
            arguments += ["--values", try folder.write(values.encoded(), to: "\(number).json")]
        }
        // Neither the operator's plugins nor a cluster have a say.
        let isolation = ["HELM_NO_PLUGINS": "1", "KUBECONFIG": try folder.write([], to: "kubeconfig")]
        var command = Command(program, arguments, environment: isolation, outputLimit: 32 << 20)
        // Its errors may repeat values.
        command.isConfidential = true
        let result = try await SubprocessRunner().result(of: command)
        guard result.code == 0 else {
            let secrets = rendering.values.flatMap { ChartValues.secrets(in: $0) }.filter { $0.count >= 4 }
            let errors = String(decoding: result.errors, as: UTF8.self)
            let reason = secrets.reduce(errors) { $0.replacing($1, with: Secrets.mask) }
                .split(whereSeparator: \.isWhitespace).joined(separator: " ")
            throw Failure(
                .permanent,
                code: "chart-refused",
                "helm cannot render the chart of \(name): \(reason)",
                hint: "correct the add-on's settings, or its values in spec.addons or spec.addonOverrides"
            )
        }
        return result.text
    }

    /// The difference itself is likely to be a key.
    private static func template(whereTheyDiffer first: String, _ second: String) -> Substring {
        let mark = "# Source: "
        let common = zip(first.split(separator: "\n"), second.split(separator: "\n")).prefix { $0 == $1 }
        return common.map(\.0).last { $0.hasPrefix(mark) }?.dropFirst(mark.count) ?? "its output"
    }

    package func program(since need: String) async throws -> String {
        let named = environment["KOPSLITE_HELM"].flatMap { $0.isEmpty ? nil : $0 }
        let found =
            if let named { ProgramSearch.first(of: [named]) } else { ProgramSearch.find("helm", in: environment) }
        if let found { return found }
        if named == nil, let fetch { return try await fetch(need) }
        throw Failure(
            .permanent,
            code: "helm-missing",
            "\(need), but "
                + (named.map { "KOPSLITE_HELM names \($0), which is no program" } ?? "the program helm is not installed"),
            hint: Self.installation
        )
    }
}
