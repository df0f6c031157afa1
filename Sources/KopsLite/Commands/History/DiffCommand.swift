// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import StateStore

struct DiffCommand: SessionCommand {
    static let configuration = CommandConfiguration(
        commandName: "diff",
        abstract: "Show the differences between two generations.",
        discussion: """
            Without arguments, compares the previous generation with the current one; with one number, that generation \
            with the current one. To see what the current spec would change, run update cluster without --yes. Exit \
            status: 0 if there are no differences, 2 if there are.
            """
    )

    @Argument(help: "The number of the older generation.")
    var old: Int?
    @Argument(help: "The number of the newer generation.")
    var new: Int?
    @OptionGroup var nameOption: NameOption
    @OptionGroup var state: StateOption

    func run(in session: Session) async throws {
        let repository = try state.repository(in: session)
        let name = try nameOption.resolve(nil, in: session)
        _ = try await repository.existing(name)
        let history = try await repository.generations(of: name).history()
        let (from, to) = try sides(of: history, name)
        let lines = try await UpdatePlan.difference(from: from.objects(unlike: to), to: to.objects(unlike: from))
        session.console.line("Differences between generation \(from.number) and generation \(to.number) of \(name):")
        guard !lines.isEmpty else { return session.console.line("none") }
        for line in lines { session.console.line(line) }
        throw CommandFailure(reasons: [], exitCode: 2)
    }

    private func sides(of history: [Generation], _ name: String) throws -> (Generation, Generation) {
        let to = try new.map { try history.generation($0, of: name) } ?? history.newest(of: name)
        if let old { return (try history.generation(old, of: name), to) }
        guard history.count > 1 else {
            throw CommandFailure("\(name) has only one generation", remedy: "show it with kopslite log \(name)")
        }
        return (history[1], to)
    }
}

extension Generation {
    /// The objects that differ in another generation; those that it does not have are not read.
    fileprivate func objects(unlike other: Generation) async throws -> [String: [UInt8]] {
        var objects: [String: [UInt8]] = [:]
        for (name, digest) in manifest.objects where other.manifest.objects[name] != digest {
            objects[name] = other.manifest.objects[name] == nil ? [] : try await object(named: name)
        }
        return objects
    }
}

extension [Generation] {
    func generation(_ number: Int, of name: String) throws -> Generation {
        if let found = first(where: { $0.number == number }) { return found }
        let known = map { String($0.number) }.joined(separator: ", ")
        throw CommandFailure(
            "\(name) has no generation \(number)",
            remedy: known.isEmpty
                ? "publish one with kopslite update cluster \(name) --yes" : "choose one of \(known)"
        )
    }

    /// The current generation.
    func newest(of name: String) throws -> Generation {
        guard let first else {
            throw CommandFailure(
                "\(name) has no generation yet",
                remedy: "publish one with kopslite update cluster \(name) --yes"
            )
        }
        return first
    }
}
