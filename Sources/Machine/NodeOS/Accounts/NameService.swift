// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import HostFiles
import Synchronization
import SystemPackage

/// Accounts from every source the C library knows: files, LDAP, sssd, systemd's dynamic users (nsswitch.conf(5)).
final class NameService: Sendable {
    /// The two databases, by their names in nsswitch.conf(5) and getent(1).
    enum Database: String, Sendable {
        case passwd
        case group
    }

    /// Looks up a user; may take long if a server does not answer.
    let user: @Sendable (String) async throws(Failure) -> UserEntry?
    let group: @Sendable (String) async throws(Failure) -> GroupEntry?
    private let configuration: FilePath
    /// Where accounts come from, for messages; looked up once each.
    private let origins = Mutex<[String: String]>([:])

    /// Uses the machine's own lookups unless a test passes others.
    init(
        user: @escaping @Sendable (String) async throws(Failure) -> UserEntry? = NameService.lookUpUser,
        group: @escaping @Sendable (String) async throws(Failure) -> GroupEntry? = NameService.lookUpGroup,
        configuration: FilePath = "/etc/nsswitch.conf"
    ) {
        self.user = user
        self.group = group
        self.configuration = configuration
    }

    /// The service that provides an account missing from the files, such as `sss`.
    func origin(of name: String, _ database: Database, _ runner: any CommandRunner) async throws -> String {
        let key = "\(database) \(name)"
        if let known = origins.withLock({ $0[key] }) { return known }
        var origin = "a source other than /etc/\(database)"
        for service in try services(of: database) {
            let command = Command("getent", ["--service=\(service)", database.rawValue, name])
            guard try await runner.result(of: command).code == 0 else { continue }
            origin = service
            break
        }
        origins.withLock { [origin] in $0[key] = origin }
        return origin
    }

    /// The services consulted after the files.
    private func services(of database: Database) throws(Failure) -> [String] {
        guard let bytes = try FileTree(root: "/").readIfPresent(configuration) else { return [] }
        let start = "\(database):"
        let line = LineFile(bytes).lines.first { $0.hasPrefix(start) }
        // Words in brackets say what to do when a lookup fails.
        let words = (line?.text ?? start).dropFirst(start.count).split { $0.isWhitespace }
        return words.filter { !["files", "compat"].contains($0) && !$0.hasPrefix("[") }.map(String.init)
    }
}

extension NameService {
    /// Calls getpwnam_r(3).
    private static func lookUpUser(_ name: String) async throws(Failure) -> UserEntry? {
        try await BlockingThread.run { (_) throws(Failure) in
            var user: UserEntry? = try withGrowingBuffer(name) { buffer, size, found in
                var entry = passwd()
                var pointer: UnsafeMutablePointer<passwd>?
                let number = getpwnam_r(name, &entry, buffer, size, &pointer)
                if pointer != nil {
                    found = UserEntry(
                        name: name,
                        uid: entry.pw_uid,
                        gid: entry.pw_gid,
                        home: ByteString(cString: entry.pw_dir),
                        shell: ByteString(cString: entry.pw_shell)
                    )
                }
                return number
            }
            if let gid = user?.gid { user?.groups = try groups(of: name, gid) }
            return user
        }
    }

    /// Calls getgrnam_r(3).
    private static func lookUpGroup(_ name: String) async throws(Failure) -> GroupEntry? {
        try await BlockingThread.run { (_) throws(Failure) in
            try withGrowingBuffer(name) { buffer, size, found in
                var entry = Glibc.group()
                var pointer: UnsafeMutablePointer<Glibc.group>?
                let number = getgrnam_r(name, &entry, buffer, size, &pointer)
                if pointer != nil { found = GroupEntry(name: name, gid: entry.gr_gid, members: members(entry)) }
                return number
            }
        }
    }

    /// The name of the group with a number, from any source.
    func groupName(_ number: UInt32) async throws(Failure) -> String? {
        try await BlockingThread.run { (_) throws(Failure) in try NameService.name(of: number) }
    }

    /// Repeats a call with a larger buffer for as long as the C library asks for one.
    private static func withGrowingBuffer<Entry>(
        _ name: String,
        _ call: (UnsafeMutablePointer<CChar>, Int, inout Entry?) -> Int32
    ) throws(Failure) -> Entry? {
        var size = 4096
        while true {
            let buffer = UnsafeMutablePointer<CChar>.allocate(capacity: size)
            defer { buffer.deallocate() }
            var found: Entry?
            switch call(buffer, size, &found) {
            // getpwnam(3): all of these can mean that there is no such name.
            case 0, ENOENT, ESRCH, EBADF, EPERM: return found
            case ERANGE: size *= 4
            case let number:
                throw Failure(
                    .transient,
                    code: "name-service-failed",
                    "cannot look up the account \(name)",
                    hint: "check that the services in /etc/nsswitch.conf answer (getent passwd, systemctl status sssd)",
                    cause: Errno(rawValue: number)
                )
            }
        }
    }

    /// The names of a user's supplementary groups, sorted.
    private static func groups(of user: String, _ primary: gid_t) throws(Failure) -> [String] {
        var count: Int32 = 64
        var numbers = [gid_t](repeating: 0, count: 64)
        if getgrouplist(user, primary, &numbers, &count) < 0 {
            numbers = [gid_t](repeating: 0, count: Int(count))
            getgrouplist(user, primary, &numbers, &count)
        }
        let others = Set(numbers.prefix(Int(count))).subtracting([primary])
        return try others.map(name(of:)).compactMap(\.self).sorted()
    }

    private static func name(of number: gid_t) throws(Failure) -> String? {
        try withGrowingBuffer("\(number)") { buffer, size, found in
            var entry = Glibc.group()
            var pointer: UnsafeMutablePointer<Glibc.group>?
            let error = getgrgid_r(number, &entry, buffer, size, &pointer)
            if pointer != nil { found = "\(ByteString(cString: entry.gr_name))" }
            return error
        }
    }

    private static func members(_ entry: Glibc.group) -> [String] {
        var names: [String] = []
        var next = entry.gr_mem
        while let name = next?.pointee {
            names.append("\(ByteString(cString: name))")
            next = next?.successor()
        }
        return names
    }
}
