// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Convergence
import Core
import FoundationEssentials

/// The files of a template, in a directory that may also hold the operator's own.
struct TemplateFiles {
    let directory: String
    /// The file that refers to the others, which are in `data`.
    let main: String
    /// The words by which the main file is known to be this cluster's.
    let mark: String
    /// By path in the directory.
    let files: [String: [UInt8]]

    /// What writing would change.
    func changes() throws -> [PlanEntry] {
        if let found = read(main), !String(decoding: found, as: UTF8.self).contains(mark) {
            throw Failure(
                .permanent,
                code: "template-of-another",
                "\(directory)/\(main) was not written for this cluster",
                hint: "choose another directory with --out"
            )
        }
        let written = files.compactMap { path, bytes -> PlanEntry? in
            let found = read(path)
            guard found != bytes else { return nil }
            var entry = PlanEntry(found == nil ? .create : .modify, "file", path)
            let old: Change.Shown? = found.map { .digest($0.sha256, bytes: $0.count) }
            entry.approves = [Change("content", from: old, to: .digest(bytes.sha256, bytes: bytes.count))]
            return entry
        }
        // Only what the main file has referred to is known to be ours.
        let before = String(decoding: read(main) ?? [], as: UTF8.self)
        let data = (try? FileManager.default.contentsOfDirectory(atPath: "\(directory)/data")) ?? []
        let surplus = data.map { "data/\($0)" }.filter { files[$0] == nil && before.contains("/\($0)\"") }
        return (written + surplus.map { PlanEntry(.delete, "file", $0) }).sorted()
    }

    func write(_ progress: (PlanEntry) -> Void) throws {
        for change in try changes() {
            progress(change)
            let file = URL(filePath: "\(directory)/\(change.name)")
            do {
                guard let bytes = files[change.name] else {
                    try FileManager.default.removeItem(at: file)
                    continue
                }
                try FileManager.default.createDirectory(
                    at: file.deletingLastPathComponent(),
                    withIntermediateDirectories: true
                )
                try Data(bytes).write(to: file, options: .atomic)
            } catch {
                throw Failure(.permanent, code: "template-unwritable", "cannot write \(file.path)", cause: error)
            }
        }
    }

    private func read(_ path: String) -> [UInt8]? {
        FileManager.default.contents(atPath: "\(directory)/\(path)").map { [UInt8]($0) }
    }
}
