// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Core

struct ExplainCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "explain",
        abstract: "Say what a field of a spec does, what its default is, and which clouds have it."
    )

    @Argument(help: "The field, such as spec.kubelet.maxPods or ig.spec.minSize; by default the whole Cluster.")
    var path: String?
    @Flag(help: "Print the JSON Schema of all objects instead, for an editor.")
    var jsonSchema = false
    @OptionGroup(visibility: .hidden) var nameOption: NameOption
    @OptionGroup(visibility: .hidden) var state: StateOption

    func run(in context: CommandContext) async throws {
        if jsonSchema {
            guard path == nil else {
                throw CommandFailure("--json-schema describes all fields", remedy: "leave out the path")
            }
            context.console.output(String(decoding: try JSONSchema.document.encoded(), as: UTF8.self))
            return
        }
        let field: SpecField
        do throws(SpecField.Unknown) {
            field = try SpecField.named(path ?? "")
        } catch {
            throw CommandFailure(error.message, remedy: error.remedy)
        }
        let status = try FieldProbe(clouds: .supported).status(of: field)
        for line in FieldExplanation(field: field, status: status).lines { context.console.line(line) }
    }
}
