// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import KubeAPI
import StateStore
import Synchronization

@testable import CommandTesting

/// What a store, a cloud and a runner's keyring hold, as lines that are equal for equal outcomes.
///
/// A key, an ID or a digest reads `OLD` if it was there before the command, and otherwise `NEW`, so that what has been
/// replaced differs from what has been kept. Of the generations, only the current one counts, and not its number.
struct Contents: Equatable, Sendable {
    /// How often each line occurs.
    private var counts: [String: Int] = [:]

    /// What machines follow.
    var published: Self { Self(counts: counts.filter { $0.key.hasPrefix("published ") }) }

    /// Some lines that it has beyond another, or lacks; `nil` if they are equal.
    func difference(from other: Self) -> String? {
        let lines = Set(counts.keys).union(other.counts.keys).sorted().compactMap { line -> String? in
            let surplus = counts[line, default: 0] - other.counts[line, default: 0]
            return surplus == 0 ? nil : "\(surplus > 0 ? "+" : "")\(surplus) \(Self.abridged(line))"
        }
        let shown = lines.prefix(Sample.isVerbose ? 40 : 2)
        let rest = lines.count > shown.count ? " and \(lines.count - shown.count) more" : ""
        return lines.isEmpty ? nil : shown.joined(separator: Sample.isVerbose ? "\n    " : "; ") + rest
    }

    private static func abridged(_ line: String) -> String {
        Sample.isVerbose || line.count <= 100 ? line : "\(line.prefix(50))…\(line.suffix(50))"
    }

    /// The same for the nearest of several.
    func difference(fromAny others: [Self]) -> String? {
        func distance(_ other: Self) -> Int {
            counts.count { other.counts[$0] != $1 } + other.counts.count { counts[$0.key] == nil }
        }
        return others.min { distance($0) < distance($1) }.flatMap(difference)
    }

    /// The objects of a cloud that it lacks, although they are there both before and after a command.
    func loss(between before: Self, and after: Self) -> String? {
        let identities = before.counts.filter {
            $0.key.hasPrefix("cloud ") && ["OLD", "running"].contains(where: $0.key.hasSuffix)
        }
        return identities.filter { counts[$0, default: 0] < min($1, after.counts[$0, default: 0]) }.keys.min()
    }

    // MARK: Random values

    /// Times, IP and MAC addresses, the number in a droplet's tag, where moto keeps a route, and numbers of generations and of a secret's versions.
    private static let incidental = [
        #"\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-][\d:]+)?"#, #"\d{8}T\d{6}Z"#, #"\b\d+\.\d+\.\d+\.\d+\b(?!/)"#,
        #"\b(?:\w\w:){5}\w\w\b"#, #"(?<=-\d:)\d+(?=:)"#, #"\b0x[0-9a-f]+"#, #"(?<=eneration"\s?:\s?|\.current: )\d+"#,
    ]
    /// PEM, UUIDs, Base64, numbers, and the endings of Google's roles and instances.
    private static let identifying = [
        #"-----BEGIN [^-]+-----[^-]+-----END [^-]+-----"#, #"[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}"#,
        #"(?<![A-Za-z0-9+/])(?:[A-Za-z0-9+/]{10,}+={1,2}(?![\w{\[])|(?=[^A-Z\s]*[A-Z])[A-Za-z0-9+/]{60,})"#,
        #"\b[0-9a-f]{8,}\b"#, #"\b\d{6,}\b"#, #"(?<=_)[0-9A-F]{8}\b"#,
        #"(?<=nodes-|more-|central1-a-)[a-z0-9]{4}\b(?!-)"#,
    ]
    private static let random = Result {
        try NSRegularExpression(pattern: "(\(incidental.joined(separator: "|")))|\(identifying.joined(separator: "|"))")
    }

    /// A line without its random values, each of which would follow one of the texts.
    private typealias Pieces = (texts: [String], values: [String])
    /// Most lines come again in every trial, and searching them would take a third of its time.
    private static let searched = Mutex<[String: Pieces]>([:])

    /// Replaces incidental values with `*`, and identifying ones as the closure says.
    static func masked(_ line: String, by mask: (String) -> String = { _ in "*" }) -> String {
        let pieces = searched.withLock { $0[line] } ?? search(line)
        return zip(pieces.texts, pieces.values.map(mask) + [""]).map(+).joined()
    }

    private static func search(_ line: String) -> Pieces {
        guard case .success(let pattern) = random else { preconditionFailure("\(random)") }
        let text = NSString(string: line)
        var pieces: Pieces = ([], [])
        var (open, end) = ("", 0)
        for match in pattern.matches(in: line, range: NSRange(location: 0, length: text.length)) {
            open += text.substring(with: NSRange(location: end, length: match.range.location - end))
            end = match.range.upperBound
            if match.range(at: 1).location == NSNotFound {
                pieces.texts.append(exchange(&open, with: ""))
                pieces.values.append(text.substring(with: match.range))
            } else {
                open += "*"
            }
        }
        pieces.texts.append(open + text.substring(from: end))
        searched.withLock { known in
            if known.count > 50_000 { known = [:] }
            known[line] = pieces
        }
        return pieces
    }

    /// Members that count writes or generations, or that authenticate an object.
    private static let counters: Set = [
        "mac", "after", "generation", "revision", "revision_number", "serial", "etag", "fingerprint",
        "labelFingerprint",
    ]

    /// A line for each value of a document.
    static func lines(of value: JSONValue, at path: String) -> [String] {
        if let members = value.object, !members.isEmpty {
            return members.flatMap { counters.contains($0) ? [] : lines(of: $1, at: "\(path).\($0)") }
        }
        if let items = value.array { return items.flatMap { lines(of: $0, at: path) } }
        let text = value.string ?? "\(value)"
        let isScript = text.hasPrefix("#!") || text.hasPrefix("#cloud-config")
        return isScript ? text.split(separator: "\n").map { "\(path): \($0)" } : ["\(path): \(text)"]
    }

    private static func lines(of bytes: [UInt8], at path: String) -> [String] {
        if let document = try? JSONValue(parsing: bytes) { return lines(of: document, at: path + " ") }
        return ["\(path): \(String(validating: bytes, as: UTF8.self) ?? "bytes")"]
    }

    // MARK: Looking

    /// Looks at one stage, past the program's own readers.
    struct Observer: Sendable {
        private let stage: Stage
        private var old: Set<String> = []
        /// What was there when it began.
        private(set) var before = Contents()

        init(of stage: Stage) async throws {
            self.stage = stage
            var old: Set<String> = []
            for line in try await facts() {
                let masked = Contents.masked(line) { value in
                    old.insert(value)
                    return "OLD"
                }
                before.counts[masked, default: 0] += 1
            }
            self.old = old
        }

        func look() async throws -> Contents {
            let lines = try await facts().map { Contents.masked($0) { old.contains($0) ? "OLD" : "NEW" } }
            return Contents(counts: Dictionary(lines.map { ($0, 1) }, uniquingKeysWith: +))
        }

        private func facts() async throws -> [String] {
            let cloud = try await stage.outside.facts().map { "cloud \($0)" }
            let objects = await stage.store.objects.filter { $0.key.parts.first == Stage.cluster }.mapValues(\.bytes)
            let layout = ClusterLayout(clusterName: Stage.cluster)
            let folder = "\(stage.folder)/\(Stage.cluster)"
            let names = stage.isDisposable ? [] : (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
            let files = try names.filter { $0.hasSuffix(".keyring.json") && !$0.hasPrefix("former-") }.map {
                try Array(Data(contentsOf: URL(fileURLWithPath: "\(folder)/\($0)")))
            }
            let keyrings = try files + [objects[layout.keyring()]].compactMap(\.self)
            let readers = keyrings.flatMap { (try? Keyring(decoding: $0, for: Stage.cluster))?.readers ?? [] }
            let head = try objects[layout.head()].map { try JSONValue(parsing: $0) }
            let current = "generations/\(head?["generation"]?.wholeNumber ?? 0)/objects/"
            let exists = try objects[layout.cluster()] != nil
            let stored = objects.flatMap { key, bytes -> [String] in
                let path = key.parts.dropFirst().joined(separator: "/")
                guard exists else { return ["store \(path)"] }
                if path.hasPrefix(current) {
                    return Contents.lines(of: bytes, at: "published \(path.dropFirst(current.count))")
                }
                if Self.bookkeeping.contains(where: path.hasPrefix) { return [] }
                guard let sealed = try? JSONDecoder().decode(SealedSecret.self, from: Data(bytes)) else {
                    return Contents.lines(of: bytes, at: "store \(path)")
                }
                let opened = readers.lazy.compactMap { try? sealed.open(at: key, with: $0) }.first
                return Contents.lines(of: opened ?? Array("sealed".utf8), at: "store \(path)")
            }
            // A runner may keep the keyring of a cluster that another has deleted.
            return cloud + stored + (exists ? files.flatMap { Contents.lines(of: $0, at: "keyring") } : [])
        }

        /// These tell how the state was reached. They only have to end with the cluster.
        private static let bookkeeping = [
            "head", "generations/", "jobs/", "rollout/progress.json", "etcd/changed", "etcd/recovery/",
            "etcd/main/backup-request.json",
        ]
    }
}
