// SPDX-License-Identifier: Apache-2.0
public import Convergence
public import NodeProtocols
import SystemPackage

/// A kernel module, loaded now and at every boot (modules-load.d(5)).
///
/// - Shape: `kernelModule` {`name`, `ensure`}; its line is in `/etc/modules-load.d/<name>.conf`, or in the file that a
///   link of that name leads to, whose other lines are kept. If declared absent, the line is removed, but the module
///   stays loaded until the next boot.
public struct KernelModuleTask: DeclaredTask {
    /// The current state.
    public struct Found: Sendable, Equatable {
        var isLoaded: Bool
        /// The file that loads it at boot; `nil` if there is none.
        var file: LineFile?
        /// The file that keeps it from being loaded at boot (modprobe.d(5)); only determined if the line is missing.
        var blacklist: FilePath?
    }

    /// Effects on a module.
    public enum Step: PlannedStep {
        /// Adds the module's line to the file.
        case add(to: LineFile)
        case load
        /// Removes the module's line, and the file if it is then empty.
        case remove(from: LineFile)

        /// The first line in a plan.
        public var change: Change {
            switch self {
            case .add: Change("at boot", to: .text("loaded"))
            case .load: Change("live", to: .text("loaded"))
            case .remove: Change("at boot", from: .text("loaded"))
            }
        }
    }

    /// The name of this kind in a tasks file.
    public static let kind = "kernelModule"
    /// The task's identifier.
    public var id: TaskID
    /// The tasks it depends on.
    public var after: [TaskID]
    /// The module's name.
    public let name: String
    /// Whether it should exist.
    public let ensure: Ensure

    /// Declares a module.
    public init(_ name: String, ensure: Ensure = .present, id: TaskID? = nil, after: [TaskID] = []) {
        self.id = id ?? Self.defaultID(name)
        self.after = after
        self.name = name
        self.ensure = ensure
    }

    /// Decodes the task from a tasks file.
    public init(from decoder: any Decoder) throws {
        let fields = try Fields(decoder, "name")
        self.init(try fields.name("name", allowing: "_-"), ensure: try fields.ensure())
    }

    private var path: FilePath { FilePath("/etc/modules-load.d").appending("\(name).conf") }

    /// The fields that identify the object for removal.
    public var naming: [String: String]? { ["name": name] }
    /// The objects it manages and uses.
    public var claims: Claims {
        ensure == .present
            ? Claims(owns: [.name("module:\(name)"), .path(path)])
            : Claims(owns: [.name("module:\(name)")], clears: [path])
    }

    /// The file with the lines, which may be elsewhere, as with `/etc/modules`; a link to `/dev/null` leads to none.
    private func place(on node: any NodeReader) async throws -> FilePath {
        let place = try await node.destination(of: path)
        return try await node.status(of: place)?.kind == .regular ? place : path
    }

    /// Reads the current state.
    public func find(on node: any NodeReader) async throws -> Found? {
        let isLoaded = try await node.hasKernelModule(name)
        let place = try await place(on: node)
        let file = try await node.readIfPresent(place, onlyRegular: true).map { LineFile($0) }
        let isSettled = ensure == .absent || file?.lines.contains(where: isOwn) == true
        let blacklist = isSettled ? nil : try await blacklist(on: node)
        if !isLoaded, file == nil, blacklist == nil { return nil }
        return Found(isLoaded: isLoaded, file: file, blacklist: blacklist)
    }

    /// Whether the file loads the module at boot; it may have other lines only, and the module may be loaded anyway.
    public func exists(_ found: Found?) -> Bool { found?.file?.lines.contains(where: isOwn) == true }

    private func blacklist(on node: any NodeReader) async throws -> FilePath? {
        for directory in ["/etc", "/run", "/usr/local/lib", "/usr/lib", "/lib"].map({ FilePath("\($0)/modprobe.d") }) {
            for file in try await node.list(directory) where file.hasSuffix(".conf") {
                let path = directory.appending(file)
                guard try await node.status(of: node.destination(of: path))?.kind == .regular else { continue }
                if LineFile(try await node.read(path)).lines.contains(where: isBlacklisting) { return path }
            }
        }
        return nil
    }

    /// Plans the steps from the current state to the declared one.
    public func plan(from found: Found?) throws -> [Step] {
        let file = found?.file ?? LineFile([])
        let isInFile = file.lines.contains(where: isOwn)
        guard ensure == .present else { return isInFile ? [.remove(from: file)] : [] }
        if !isInFile, let blacklist = found?.blacklist {
            throw conflict(
                "module-blacklisted",
                "\(name) would not be loaded at boot: \(blacklist) blacklists it",
                hint: "remove the line \"blacklist \(name)\" from \(blacklist), or leave the module out"
            )
        }
        // Loaded first, because a module that cannot be loaded must not be configured for boot.
        return (found?.isLoaded == true ? [] : [.load]) + (isInFile ? [] : [.add(to: file)])
    }

    /// Whether a line loads this module.
    private func isOwn(_ line: ByteString) -> Bool { words(of: line) == [Self.plain(name.utf8)] }

    private func isBlacklisting(_ line: ByteString) -> Bool {
        words(of: line) == [Array("blacklist".utf8), Self.plain(name.utf8)]
    }

    private func words(of line: ByteString) -> [[UInt8]] {
        line.bytes.split { $0 <= UInt8(ascii: " ") }.map(Self.plain)
    }

    /// `-` and `_` are equivalent in names.
    private static func plain(_ bytes: some Sequence<UInt8>) -> [UInt8] {
        bytes.map { $0 == UInt8(ascii: "-") ? UInt8(ascii: "_") : $0 }
    }

    /// Applies one step.
    public func apply(_ step: Step, on node: any NodeWriter) async throws {
        switch step {
        case .add(var file):
            file.insert([ByteString(name)], at: file.lines.count)
            try await node.writeOwn(file.bytes, to: place(on: node))
        case .load: try await node.loadKernelModule(name)
        case .remove(var file):
            file.remove(where: isOwn)
            let place = try await place(on: node)
            guard file.lines.isEmpty, place == path else { return try await node.writeOwn(file.bytes, to: place) }
            try await node.remove(path)
        }
    }
}
