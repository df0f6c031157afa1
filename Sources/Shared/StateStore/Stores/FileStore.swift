// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
public import SystemPackage

/// A store in a local directory, with one file per object.
///
/// A version is the digest of the bytes. Writers take flock(2) on the object's own directory, not on a lock file, so a
/// machine can have the store read-only with one subdirectory mounted writable. Below the root, symbolic links are
/// never followed. Files have mode 0600 below `private/` and 0644 elsewhere, directories 0700 and 0755.
/// Directories without any file below them count as absent, since no listing shows them and nobody could remove them.
public struct FileStore: StateStore {
    /// The store's URL without a trailing slash.
    public let url: String
    /// The root directory.
    public let directory: FilePath
    private let lockTimeout: Duration
    private let clock: any Clock<Duration>
    private let swept = SweptDirectories()
    /// Down to `<cluster>/status/<machine>` empty directories stay, since machines may have them mounted.
    private static let keptDepth = 3

    /// Creates a store; the directory is created by the first write.
    ///
    /// - Parameters:
    ///   - directory: An absolute path.
    ///   - lockTimeout: How long a write waits for another one in the same directory.
    ///   - clock: The clock for this wait.
    public init(
        directory: FilePath,
        lockTimeout: Duration = .seconds(10),
        clock: any Clock<Duration> = ContinuousClock()
    ) {
        self.directory = directory
        self.url = "file://" + directory.string
        self.lockTimeout = lockTimeout
        self.clock = clock
    }

    /// Creates the store's directory if it does not exist.
    public func createDirectory() throws {
        try reporting(StoreKey(parts: [])) { try StoreDirectory.makeRoot(directory) }
    }

    /// An object's bytes and version; `nil` if it does not exist.
    public func read(_ key: StoreKey) async throws -> StoredObject? {
        try await read(key, limit: StoredObject.sizeLimit)
    }

    /// The same for a file of another program, which may be larger than a state store's objects.
    package func read(_ key: StoreKey, limit: Int) async throws -> StoredObject? {
        let place = try Place(key)
        return try await tracing("read", key) {
            try reporting(key) {
                guard let parent = try StoreDirectory(root: directory).descend(place.parents, create: false) else {
                    return nil
                }
                return try stored(place.name, in: parent, limit: limit)
            }
        }
    }

    /// The keys below a prefix, sorted, at any depth.
    public func list(_ prefix: StoreKey) async throws -> [StoreKey] {
        try await tracing("list", prefix) { try keys(below: prefix, depth: .max).sorted() }
    }

    /// What is directly below a prefix.
    public func children(of prefix: StoreKey) async throws -> StoreChildren {
        try await tracing("list", prefix) { StoreChildren(of: prefix, among: try keys(below: prefix, depth: 1)) }
    }

    private func keys(below prefix: StoreKey, depth: Int) throws -> [StoreKey] {
        try reporting(prefix) {
            let root = try StoreDirectory(root: directory)
            guard let (last, before) = prefix.parts.last.map({ ($0, prefix.parts.dropLast()) }) else {
                return try names(in: root, below: [], depth: depth)
            }
            guard let parent = try root.descend(Array(before), create: false),
                try parent.kind(of: last) == .directory,
                let start = try parent.descend([last], create: false)
            else { return [] }
            return try names(in: start, below: prefix.parts, depth: depth)
        }
    }

    /// Writes an object atomically if the condition holds.
    @discardableResult
    public func write(
        _ bytes: [UInt8],
        to key: StoreKey,
        when condition: WriteCondition
    ) async throws -> ObjectVersion {
        try await tracing("write", key) { try await put(bytes, at: key, when: condition) }
    }

    private func put(_ bytes: [UInt8], at key: StoreKey, when condition: WriteCondition) async throws -> ObjectVersion {
        let place = try Place(key)
        do {
            // Another writer may prune the directory at any moment before it has a file.
            for _ in 0..<16 {
                if try await attempt(bytes, to: key, at: place, when: condition) { return .digest(of: bytes) }
            }
        } catch {
            try? prune(place.parents)
            throw error
        }
        throw StoreError.unavailable(url: url, reason: "\(key) disappeared during the write")
    }

    /// Writes an object; false if its directory has disappeared.
    private func attempt(
        _ bytes: [UInt8],
        to key: StoreKey,
        at place: Place,
        when condition: WriteCondition
    ) async throws -> Bool {
        let mayBeNew = condition == .always || condition == .absent
        let found = try reporting(key) { () throws -> StoreDirectory? in
            try StoreDirectory.makeRoot(directory)
            do {
                return try StoreDirectory(root: directory).descend(place.parents, create: mayBeNew)
            } catch let failure as StoreDirectory.CallFailure where failure.errno == .noSuchFileOrDirectory {
                return nil
            }
        }
        guard let parent = found else {
            try condition.check(key, found: nil)
            return false
        }
        try await lock(parent, for: key)
        defer { parent.unlock() }
        return try reporting(key) { () throws -> Bool in
            // The lock makes this the only writer, so any temporary files were left by a crash.
            if swept.isDue(place.parents) { swept.note(place.parents, entries: try parent.removeTemporaryFiles()) }
            if condition != .always {
                try condition.check(key, found: try stored(place.name, in: parent)?.version)
            }
            if try isEmptyTree(place.name, in: parent) { try parent.removeEmptyTree(place.name) }
            do {
                try parent.replace(place.name, with: bytes, mode: place.fileMode)
                return true
            } catch let failure as StoreDirectory.CallFailure where failure.errno == .noSuchFileOrDirectory {
                return false
            }
        }
    }

    /// Removes an object if the condition holds; a missing object is not an error.
    public func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
        try await tracing("remove", key) { try await delete(key, when: condition) }
    }

    private func delete(_ key: StoreKey, when condition: WriteCondition) async throws {
        let place = try Place(key)
        let found = try reporting(key) { try StoreDirectory(root: directory).descend(place.parents, create: false) }
        guard let parent = found else { return }
        try await lock(parent, for: key)
        defer { parent.unlock() }
        try reporting(key) {
            guard let object = try stored(place.name, in: parent) else { return }
            try condition.check(key, found: object.version)
            try parent.remove(place.name)
        }
        try? prune(place.parents)
    }

    /// Removes the directories of a path that are empty, the deepest first.
    private func prune(_ parts: [String]) throws {
        guard parts.count > Self.keptDepth, let name = parts.last else { return }
        let above = Array(parts.dropLast())
        if let parent = try StoreDirectory(root: directory).descend(above, create: false) {
            guard parent.removeDirectory(name) else { return }
        }
        try prune(above)
    }

    private func isEmptyTree(_ name: String, in parent: borrowing StoreDirectory) throws -> Bool {
        guard try parent.kind(of: name) == .directory else { return false }
        guard let tree = try parent.step(name, create: false) else { return true }
        return try names(in: tree, below: [], depth: 0).isEmpty
    }

    private func stored(_ name: String, in parent: borrowing StoreDirectory, limit: Int = .max) throws -> StoredObject?
    {
        if try isEmptyTree(name, in: parent) { return nil }
        guard let bytes = try parent.read(name, limit: limit) else { return nil }
        return StoredObject(bytes: bytes, version: .digest(of: bytes))
    }

    /// Beyond a depth, one key stands for all that a directory has.
    private func names(in start: borrowing StoreDirectory, below parts: [String], depth: Int) throws -> [StoreKey] {
        var keys: [StoreKey] = []
        for name in try start.names() where !name.hasPrefix(StoreDirectory.temporaryPrefix) {
            if depth <= 0, !keys.isEmpty { break }
            let path = parts + [name]
            guard let kind = try start.kind(of: name) else { continue }
            if kind == .directory {
                if let next = try start.step(name, create: false) {
                    keys += try names(in: next, below: path, depth: depth - 1)
                }
            } else {
                keys.append(try StoreKey(parts: path))
            }
        }
        return keys
    }

    /// Polls instead of blocking in flock(2), so that a stuck lock holder causes an error and not a stuck thread.
    private func lock(_ parent: borrowing StoreDirectory, for key: StoreKey) async throws {
        var waited = Duration.zero
        let step = Duration.milliseconds(5)
        while true {
            if try reporting(key, { try parent.tryLock() }) { return }
            guard waited < lockTimeout else {
                throw StoreError.unavailable(url: url, reason: "\(key) is locked by another writer")
            }
            try await clock.sleep(for: step)
            waited += step
        }
    }

    private func reporting<Result: ~Copyable>(_ key: StoreKey, _ body: () throws -> Result) throws -> Result {
        do {
            return try body()
        } catch let oddity as UnexpectedFileType {
            if let cluster = key.parts.first,
                let bytes = try? StoreDirectory(root: directory).read(cluster, limit: 4096),
                let note = MoveNote(decoding: bytes)
            {
                throw StoreError.refused(
                    StoreRefusal(
                        code: "store-moved",
                        url: url,
                        reason: "\(cluster) has moved to \(note.movedTo)",
                        hint:
                            "use that store; if the move was interrupted, or has missed a machine, repeat the move"
                    )
                )
            }
            throw StoreError.corrupt(key: key.description, reason: oddity.text)
        } catch is OversizedFile {
            throw StoreError.refused(
                StoreRefusal(
                    code: "object-too-large",
                    url: url,
                    reason: "\(key) is too large for a state store",
                    hint: "check who wrote it, then remove it"
                )
            )
        } catch let failure as StoreDirectory.CallFailure {
            throw StoreError.unavailable(
                url: url,
                reason: "\(key.parts.isEmpty ? "" : "\(key): ")\(failure.call): \(failure.errno)"
            )
        }
    }

    private func tracing<Value>(_ verb: String, _ key: StoreKey, _ body: () async throws -> Value) async throws -> Value
    {
        guard let trace = Trace.current else { return try await body() }
        let start = ContinuousClock.now
        do {
            let value = try await body()
            trace.record(Trace.Entry("\(verb) \(url)/\(key)", "done", since: start))
            return value
        } catch {
            var entry = Trace.Entry("\(verb) \(url)/\(key)", "failed", since: start)
            entry.hasFailed = true
            trace.record(entry) { "\(error)" }
            throw error
        }
    }
}

/// The path of a key in the file system.
private struct Place {
    let parents: [String]
    let name: String

    init(_ key: StoreKey) throws(StoreError) {
        guard let name = key.parts.last else { throw .badKey("") }
        guard !key.parts.contains(where: { $0.hasPrefix(StoreDirectory.temporaryPrefix) }) else {
            throw .badKey(key.description)
        }
        self.name = name
        parents = Array(key.parts.dropLast())
    }

    var fileMode: mode_t { parents.contains("private") ? 0o600 : 0o644 }
}

extension FileStore {
    /// Creates the store for a URL, without accessing it.
    ///
    /// - Shape: `file:///dir`, an absolute path, percent-encoded where needed.
    /// - Throws: ``StoreError/badURL(_:reason:)`` for any other URL.
    public init(url: String) throws(StoreError) {
        guard url.hasPrefix("file://") else {
            throw .badURL(url, reason: "is not a directory; write file:///absolute/directory")
        }
        let rest = url.dropFirst("file://".count)
        guard rest.hasPrefix("/") else {
            throw .badURL(url, reason: "names another host or a relative path; write file:///absolute/directory")
        }
        guard !rest.contains(where: { "?#".contains($0) }), let path = PercentEncoding.decode(rest),
            !path.contains("\0")
        else { throw .badURL(url, reason: "has a query, a fragment or an invalid percent escape") }
        let directory = FilePath(path)
        guard directory.components.allSatisfy({ $0.kind == FilePath.Component.Kind.regular }) else {
            throw .badURL(url, reason: "contains `.` or `..`")
        }
        self.init(directory: directory)
    }
}
