// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Core
import Foundation
import Toolbox
import Update

struct ToolboxTemplate: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "template",
        abstract: "Render Go templates of specs with values; this needs helm."
    )

    @Argument(help: "The value clusterName, unless the values have one.")
    var clusterName: String?
    @OptionGroup var nameOption: NameOption
    @OptionGroup(visibility: .hidden) var state: StateOption
    @Option(help: "A template, or a directory of templates; may be repeated.")
    var template: [String] = []
    @Option(help: "A YAML file with values, or a directory of such files; later ones win.")
    var values: [String] = []
    @Option(help: "A directory of files that templates include by their names.")
    var snippets: [String] = []
    @Option(name: .customLong("set"), help: "Values, such as a.b=1,c=2.")
    var assignments: [String] = []
    @Option(help: "Values that stay text.")
    var setString: [String] = []
    @Option(help: "The channel for the functions that begin with Channel.")
    var channel = "stable"
    @Option(help: "Print this value instead of rendering.")
    var configValue: String?
    @Flag(inversion: .prefixedNo, help: "Fail if a template uses a value that does not exist.")
    var failOnMissing = true
    @Flag(help: "Format the result as YAML.")
    var formatYaml = false
    @Option(help: "The file to write; defaults to standard output.")
    var out: String?

    func validate() throws {
        if template.items.isEmpty, configValue == nil { throw ValidationError("name a template with --template FILE") }
    }

    private func formatted(_ text: String, file: String, _ console: Console) throws -> [String] {
        let unique = try RepeatedKey.keepingLast(in: text, file: file)
        for warning in unique.warnings { console.note("warning: \(warning)") }
        return try YamlDocument.all(in: unique.text, file: file).map { try YamlText.document($0.value) }
    }

    func run(in context: CommandContext) async throws {
        let environment = context.world.environment
        var renderer = TemplateRenderer(
            channel: try await context.channels.channel(at: channel),
            providers: .supported,
            in: context.world
        )
        renderer.templates = configValue == nil ? try sources(at: template, context) : []
        renderer.snippets = try sources(at: snippets, context)
        renderer.values = try sources(at: values, context)
        renderer.assignments = assignments.map { "--set=\($0)" } + setString.map { "--set-string=\($0)" }
        renderer.clusterName = clusterName ?? nameOption.name ?? environment["KOPS_CLUSTER_NAME"] ?? ""
        renderer.failsOnMissing = failOnMissing
        let result = try await renderer.render()
        if let configValue {
            let value = result.values[configValue] ?? .null
            return context.console.line(
                try value.scalarText
                    ?? String(decoding: value.encoded(pretty: false), as: UTF8.self).trimmingCharacters(in: .newlines)
            )
        }
        let documents = try zip(renderer.templates, result.texts).filter { !$1.isEmpty }.flatMap { source, text in
            formatYaml ? try formatted(text, file: "the result of \(source.path)", context.console) : [text]
        }
        let text = documents.map { $0.hasSuffix("\n") || documents.count == 1 ? $0 : $0 + "\n" }.joined(
            separator: "---\n"
        )
        guard let out, out != "/dev/stdout" else { return context.console.output(text) }
        do {
            try Data(text.utf8).write(to: URL(filePath: InputFile.expanded(out)))
        } catch {
            throw CommandFailure("\(out) cannot be written: \(error.localizedDescription)", remedy: "use another path")
        }
    }

    private func sources(at paths: [String], _ context: CommandContext) throws -> [TemplateSource] {
        try paths.items.map(InputFile.expanded).flatMap(Self.files).map {
            TemplateSource(path: $0, bytes: try context.readFile($0))
        }
    }

    private static func files(at path: String) throws -> [String] {
        guard FileManager.default.fileExists(atPath: path + "/.") else { return [path] }
        return try FileManager.default.contentsOfDirectory(atPath: path).sorted().flatMap {
            try files(at: "\(path)/\($0)")
        }
    }
}
