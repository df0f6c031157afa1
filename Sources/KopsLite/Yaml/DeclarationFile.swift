// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Specs
import StateStore

/// Specs from files, which are checked together so that all problems are reported at once.
struct DeclarationFile {
    private struct Entry {
        var object: APIObject
        /// What the object was made of.
        var value: JSONValue
        var document: YamlDocument
        var file: String
        /// Set if the document is of Cluster API.
        var translation: CAPITranslation?
    }

    /// The names of the files for messages.
    let file: String
    /// The files as command-line options, without the first `-f`.
    private let source: String
    private var entries: [Entry]
    /// The position of each entry, by cluster and subject.
    private let places: [[String]: Int]
    /// A line for each unknown field that was left out.
    private(set) var omissions: [String] = []

    /// Reads files; the path `-` means standard input.
    init(_ paths: [String], validation: ValidateOption.Mode = .strict, read: (String) throws -> [UInt8]) throws {
        var lines: [String] = []
        var entries: [Entry] = []
        let files = paths.map { $0 == "-" ? "standard input" : $0 }
        for (path, file) in zip(paths, files) {
            guard let text = String(validating: try read(path), as: UTF8.self) else {
                throw CommandFailure("\(file): is not a text file", remedy: "save it as UTF-8")
            }
            var readable = text
            if validation != .strict {
                let unique = try RepeatedKey.keepingLast(in: text, file: file)
                readable = unique.text
                if validation == .warn { omissions += unique.warnings }
            }
            let documents = try YamlDocument.all(in: readable, file: file)
            guard !documents.isEmpty else {
                throw CommandFailure(
                    "\(file): contains no objects",
                    remedy: "add a Cluster and its InstanceGroups"
                )
            }
            for document in documents {
                var value = try document.valueWithHelmsTypes
                do throws(SpecError) {
                    let translation = try CAPITranslation(document.value)
                    for problem in validation == .strict || translation != nil ? [] : APIObject.unknownFields(in: value)
                    {
                        value = value.removing(problem.path)
                        if validation == .warn {
                            omissions.append(
                                "\(file):\(document.line(of: problem.path)): \(problem.path): unknown field, which is left out"
                            )
                        }
                    }
                    let object = if let translation { translation.object } else { try APIObject(tolerating: value) }
                    entries.append(
                        Entry(object: object, value: value, document: document, file: file, translation: translation)
                    )
                } catch {
                    lines += Self.lines(of: error, document, file: file)
                }
            }
        }
        guard lines.isEmpty else {
            let others = entries.flatMap { entry in
                entry.object.malformation.map { Self.lines(of: $0, entry.document, file: entry.file) } ?? []
            }
            throw Self.refusal(lines + others)
        }
        places = Dictionary(entries.enumerated().map { ([$1.object.clusterName ?? "", $1.object.subject], $0) }) {
            first,
            _ in first
        }
        self.file = files.joined(separator: ", ")
        source = paths.joined(separator: " -f ")
        self.entries = entries
    }

    /// Keeps the types that charts' values have in the store, and returns a warning for each that helm would change.
    mutating func keepStoredTypes(in repository: ClusterRepository) async throws -> [String] {
        var warnings: [String] = []
        for (index, entry) in entries.enumerated() where entry.value != entry.document.value {
            // A spec that is damaged is named by whoever replaces it.
            guard case .cluster(let cluster) = entry.object, entry.translation == nil,
                let stored = try await unlessDamaged({ try await repository.cluster(cluster.metadata.name) })
            else { continue }
            var types = StoredValueTypes()
            let kept = types.keep(in: entry.value, literal: entry.document.value, stored: stored.document)
            entries[index].object = try APIObject(tolerating: kept)
            let found = SpecError(subject: entry.object.subject, problems: types.warnings)
            warnings += Self.lines(of: found, entry.document, file: entry.file)
        }
        return warnings
    }

    /// The specs in the files, grouped by cluster in the order of their first object.
    ///
    /// - Parameter only: The cluster named on the command line, if any; objects of other clusters are refused.
    /// - Returns: At least one declaration.
    /// - Throws: ``CommandFailure`` if an object belongs to no cluster or to another one, or is declared twice.
    func declarations(only: String?) throws -> [Declaration] {
        var names: [String] = []
        var objects: [String: [APIObject]] = [:]
        var lines: [String] = []
        for (place, entry) in entries.enumerated() {
            if let problem = problem(of: entry.object, at: place, only: only) {
                lines.append("\(entry.file):\(entry.document.line(of: problem.path)): \(problem)")
            } else if let name = entry.object.clusterName {
                if objects[name] == nil { names.append(name) }
                objects[name, default: []].append(entry.object)
            }
        }
        guard lines.isEmpty else { throw Self.refusal(lines) }
        return names.map { name in
            Declaration(clusterName: name, objects: objects[name] ?? [], source: source, isShared: names.count > 1)
        }
    }

    /// Checks specs together with those of the same cluster in the store.
    func check(_ declaration: Declaration, in repository: ClusterRepository) async throws {
        if declaration.cluster == nil, try await !repository.hasSpec(declaration.clusterName) {
            throw CommandFailure(
                "\(file): there is no cluster \(declaration.clusterName) in \(repository.store.url)",
                remedy: declaration.isShared
                    ? "add the Cluster to the file, or correct the label \(ObjectMeta.clusterLabel) of "
                        + declaration.others.map(\.reference).joined(separator: ", ")
                    : "add the Cluster to the file, or create it first"
            )
        }
        let errors = try await declaration.errors(in: repository)
        var reasons = errors.flatMap { error in lines(of: error, in: declaration.clusterName) }
        if reasons.isEmpty { reasons = try await otherVersions(than: declaration, in: repository) }
        guard reasons.isEmpty else { throw Self.refusal(reasons, details: declaration.advice(for: errors)) }
    }

    /// Checks the specs of all clusters, and prints the warnings if none has a problem.
    func check(all declarations: [Declaration], in repository: ClusterRepository, _ console: Console) async throws {
        var failures: [CommandFailure] = []
        for declaration in declarations {
            do { try await check(declaration, in: repository) } catch let failure as CommandFailure {
                failures.append(failure)
            }
        }
        guard failures.isEmpty else {
            throw Self.refusal(failures.flatMap(\.reasons), details: failures.flatMap(\.details))
        }
        var warnings = omissions
        for declaration in declarations {
            let name = declaration.clusterName
            let cluster = if let cluster = declaration.cluster { cluster } else { try await repository.existing(name) }
            let check = ClusterCheck(
                cluster: cluster,
                groups: declaration.groups,
                store: repository.store.url,
                clouds: repository.providers.rules
            )
            var found = declaration.groups.map { (APIObject.instanceGroup($0), check.warnings(of: $0)) }
            if declaration.cluster != nil { found.insert((.cluster(cluster), check.warnings()), at: 0) }
            warnings += found.flatMap { lines(of: SpecError(subject: $0.subject, problems: $1), in: name) }
            warnings += try await declaration.remainingSteps(in: repository)
        }
        for warning in warnings { console.note("warning: \(warning)") }
    }

    /// A line for each template of Cluster API that names another release than its cluster.
    private func otherVersions(than declaration: Declaration, in repository: ClusterRepository) async throws -> [String]
    {
        let name = declaration.clusterName
        let translated = entries.filter { $0.translation != nil && $0.object.clusterName == name }
        guard !translated.isEmpty else { return [] }
        let cluster = if let cluster = declaration.cluster { cluster } else { try await repository.existing(name) }
        return translated.flatMap { entry in
            entry.translation?.versionError(in: cluster).map { Self.lines(of: $0, entry.document, file: entry.file) }
                ?? []
        }
    }

    private func problem(of object: APIObject, at place: Int, only: String?) -> SpecProblem? {
        let label = SpecPath("metadata", "labels").key(ObjectMeta.clusterLabel)
        guard let name = object.clusterName else {
            return SpecProblem(label, "is missing", remedy: "set it to the cluster's name")
        }
        let path: SpecPath = if case .cluster = object { SpecPath("metadata", "name") } else { label }
        if let only, name != only { return SpecProblem(path, "is \(name), but the command names \(only)") }
        guard DNSName.isClusterName(name) else { return ClusterCheck.badName(name, at: path) }
        guard places[[name, object.subject]] != place else { return nil }
        return SpecProblem(SpecPath("metadata", "name"), "\(object.reference) is declared twice", remedy: "keep one")
    }

    /// More lines than these would only hide the first.
    private static func refusal(_ lines: [String], details: [String] = []) -> CommandFailure {
        let rest = lines.count > 100 ? ["only the first 100 of \(lines.count) problems are shown"] : []
        return CommandFailure(reasons: Array(lines.prefix(100)), details: rest + details)
    }

    private func lines(of error: SpecError, in cluster: String) -> [String] {
        let entry = places[[cluster, error.subject]].map { entries[$0] }
        guard let entry else { return error.problems.map { "\(file): \(error.subject): \($0)" } }
        return Self.lines(of: entry.translation?.locating(error) ?? error, entry.document, file: entry.file)
    }

    private static func lines(of error: SpecError, _ document: YamlDocument, file: String) -> [String] {
        error.problems.map { "\(file):\(document.line(of: $0.path)): \(error.subject): \($0)" }
    }
}
