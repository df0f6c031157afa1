// SPDX-License-Identifier: Apache-2.0
import Glibc
public import SystemPackage

/// A store in a local directory, with one file per object.
///
/// A version is the digest of the bytes. Writers take flock(2) on the object's own directory, not on a lock file, so a
/// machine can have the store read-only with one subdirectory mounted writable. Below the root, symbolic links are
/// never followed. Files have mode 0600 below `private/` and 0644 elsewhere, directories 0700 and 0755.
public struct FileStore: StateStore {
    /// The store's URL without a trailing slash.
    public let url: String
    /// The root directory.
    public let directory: FilePath
    private let lockTimeout: Duration
    private let clock: any Clock<Duration>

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
        let place = try Place(key)
        return try reporting(key) {
            guard let parent = try StoreDirectory(root: directory).descend(place.parents, create: false) else {
                return nil
            }
            return try stored(place.name, in: parent)
        }
    }

    /// The keys below a prefix, sorted, at any depth.
    public func list(_ prefix: StoreKey) async throws -> [StoreKey] {
        try reporting(prefix) {
            let root = try StoreDirectory(root: directory)
            guard let (last, before) = prefix.parts.last.map({ ($0, prefix.parts.dropLast()) }) else {
                return try names(in: root, below: []).sorted()
            }
            guard let parent = try root.descend(Array(before), create: false),
                try parent.kind(of: last) == .directory,
                let start = try parent.descend([last], create: false)
            else { return [] }
            return try names(in: start, below: prefix.parts).sorted()
        }
    }

    /// Writes an object atomically if the condition holds.
    @discardableResult
    public func write(
        _ bytes: [UInt8],
        to key: StoreKey,
        when condition: WriteCondition
    ) async throws -> ObjectVersion {
        let place = try Place(key)
        let parent = try reporting(key) { () throws -> StoreDirectory? in
            try StoreDirectory.makeRoot(directory)
            return try StoreDirectory(root: directory).descend(place.parents, create: true)
        }
        guard let parent else { throw StoreError.unavailable(url: url, reason: "\(key) disappeared during the write") }
        try await lock(parent, for: key)
        defer { parent.unlock() }
        return try reporting(key) {
            // The lock makes this the only writer, so any temporary files were left by a crash.
            try parent.removeTemporaryFiles()
            if condition != .always {
                try condition.check(key, found: try stored(place.name, in: parent)?.version)
            }
            try parent.replace(place.name, with: bytes, mode: place.fileMode)
            return .digest(of: bytes)
        }
    }

    /// Removes an object if the condition holds; a missing object is not an error.
    public func remove(_ key: StoreKey, when condition: WriteCondition) async throws {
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
    }

    private func stored(_ name: String, in parent: borrowing StoreDirectory) throws -> StoredObject? {
        guard let bytes = try parent.read(name) else { return nil }
        return StoredObject(bytes: bytes, version: .digest(of: bytes))
    }

    private func names(in start: borrowing StoreDirectory, below parts: [String]) throws -> [StoreKey] {
        var keys: [StoreKey] = []
        for name in try start.names() where !name.hasPrefix(StoreDirectory.temporaryPrefix) {
            let path = parts + [name]
            if try start.kind(of: name) == .directory {
                if let next = try start.step(name, create: false) { keys += try names(in: next, below: path) }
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
            throw StoreError.corrupt(key: key.description, reason: oddity.text)
        } catch let failure as StoreDirectory.CallFailure {
            throw StoreError.unavailable(
                url: url,
                reason: "\(key.parts.isEmpty ? "" : "\(key): ")\(failure.call): \(failure.errno)"
            )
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
