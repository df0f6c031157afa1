// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import SystemPackage
import TestSupport
import Testing

@testable import HostFiles
@testable import NodeOS
@testable import NodeProtocols
@testable import Processes

@Suite struct MountTests {
    @Test func linesOfTheKernelAreParsed() {
        let table = MountTable(
            parsing: """
                22 21 0:20 / /with\\040blank\\134 rw,nosuid master:1 shared:2 - tmpfs tmp\\011fs rw,size=1k
                21 1 254:0 / / rw,relatime - ext4 /dev/vda ro,errors=remount-ro
                23 21 254:0 /var/lib/a /mnt/b ro,relatime - ext4 /dev/vda rw
                nonsense
                24 21 254:0 / relative rw - ext4 /dev/vda rw
                25 21 254:0 / /cut rw -
                """.bytes
        )
        #expect(
            table.entries == [
                MountEntry(
                    source: "/dev/vda",
                    path: "/",
                    filesystem: "ext4",
                    options: ["ro", "relatime", "errors=remount-ro"],
                    deviceNumbers: "254:0"
                ),
                MountEntry(
                    source: "tmp\tfs",
                    path: "/with blank\\",
                    filesystem: "tmpfs",
                    options: ["rw", "nosuid", "size=1k"],
                    deviceNumbers: "0:20",
                    propagation: .shared
                ),
                MountEntry(
                    source: "/dev/vda",
                    path: "/mnt/b",
                    filesystem: "ext4",
                    options: ["ro", "relatime"],
                    root: "/var/lib/a",
                    deviceNumbers: "254:0"
                ),
            ]
        )
    }

    @Test func aMountOfADeletedFileIsMarked() {
        let mounts = MountTable(parsing: "21 1 254:0 /srv/a//deleted /etc/a rw - ext4 /dev/vda rw\n".bytes).entries
        #expect(mounts.map(\.root) == ["/srv/a"] && mounts.map(\.isDeleted) == [true])
    }

    /// In a `String`, a space and the accent after it are one character.
    @Test func aSourceMayStartWithAnAccent() {
        let mounts = MountTable(parsing: "21 1 0:9 / /a rw - tmpfs \u{301}x rw\n".bytes).entries
        #expect(mounts.map(\.filesystem) == ["tmpfs"] && mounts.map(\.source) == ["\u{301}x"])
    }

    @Test func aMountPointIsItsBytes() {
        let bytes = "21 1 254:0 / /caf".bytes + [0xE9] + " rw - ext4 /dev/vda rw\n".bytes
        let path = FilePath(ByteString(bytes: "/caf".bytes + [0xE9]))
        #expect(MountTable(parsing: bytes).entries.map(\.path) == [path])
    }

    /// As after booting with an initramfs, whose mounts are older than the root.
    @Test func whatAnotherMountHidesIsNotThere() {
        let table = MountTable(
            parsing: """
                5 10 0:5 / /run rw - tmpfs run rw
                10 1 254:0 / / rw - ext4 /dev/vda rw
                11 10 0:6 / /srv/data rw - tmpfs hidden rw
                12 10 0:7 / /srv rw - tmpfs over rw
                13 12 0:8 / /srv rw - tmpfs top rw
                14 13 0:9 / /srv/data/new rw - tmpfs new rw
                """.bytes
        )
        #expect(table.entries.map(\.source) == ["/dev/vda", "run", "over", "top", "new"])
    }

    @Test func optionsAreSortedByWhoTakesThem() {
        let options = ["defaults", "ro", "noexec", "exec", "size=1m", "x-systemd.automount", "rshared", "nofail"]
        #expect(MountOptions(options).propagation == UInt(MS_SHARED) | UInt(MS_REC))
        #expect(MountOptions(options).data == "size=1m")
        #expect(MountOptions(["rbind"]).isBind)
        #expect(MountFlags(bits: 0).applying(options).bits == UInt(MS_RDONLY))
    }

    @Test(
        "flags that options do not name stay",
        arguments: [
            (["rw", "nosuid", "nodev", "relatime"], ["noexec"], ["rw", "nosuid", "nodev", "noexec", "relatime"]),
            (["rw", "nosuid", "nodev", "relatime"], ["suid", "ro"], ["ro", "nodev", "relatime"]),
            (["ro", "noatime", "nodiratime"], ["rw", "atime", "diratime"], ["rw", "relatime"]),
            (["rw", "relatime"], ["noatime", "size=1m"], ["rw", "noatime"]),
            (["rw"], ["relatime"], ["rw", "relatime"]),
            (["rw", "noatime"], ["strictatime"], ["rw"]),
            (["rw", "sync", "relatime"], ["async", "defaults"], ["rw", "relatime"]),
        ]
    )
    func flags(_ shown: [String], _ options: [String], _ wanted: [String]) {
        let flags = MountFlags(shown: shown).applying(options)
        #expect(flags.words == wanted)
        #expect(MountFlags(shown: flags.words) == flags)
    }

    @Test(.tier(.tasks)) func aRemountKeepsTheFlagsItDoesNotName() async throws {
        try await withTemporaryDirectory { directory in
            let node = LiveNode()
            let source = directory.appending("a source")
            let target = directory.appending("target")
            for path in [source, target] { try await node.makeDirectory(path, attributes: FileAttributes()) }
            func flags(_ path: FilePath) async throws -> [String] {
                let options = try await node.mounts(on: path).last?.options ?? []
                return MountFlags(shown: options).words.filter { $0 != "relatime" }
            }
            let options = ["nosuid", "nodev", "size=1m"]
            var mount = MountEntry(source: "tmpfs", path: source, filesystem: "tmpfs", options: options)
            try await node.mount(mount)
            mount.options = ["remount", "noexec"]
            try await node.mount(mount)
            #expect(try await flags(source) == ["rw", "nosuid", "nodev", "noexec"])
            mount.options = ["remount", "ro", "exec"]
            try await node.mount(mount)
            #expect(try await flags(source) == ["ro", "nosuid", "nodev"])
            #expect(try await node.mounts(on: source).last?.options.contains("size=1024k") == true)
            mount.options = ["remount", "rw"]
            try await node.mount(mount)

            // A bind mount starts with the flags of its source.
            var bind = MountEntry(
                source: ByteString(source),
                path: target,
                filesystem: "none",
                options: ["bind", "ro"]
            )
            try await node.mount(bind)
            #expect(try await flags(target) == ["ro", "nosuid", "nodev"])
            #expect(
                await code { try await node.write([], to: target.appending("x"), attributes: FileAttributes()) }
                    == "read-only-filesystem"
            )
            try await node.write([], to: source.appending("x"), attributes: FileAttributes())
            bind.options = ["remount", "bind", "rw", "dev"]
            try await node.mount(bind)
            #expect(try await flags(target) == ["rw", "nosuid"])
            #expect(try await flags(source) == ["rw", "nosuid", "nodev"])
            #expect(try await node.mounts(on: target).count == 1)
            for path in [target, target, source] { try await unmountWhenFree(path) }
            #expect(try await node.list(target) == [])
        }
    }

    @Test(.tier(.tasks)) func oneMountIsReadOnlyAndTheOtherIsNot() async throws {
        try await withTemporaryDirectory { directory in
            let node = LiveNode()
            let (source, target) = (directory.appending("source"), directory.appending("target"))
            for path in [source, target] { try await node.makeDirectory(path, attributes: FileAttributes()) }
            try await node.mount(MountEntry(source: "tmpfs", path: source, filesystem: "tmpfs"))
            let bind = MountEntry(source: ByteString(source), path: target, filesystem: "none", options: ["bind"])
            try await node.mount(bind)
            // `sync` belongs to the file system, which must not become read-only along with it.
            for options in [["ro"], ["sync"]] {
                let remount = ["remount"] + options
                try await node.mount(
                    MountEntry(source: "tmpfs", path: target, filesystem: "tmpfs", options: remount)
                )
                try await node.write([], to: source.appending("x"), attributes: FileAttributes())
                let refusal = await code {
                    try await node.write([], to: target.appending("x"), attributes: FileAttributes())
                }
                #expect(refusal == "read-only-filesystem")
            }
            for path in [target, source] { try await unmountWhenFree(path) }
        }
    }

    @Test(.tier(.tasks)) func whatCannotBeMountedSaysWhy() async throws {
        try await withTemporaryDirectory { directory in
            let node = LiveNode()
            let unknown = MountEntry(source: "none", path: directory, filesystem: "nosuchfs")
            let failure = await failure { try await node.mount(unknown) }
            #expect(failure?.hint?.contains("nosuchfs") == true)
            let missing = MountEntry(source: "/none", path: directory, filesystem: "none", options: ["bind"])
            #expect(await code { try await node.mount(missing) } == "not-found")
        }
    }

    @Test(.tier(.tasks)) func aBlankImageIsFormattedOnceAndMounted() async throws {
        try await withTemporaryDirectory { directory in
            let node = LiveNode()
            let image = directory.appending("image")
            let size: Int64 = 16 << 20
            close(open(image.string, O_CREAT | O_WRONLY, 0o600))
            #expect(truncate(image.string, Int(size)) == 0)
            #expect(try await node.blockDevice(directory.appending("none")) == nil)
            let runner = SubprocessRunner()
            let loop = try await runner.run(Command("losetup", ["--find", "--show", image.string]))
                .filter { !$0.isWhitespace }
            do {
                let device = FilePath(loop)
                let blank = try #require(try await node.blockDevice(device))
                #expect(blank.isBlank && blank.size == size)
                let probe = BlockProbe(files: node.files, runner: runner, marks: directory.appending("marks"))
                try await probe.makeFilesystem("ext4", label: "my label", on: device)
                #expect(try await node.list(directory.appending("marks")) == [])
                let made = try #require(try await node.blockDevice(device))
                #expect(made.signature == "ext4" && made.label == "my label" && !made.isBlank)
                #expect(await code { try await node.makeFilesystem("ext4", label: nil, on: device) } == "not-blank")
                let path = directory.appending("mnt")
                try await node.makeDirectory(path, attributes: FileAttributes())
                try await node.mount(
                    MountEntry(source: ByteString(loop), path: path, filesystem: "ext4", options: ["noatime"])
                )
                #expect(try await node.list(path) == ["lost+found"])
                let mount = try await node.mounts().last { $0.path == path }
                #expect(mount?.source == ByteString(loop) && mount?.options.contains("noatime") == true)
                try await unmountWhenFree(path)
            } catch {
                try await runner.run(Command("losetup", ["--detach", loop]))
                throw error
            }
            try await runner.run(Command("losetup", ["--detach", loop]))
        }
    }

    @Test(arguments: [0, 16 << 20 - 1, 1 << 20 - 1])
    func anyByteInTheFirstOrLastMebibyteCounts(_ offset: Int) async throws {
        try await withTemporaryDirectory { directory in
            let node = LiveNode()
            let image = directory.appending("image")
            let file = open(image.string, O_CREAT | O_RDWR, 0o600)
            ftruncate(file, 16 << 20)
            pwrite(file, [UInt8(7)], 1, off_t(offset))
            close(file)
            let status = try await node.blockDevice(image)
            #expect(status?.endsAreZero == false && status?.isHalfFormatted == false)
            #expect(await code { try await node.makeFilesystem("ext4", label: nil, on: image) } == "not-blank")
        }
    }

    /// After being killed while formatting, the device is known to be half formatted until something else is on it.
    @Test(.tier(.tasks)) func whatWasLeftHalfMadeIsMadeAgain() async throws {
        try await withTemporaryDirectory { root in
            let node = LiveNode(root: root)
            try await node.write([UInt8](repeating: 0, count: 8 << 20), to: "/image", attributes: FileAttributes())
            let dying = BlockProbe(
                files: node.files,
                runner: ScriptedRunner { command, _ in
                    if command.program == "blkid" { return CommandResult(code: 2) }
                    throw Failure(.transient, code: "killed", "killed")
                }
            )
            #expect(await code { try await dying.makeFilesystem("ext4", label: nil, on: "/image") } == "killed")
            let file = open(root.appending("image").string, O_WRONLY)
            pwrite(file, [UInt8(7)], 1, 5000)
            close(file)
            #expect(try await node.blockDevice("/image")?.isHalfFormatted == true)
            try await node.makeFilesystem("ext4", label: nil, on: "/image")
            #expect(try await node.blockDevice("/image")?.signature == "ext4")
            #expect(await code { try await node.makeFilesystem("ext4", label: nil, on: "/image") } == "not-blank")
        }
    }

    @Test func blkidsWordsAreUnescaped() {
        let found = BlockProbe.parse("DEVNAME=/dev/x\nLABEL=my\\ la\\\\bel\nPTTYPE=gpt\nnonsense\n")
        #expect(found == ["DEVNAME": "/dev/x", "LABEL": "my la\\bel", "PTTYPE": "gpt"])
    }
}
