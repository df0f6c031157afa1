// SPDX-License-Identifier: Apache-2.0
import CSystemd
import Core
import HostFiles
import SystemPackage

extension SystemdManager {
    /// Enables or disables a unit and, like systemctl(1), reloads the unit files so that the change is visible.
    ///
    /// - Throws: `unit-not-installable` if the unit file has no `[Install]` section.
    func set(_ name: String, enabled: Bool) async throws(Failure) {
        try await BlockingThread.run { _ throws(Failure) in
            let attempt = "cannot \(enabled ? "enable" : "disable") \(name)"
            let bus = try BusConnection(address: address)
            let (id, fragment) = try identity(of: name, bus, attempt)
            if enabled {
                try enable(id, bus, attempt)
            } else if let file = try linkedFile(fragment) {
                try unlink(id, from: file)
            } else if let file = try unitAlongside(fragment) {
                try unlink(id, from: file)
            } else {
                try disable(id, bus, attempt)
            }
            try reload(bus)
        }
    }

    /// A unit's own name, since not every systemd accepts an alias, and its file; empty if there is none.
    private func identity(
        of name: String,
        _ bus: borrowing BusConnection,
        _ attempt: String
    ) throws(Failure) -> (id: String, fragment: FilePath) {
        if BusTarget.isTemplate(name) { return (name, "") }
        let unit = try BusTarget.unit(name)
        let id = try bus.string("Id", of: unit, attempt: attempt)
        return (id, FilePath(try bus.string("FragmentPath", of: unit, attempt: attempt)))
    }

    private func enable(_ name: String, _ bus: borrowing BusConnection, _ attempt: String) throws(Failure) {
        let installable: Bool
        do {
            installable = try link(name, force: false, bus, attempt)
        } catch {
            // Only links to this unit are replaced, such as those to a file that is no longer its own; never the alias
            // of another one.
            guard error.code == Failure.takenLink,
                error.message.contains("/\(name) already exists")
                    || error.message.contains("/\(name)' already exists")
            else { throw error }
            installable = try link(name, force: true, bus, attempt)
        }
        guard installable else {
            throw Failure(
                .permanent,
                code: "unit-not-installable",
                "\(attempt): its unit file has no usable [Install] section",
                hint: "add an [Install] section with WantedBy=multi-user.target"
            )
        }
    }

    /// Creates the links that enable a unit.
    ///
    /// - Returns: Whether its file has an `[Install]` section.
    private func link(
        _ name: String,
        force: Bool,
        _ bus: borrowing BusConnection,
        _ attempt: String
    ) throws(Failure) -> Bool {
        try bus.call(
            "EnableUnitFiles",
            on: .manager,
            attempt: attempt,
            append: { message in Self.append(message, names: [name], flags: [false, force]) },
            read: { (reply) throws(Failure) in
                var carriesInstallInformation: Int32 = 0
                sd_bus_message_read_basic(reply, CChar(UInt8(ascii: "b")), &carriesInstallInformation)
                return carriesInstallInformation != 0
            }
        )
    }

    /// Removes the permanent links and those in `/run`.
    private func disable(_ name: String, _ bus: borrowing BusConnection, _ attempt: String) throws(Failure) {
        for isRuntime in [false, true] {
            do {
                try bus.call(
                    "DisableUnitFiles",
                    on: .manager,
                    attempt: attempt,
                    append: { message in Self.append(message, names: [name], flags: [isRuntime]) },
                    read: { _ throws(Failure) in }
                )
            } catch {
                // A unit without a file is not enabled.
                if error.code != "unit-not-found" { throw error }
            }
        }
    }

    private static let directories: [FilePath] = ["/etc/systemd/system", "/run/systemd/system"]

    /// The unit file's real path if only a link to it is among the units; `nil` if the file itself is there.
    private func linkedFile(_ fragment: FilePath) throws(Failure) -> ByteString? {
        guard Self.directories.contains(fragment.removingLastComponent()) else { return nil }
        return try FileTree(root: "/").target(of: fragment)
    }

    /// The unit file's path if its `[Install]` section has `Also=`, whose units systemd would disable as well.
    private func unitAlongside(_ fragment: FilePath) throws(Failure) -> ByteString? {
        guard !fragment.isEmpty, let bytes = try FileTree(root: "/").readIfPresent(fragment, onlyRegular: true) else {
            return nil
        }
        let lines = LineFile(bytes).lines
        return lines.contains { $0.hasPrefix("Also=") } ? ByteString(fragment) : nil
    }

    /// Removes what enables a single unit: links in other units' directories, and other names for its file.
    ///
    /// systemd itself would also remove a link to the unit file, and with it the unit.
    private func unlink(_ name: String, from file: ByteString) throws(Failure) {
        let files = FileTree(root: "/")
        let parts = name.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false)
        // `name@instance.service` is enabled by a link of that name; the template's own link must stay.
        let isInstance = parts.count == 2 && !parts[1].hasPrefix(".")
        for directory in Self.directories {
            for entry in try files.list(directory) {
                let path = directory.appending(entry)
                if [".wants", ".requires", ".upholds"].contains(where: { entry.hasSuffix($0) }) {
                    try files.remove(path.appending(name))
                } else if (entry == ByteString(name)) == isInstance, try files.target(of: path) == file {
                    try files.remove(path)
                }
            }
        }
    }

    /// Appends an array of strings, and booleans: (as files, b runtime[, b force]).
    private static func append(_ message: OpaquePointer, names: [String], flags: [Bool]) -> Int32 {
        var result = sd_bus_message_open_container(message, CChar(UInt8(ascii: "a")), "s")
        for name in names where result >= 0 { result = csystemd_append_string(message, name) }
        if result >= 0 { result = sd_bus_message_close_container(message) }
        for flag in flags where result >= 0 { result = csystemd_append_boolean(message, flag ? 1 : 0) }
        return result
    }
}
