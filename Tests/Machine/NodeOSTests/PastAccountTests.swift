// SPDX-License-Identifier: Apache-2.0
import Core
import NodeTesting
import SystemPackage
import TestSupport
import Testing

@testable import NodeOS
@testable import NodeProtocols
@testable import Processes

/// Account files that have been edited on other systems, and accounts from other sources.
@Suite struct PastAccountTests {
    /// Contents that must not be altered when another account changes.
    private static let past =
        "# kept by hand\nops:x:1000:1000::/home/ops:/bin/bash\r\nbackup:x:34:34:J".bytes + [0xF6]
        + "rg:/var/backups:/bin/sh\n\n+@admins::::::".bytes

    private func withAccounts(_ body: (LiveNode) async throws -> Void) async throws {
        try await withTemporaryDirectory { root in
            let node = LiveNode(root: root)
            try await node.makeDirectory("/etc", attributes: FileAttributes())
            try await node.write(Self.past, to: "/etc/passwd", attributes: FileAttributes())
            let group = "adm:x:4:\r\nstaff:x:50:ops,backup\nops:x:1000:\n"
            try await node.write(group.bytes, to: "/etc/group", attributes: FileAttributes())
            let gshadow = "adm:*::\nstaff:*:root:ops,backup\n"
            try await node.write(gshadow.bytes, to: "/etc/gshadow", attributes: FileAttributes(mode: 0o640, gid: 42))
            try await body(node)
        }
    }

    @Test(.tier(.tasks)) func aCarriageReturnHidesNoAccount() async throws {
        try await withAccounts { node in
            #expect(try await node.user(named: "backup")?.uid == 34)
            // login(1) sees the same, so that this user cannot log in.
            #expect(try await node.user(named: "ops")?.shell == "/bin/bash\r")
            try await node.setUser(UserEntry(name: "ops", shell: "/bin/sh"), groups: ["staff"])
            let wanted = Self.past.split(separator: 10, omittingEmptySubsequences: false).map { line in
                line.starts(with: "ops".utf8) ? "ops:x:1000:1000::/home/ops:/bin/sh".bytes : Array(line)
            }
            #expect(try await node.read("/etc/passwd") == Array(wanted.joined(separator: [10])))
        }
    }

    @Test(.tier(.tasks)) func systemAccountsGetTheNumbersThatTheMachineReserves() async throws {
        try await withAccounts { node in
            let text = "#SYS_UID_MAX 9\nUID_MIN\t500\r\nSYS_GID_MAX 300\n"
            try await node.write(text.bytes, to: "/etc/login.defs", attributes: FileAttributes())
            try await node.setUser(UserEntry(name: "web"), groups: nil)
            try await node.setGroup("logs", gid: nil)
            #expect(try await node.user(named: "web")?.uid == 499)
            #expect(try await node.group(named: "logs")?.gid == 300)
        }
    }

    @Test(.tier(.tasks)) func aUserWithANewNumberKeepsTheHome() async throws {
        try await withAccounts { node in
            try await node.makeDirectory("/home/ops", attributes: FileAttributes(uid: 1000))
            try await node.write([], to: "/home/ops/own", attributes: FileAttributes(uid: 1000))
            try await node.write([], to: "/home/ops/other", attributes: FileAttributes(uid: 34))
            try await node.setUser(UserEntry(name: "ops", uid: 2000), groups: nil)
            #expect(try await node.status(of: "/home/ops")?.uid == 2000)
            #expect(try await node.status(of: "/home/ops/own")?.uid == 2000)
            #expect(try await node.status(of: "/home/ops/other")?.uid == 34)
        }
    }

    @Test func blanksHideNeitherAnAccountNorAMember() throws {
        var table = AccountTable(
            passwd: AccountFile(" ops:x:999:4::/h:/bin/sh\n".bytes),
            group: AccountFile("wheel:x:4:root, ops\n".bytes)
        )
        #expect(table.user(named: "ops")?.groups == ["wheel"] && table.identifiers.contains(999))
        try table.set(UserEntry(name: "ops"), groups: [])
        #expect(table.group.bytes == "wheel:x:4:root\n".bytes)
        table.remove(user: "ops")
        #expect(table.passwd.bytes.isEmpty)
    }

    @Test func aNewAccountInheritsNoPassword() throws {
        var table = AccountTable(passwd: AccountFile([]), group: AccountFile([]))
        table.shadow = AccountFile("app:$6$old:1::::::\n".bytes)
        table.gshadow = AccountFile("app:$6$old:eve:\n".bytes)
        try table.set(UserEntry(name: "app"), groups: nil)
        #expect(table.shadow?.bytes == "app:!:::::::\n".bytes)
        #expect(table.gshadow?.bytes == "app:!::\n".bytes)
    }

    @Test(.tier(.tasks)) func onlyTheLineThatIsMeantChanges() async throws {
        try await withAccounts { node in
            try await node.setUser(UserEntry(name: "etcd", uid: 700), groups: ["adm"])
            try await node.removeUser("etcd")
            #expect(try await node.read("/etc/passwd") == Self.past)
            try await node.setUser(UserEntry(name: "backup"), groups: ["staff"])
            #expect(try await node.read("/etc/passwd") == Self.past)
        }
    }

    /// As with groupmod(8), so that no user is left with a nameless primary group.
    @Test(.tier(.tasks)) func aGroupsNewNumberIsItsUsersToo() async throws {
        try await withAccounts { node in
            try await node.setGroup("ops", gid: 1005)
            #expect(try await node.user(named: "ops")?.gid == 1005)
            #expect(try await node.user(named: "backup")?.gid == 34)
        }
    }

    @Test(.tier(.tasks)) func aLinkStaysAndAListIsMendedWhereItIsChanged() async throws {
        try await withAccounts { node in
            try await node.write("web:x:9:ops,backup\r\n".bytes, to: "/etc/real", attributes: FileAttributes())
            try await node.write("web:!:ops:ops,backup\n".bytes, to: "/etc/gshadow", attributes: FileAttributes())
            try await node.remove("/etc/group")
            try await node.link("/etc/group", to: "real")
            try await node.removeUser("backup")
            #expect(try await node.text("/etc/real") == "web:x:9:ops\n")
            #expect(try await node.target(of: "/etc/group") == "real")
            try await node.removeUser("ops")
            #expect(try await node.text("/etc/gshadow") == "web:!::\n")
        }
    }

    /// grpck(8) expects every group in both files, with the same members.
    @Test(.tier(.tasks)) func bothFilesOfGroupsSayTheSame() async throws {
        try await withAccounts { node in
            try await node.setGroup("web", gid: 800)
            #expect(try await node.text("/etc/gshadow") == "adm:*::\nstaff:*:root:ops,backup\nweb:!::\n")
            #expect(try await node.status(of: "/etc/gshadow")?.gid == 42)
            try await node.setUser(UserEntry(name: "etcd", uid: 700), groups: ["web", "staff"])
            let all = "adm:*::\nstaff:*:root:ops,backup,etcd\nweb:!::etcd\netcd:!::\n"
            #expect(try await node.text("/etc/gshadow") == all)
            try await node.removeUser("etcd")
            try await node.removeGroup("web")
            #expect(try await node.text("/etc/gshadow") == "adm:*::\nstaff:*:root:ops,backup\n")
        }
    }

    /// A machine whose name service has one more user and one more group than its files.
    private func joined(_ directory: FilePath, _ runner: ScriptedRunner) async throws -> LiveNode {
        let configuration = directory.appending("nsswitch.conf")
        let text = "# sources\r\npasswd:\tfiles systemd [NOTFOUND=continue] sss\r\ngroup: files sss\n"
        try await LiveNode().write(text.bytes, to: configuration, attributes: FileAttributes())
        let names = NameService(
            user: { (name) throws(Failure) in
                name == "ldapper" ? UserEntry(name: name, uid: 9000, gid: 9000, shell: "/bin/zsh") : nil
            },
            group: { (name) throws(Failure) in name == "ldappers" ? GroupEntry(name: name, gid: 9000) : nil },
            configuration: configuration
        )
        return LiveNode(root: "/", runner: runner, packages: PackageManager(runner: runner), names: names)
    }

    @Test func anAccountFromElsewhereIsKnownAndNeverEdited() async throws {
        try await withTemporaryDirectory { directory in
            let runner = ScriptedRunner { command, _ in
                CommandResult(code: command.arguments.first == "--service=sss" ? 0 : 2)
            }
            let node = try await joined(directory, runner)
            let user = try await node.user(named: "ldapper")
            #expect(user?.uid == 9000 && user?.origin == "sss")
            #expect(try await node.group(named: "ldappers")?.origin == "sss")
            #expect(try await node.user(named: "root")?.origin == nil)
            #expect(try await node.user(named: "nobody-at-all") == nil)
            _ = try await node.user(named: "ldapper")
            #expect(
                runner.lines == [
                    "getent --service=systemd passwd ldapper", "getent --service=sss passwd ldapper",
                    "getent --service=sss group ldappers",
                ]
            )
            let refused = await failure {
                try await node.setUser(UserEntry(name: "new-user"), groups: ["ldappers"])
            }
            #expect(refused?.code == "account-elsewhere" && refused?.message.contains("from sss") == true)
            try await node.removeUser("ldapper")
            #expect(!runner.ran.contains { $0.program != "getent" })
        }
    }

    /// Compares this machine's C library with its files.
    @Test func theNameServiceIsAskedRightly() async throws {
        let names = NameService()
        let root = try await names.user("root")
        #expect(root?.uid == 0 && root?.home == "/root" && root?.shell?.hasPrefix("/") == true)
        #expect(try await names.group("root")?.gid == 0)
        #expect(try await names.user("no-such-user") == nil)
        #expect(try await names.group("no-such-group") == nil)
    }
}
