// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Core
import StateStore

struct LogCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "log",
        abstract: "Show a cluster's generations, newest first."
    )

    @OptionGroup var target: ClusterArguments
    @Option(help: "The number of generations to show.")
    var limit = 20
    @Option(name: [.short, .long], help: "table, yaml or json.")
    var output: OutputFormat = .table

    func validate() throws {
        guard limit > 0 else { throw ValidationError("--limit must be at least 1, not \(limit)") }
    }

    func run(in context: CommandContext) async throws {
        let repository = try target.repository(in: context)
        let name = try target.name(in: context)
        _ = try await repository.existing(name)
        // One more than requested, to compare the oldest one shown with.
        let history = try await repository.generations(of: name).history(limit: min(limit, Int.max - 1) + 1)
        _ = try history.newest(of: name)
        let entries = zip(history, history.dropFirst().map(Optional.some) + [nil]).map(GenerationEntry.init)
        try print(Array(entries.prefix(limit)), context.console)
        if history.count <= limit, let oldest = history.last, oldest.manifest.parent != nil {
            context.console.note("warning: the manifest of the generation before \(oldest.number) is lost or altered")
        }
    }

    private func print(_ entries: [GenerationEntry], _ console: Console) throws {
        switch output {
        case .table:
            let rows = entries.enumerated().map { index, entry in entry.row(isInForce: index == 0) }
            console.output(Table(GenerationEntry.columns, rows: rows, isSorted: false).text)
        case .json:
            console.output(String(decoding: try JSONValue.array(entries.map(\.document)).encoded(), as: UTF8.self))
        case .yaml: console.output(try YamlText.documents(entries.map(\.document)))
        }
    }
}

struct GenerationEntry {
    let manifest: GenerationManifest
    let added: Int
    let changed: Int
    let removed: Int

    static let columns = ["GENERATION", "CREATED", "AUTHOR", "MESSAGE", "OBJECTS"]

    init(_ generation: Generation, parent: Generation?) {
        manifest = generation.manifest
        let before = parent?.manifest.objects ?? [:]
        let after = generation.manifest.objects
        added = after.keys.count { before[$0] == nil }
        removed = before.keys.count { after[$0] == nil }
        changed = after.count { before[$0.key] != nil && before[$0.key] != $0.value }
    }

    func row(isInForce: Bool) -> [String] {
        [
            "\(manifest.generation)\(isInForce ? " *" : "")", manifest.created, manifest.author, manifest.message,
            "+\(added) ~\(changed) -\(removed)",
        ]
    }

    var document: JSONValue {
        [
            "generation": .int(manifest.generation), "created": .string(manifest.created),
            "author": .string(manifest.author), "message": .string(manifest.message), "added": .int(added),
            "changed": .int(changed), "removed": .int(removed),
        ]
    }
}
