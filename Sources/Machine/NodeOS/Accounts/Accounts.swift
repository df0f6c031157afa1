// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import HostFiles
import SystemPackage

/// Users and groups: changed with the system's own programs on the machine, by editing files below another root.
///
/// On the machine an account may also come from elsewhere, such as LDAP (nsswitch.conf(5)). Such an account is found
/// like any other, but never changed here.
struct Accounts: Sendable {
    let files: FileTree
    let runner: any CommandRunner
    let names: NameService
    /// Lets only one task at a time change the account files.
    private let turnstile = SerialGate()

    /// A user from any source.
    func user(named name: String) async throws -> UserEntry? {
        if let user = try table().user(named: name) { return user }
        guard files.isMachine, var user = try await names.user(name) else { return nil }
        user.origin = try await names.origin(of: name, .passwd, runner)
        return user
    }

    /// A group from any source; a name takes precedence over a number, as in chown(1).
    func group(named name: String) async throws -> GroupEntry? {
        let table = try table()
        if let group = table.group(named: name) { return group }
        if files.isMachine, var group = try await names.group(name) {
            group.origin = try await names.origin(of: name, .group, runner)
            return group
        }
        guard let gid = UInt32(name) else { return nil }
        if let group = table.group(numbered: gid) { return group }
        guard files.isMachine, let other = try await names.groupName(gid), UInt32(other) == nil else { return nil }
        return try await self.group(named: other)
    }

    /// Creates or changes a user; without `groups` its memberships stay.
    func setUser(_ user: UserEntry, groups: [String]?) async throws {
        try check(names: [user.name])
        try check(user)
        try await turnstile.pass {
            guard files.isMachine else {
                return try edit { (table) throws(Failure) in
                    let old = table.user(named: user.name)?.uid
                    try table.set(user, groups: groups)
                    guard let old, let new = user.uid, let home = table.user(named: user.name)?.home else { return }
                    try files.transferHome(FilePath(home), from: old, to: new)
                }
            }
            let table = try table()
            let groups = try await own(groups, of: user.name, in: table)
            var own: GroupEntry?
            if table.user(named: user.name) == nil { own = try await group(named: user.name) }
            guard let command = Self.command(setting: user, groups: groups, in: table, own: own) else { return }
            try await run(command, for: "user \(user.name)")
        }
    }

    /// The groups to set: all but those from elsewhere that already list the user.
    private func own(_ groups: [String]?, of user: String, in table: AccountTable) async throws -> [String]? {
        guard let groups else { return nil }
        var own: [String] = []
        for name in groups {
            guard table.group(named: name) == nil, let other = try await group(named: name), let origin = other.origin
            else {
                own.append(name)
                continue
            }
            guard other.members.contains(user) else {
                throw Failure.elsewhere("add user \(user) to", "group \(name)", origin)
            }
        }
        return own
    }

    func setGroup(_ name: String, gid: UInt32?) async throws {
        try check(names: [name])
        try await turnstile.pass {
            guard files.isMachine else {
                return try edit { (table) throws(Failure) in try table.set(group: name, gid: gid) }
            }
            guard let command = Self.command(settingGroup: name, gid: gid, in: try table()) else { return }
            try await run(command, for: "group \(name)")
        }
    }

    /// Removes a user but keeps the home directory.
    func removeUser(_ name: String) async throws {
        try check(names: [name])
        try await turnstile.pass {
            guard try table().user(named: name) != nil else { return }
            guard files.isMachine else { return try edit { $0.remove(user: name) } }
            try await run(Command("userdel", ["--", name]), for: "user \(name)")
        }
    }

    func removeGroup(_ name: String) async throws {
        try check(names: [name])
        try await turnstile.pass {
            guard try table().group(named: name) != nil else { return }
            guard files.isMachine else { return try edit { (table) throws(Failure) in try table.remove(group: name) } }
            try await run(Command("groupdel", ["--", name]), for: "group \(name)")
        }
    }

    /// The command that creates or changes a user; `nil` if there is nothing to do.
    ///
    /// A new user gets the group of the same name, if there is one, as its own. Accounts without a number are system
    /// accounts.
    ///
    /// - Source: useradd(8), usermod(8).
    static func command(
        setting user: UserEntry,
        groups: [String]?,
        in table: AccountTable,
        own: GroupEntry? = nil
    ) -> Command? {
        let old = table.user(named: user.name)
        var words: [String] = []
        func option(_ name: String, _ value: ByteString?, _ present: ByteString?) {
            if let value, value != present { words += [name, "\(value)"] }
        }
        option("--uid", user.uid.map { "\($0)" }, old?.uid.map { "\($0)" })
        option("--gid", user.gid.map { "\($0)" }, old?.gid.map { "\($0)" })
        option(old == nil ? "--home-dir" : "--home", user.home, old?.home)
        option("--shell", user.shell, old?.shell)
        if let wanted = groups.map({ Set($0).sorted() }), wanted != old?.groups ?? [] {
            words += ["--groups", wanted.map { word(forGroup: $0, in: table) }.joined(separator: ",")]
        }
        guard old == nil else { return words.isEmpty ? nil : Command("usermod", words + ["--", user.name]) }
        if user.uid.map({ $0 < 1000 }) ?? true { words.append("--system") }
        words.append("--no-create-home")
        if user.gid == nil {
            // A group of its own, or the existing one of the same name.
            words += own.map { ["--gid", "\($0.gid)"] } ?? ["--user-group"]
        }
        return Command("useradd", words + ["--", user.name])
    }

    /// The number of a group whose name consists of digits, which useradd(8) would take for another number.
    private static func word(forGroup name: String, in table: AccountTable) -> String {
        guard UInt32(name) != nil, let group = table.group(named: name) else { return name }
        return "\(group.gid)"
    }

    /// The command that creates or changes a group; `nil` if there is nothing to do.
    static func command(settingGroup name: String, gid: UInt32?, in table: AccountTable) -> Command? {
        let number = gid.map { ["--gid", "\($0)"] } ?? []
        guard let old = table.group(named: name) else {
            return Command("groupadd", number + (gid.map { $0 < 1000 } ?? true ? ["--system"] : []) + ["--", name])
        }
        return gid == nil || gid == old.gid ? nil : Command("groupmod", number + ["--", name])
    }

    /// The users and groups currently in files; empty if there are no files.
    func table() throws(Failure) -> AccountTable {
        AccountTable(
            passwd: try file("/etc/passwd") ?? AccountFile([]),
            group: try file("/etc/group") ?? AccountFile([])
        )
    }

    private func file(_ path: FilePath) throws(Failure) -> AccountFile? {
        try files.readIfPresent(path).map { AccountFile($0) }
    }

    /// Changes the account files below another root.
    ///
    /// The file that makes an account exist is written last, so that a crash before it leaves something to do. Groups
    /// come before users, because a user without a named group is worse than a group without its user.
    private func edit(_ change: (inout AccountTable) throws(Failure) -> Void) throws(Failure) {
        var before = try table()
        before.shadow = try file("/etc/shadow")
        before.gshadow = try file("/etc/gshadow")
        before.defaults = LoginDefaults(try files.readIfPresent("/etc/login.defs") ?? [])
        var table = before
        try change(&table)
        if try files.status(of: "/etc") == nil { try files.makeDirectory("/etc", FileAttributes()) }
        try save(table.shadow, over: before.shadow, to: "/etc/shadow")
        try save(table.gshadow, over: before.gshadow, to: "/etc/gshadow")
        try save(table.group, over: before.group, to: "/etc/group")
        try save(table.passwd, over: before.passwd, to: "/etc/passwd")
    }

    private func save(_ file: AccountFile?, over old: AccountFile?, to path: FilePath) throws(Failure) {
        guard let file, file != old else { return }
        try files.write(file.bytes, to: files.destination(of: path), FileAttributes())
    }

    /// Accepts the names that Debian's adduser does; anything else could break a line of the file.
    private func check(names: [String]) throws(Failure) {
        for name in names {
            let bytes = name.utf8
            let mayStand = { (byte: UInt8) in
                byte.isLowercaseLetterOrDigit || (65...90).contains(byte) || "_-.$".utf8.contains(byte)
            }
            guard bytes.count <= 32, let first = bytes.first, first != 45, first != 46, bytes.allSatisfy(mayStand)
            else {
                throw Failure(
                    .permanent,
                    code: "account-name-invalid",
                    "\(name) is not a valid user or group name",
                    hint: "use at most 32 letters, digits, _ . and -, not starting with - or ."
                )
            }
        }
    }

    private func check(_ user: UserEntry) throws(Failure) {
        for text in [user.home, user.shell].compactMap(\.self) where text.bytes.contains(where: ":\n".utf8.contains) {
            throw Failure(
                .permanent,
                code: "account-field-invalid",
                "the home or shell of user \(user.name) contains a colon or a newline",
                hint: "correct the path; colons separate the fields of passwd(5)"
            )
        }
    }
}

extension Accounts {
    /// Runs a program that changes accounts; they all share their exit codes (useradd(8), "EXIT VALUES").
    func run(_ command: Command, for account: String) async throws {
        let result = try await runner.result(of: command)
        guard result.code != 0 else { return }
        let isGroup = command.program.hasPrefix("group")
        let meaning: (kind: Failure.Class, code: String, hint: String) =
            switch result.code {
            case 1, 10, 16, 18: unwritable(String(decoding: result.errors, as: UTF8.self))
            case 4 where isGroup: (.permanent, "gid-taken", "choose another gid (getent group)")
            case 4: (.permanent, "uid-taken", "choose another uid (getent passwd)")
            case 6: (.permanent, "group-unknown", "declare the group too")
            case 8 where isGroup:
                (.permanent, "group-in-use", "remove the user whose primary group it is, or give that user another one")
            case 9: (.permanent, "account-exists", "see where the \(account) comes from (getent passwd, getent group)")
            case 8: (.transient, "account-in-use", remedy(for: account, in: command))
            default: (.permanent, "account-not-set", "run the command by hand to see what is wrong with the \(account)")
            }
        throw command.failure(result, code: meaning.code, meaning.kind, hint: meaning.hint)
    }

    /// Names the processes that keep an account from being changed; the command only names the first one.
    private func remedy(for account: String, in command: Command) -> String {
        let user = command.arguments.last.flatMap { name in (try? table())?.user(named: name) }
        let processes = user?.uid.map { UserProcesses(of: $0).description } ?? ""
        return "stop the processes of the \(account)" + (processes.isEmpty ? " (ps -u)" : ": \(processes)")
    }

    /// Why the account files could not be written; the exit code does not tell.
    private func unwritable(_ errors: String) -> (kind: Failure.Class, code: String, hint: String) {
        if let refusal = Self.refusals.first(where: { errors.contains($0.words) }) {
            let file = refusal.code == Self.invalid ? fileWithCarriageReturns(in: errors) : nil
            let hint = file.map {
                "some lines of \($0) end with a carriage return, which this removes: sed -i 's/\\r$//' \($0)"
            }
            return (.permanent, refusal.code, hint ?? refusal.hint)
        }
        // lckpwdf(3) does not say why it cannot open its lock file.
        if access("/etc", W_OK) != 0, errno == EROFS { return (.permanent, "read-only-filesystem", Self.remount) }
        let hint = "wait for the other program to finish; if it has died, remove its lock (/etc/*.lock)"
        return (.transient, "accounts-locked", hint)
    }

    /// The file that an error names, if lines of it end with a carriage return, as after a visit to a DOS editor.
    ///
    /// The programs read such a line but refuse to write it, and neither pwck(8) nor grpck(8) reports it.
    ///
    /// - Source: `valid_field` in shadow's fields.c.
    private func fileWithCarriageReturns(in errors: String) -> FilePath? {
        let paths: [FilePath] = ["/etc/passwd", "/etc/group", "/etc/shadow", "/etc/gshadow"]
        return paths.first { path in
            guard errors.contains(path.string), let bytes = forHint({ try files.read(path) }) else { return false }
            return LineFile(bytes).lines.contains { $0.hasSuffix("\r") }
        }
    }

    private static let invalid = "account-file-invalid"
    private static let remount = "remount the file system of /etc read-write"

    /// Errors that waiting cannot resolve, as worded by shadow 4.13.
    private static let refusals: [(words: String, code: String, hint: String)] = [
        ("Read-only file system", "read-only-filesystem", remount),
        ("No space left on device", "disk-full", "free space or inodes on the file system of /etc (df -h, df -i)"),
        ("Operation not permitted", "permission-denied", "check /etc for an immutable flag (lsattr -d /etc)"),
        ("Permission denied", "permission-denied", "run as root"),
        (
            "cannot open", "account-file-unwritable",
            "put an ordinary file in place of the one it names, which may be a symbolic link, a read-only mount "
                + "(findmnt), or immutable (lsattr)"
        ),
        (
            "failure while writing", invalid,
            "unmount the file it names if it is a mount (findmnt), as in a container; otherwise correct the line that "
                + "pwck or grpck reports"
        ),
    ]
}
