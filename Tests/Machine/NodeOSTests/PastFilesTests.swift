// SPDX-License-Identifier: Apache-2.0
import Glibc
import NodeTesting
import SystemPackage
import TestSupport
import Testing

@testable import HostFiles
@testable import NodeOS
@testable import NodeProtocols
@testable import Processes

/// Files as found on machines that are several years old, and what is left of them after a change.
@Suite struct PastFilesTests {
    private static let list = RealAttributes.accessList(mode: 0o640, reader: 1)

    /// Provides a file with an access control list, a user attribute and capabilities.
    private func withOldFile(_ body: (LiveNode, FilePath) async throws -> Void) async throws {
        try await withTemporaryDirectory { directory in
            let path = directory.appending("f")
            try await LiveNode().write("one\n".bytes, to: path, attributes: FileAttributes(mode: 0o640, uid: 3, gid: 4))
            try RealAttributes.set(
                [
                    RealAttributes.accessList: Self.list, RealAttributes.capability: RealAttributes.bindsPorts,
                    "user.note": [1, 2],
                ],
                of: path
            )
            try await body(LiveNode(), path)
        }
    }

    @Test(.tier(.tasks)) func aFileThatIsReplacedKeepsItsAttributes() async throws {
        try await withOldFile { node, path in
            try await node.write("two\n".bytes, to: path, attributes: FileAttributes(mode: 0o640))
            #expect(RealAttributes.value(RealAttributes.accessList, of: path) == Self.list)
            #expect(RealAttributes.value("user.note", of: path) == [1, 2])
            // The capabilities belonged to the old contents.
            #expect(RealAttributes.value(RealAttributes.capability, of: path) == nil)
            let status = FileStatus(kind: .regular, mode: 0o640, uid: 3, gid: 4, size: 4)
            #expect(try await node.status(of: path) == status)
        }
    }

    /// With an access control list, the group bits of the mode are its mask and must not become rights of the group.
    @Test(.tier(.tasks), arguments: [nil, 0o600, 0o664] as [UInt16?])
    func aModeIsSetAsChmodWould(mode: UInt16?) async throws {
        try await withOldFile { node, path in
            let other = path.removingLastComponent().appending("g")
            try await node.write([], to: other, attributes: FileAttributes(mode: 0o640))
            try RealAttributes.set([RealAttributes.accessList: Self.list], of: other)
            if let mode { chmod(other.string, mode_t(mode)) }
            try await node.write("two\n".bytes, to: path, attributes: FileAttributes(mode: mode))
            let wanted = RealAttributes.value(RealAttributes.accessList, of: other)
            #expect(RealAttributes.value(RealAttributes.accessList, of: path) == wanted)
            #expect(try await node.status(of: path)?.mode == mode ?? 0o640)
        }
    }

    @Test func aDirectorysListIsForNewFilesOnly() async throws {
        try await withTemporaryDirectory { directory in
            let node = LiveNode()
            let old = directory.appending("old")
            try await node.write([], to: old, attributes: FileAttributes())
            try RealAttributes.set(["system.posix_acl_default": Self.list], of: directory)
            try await node.write([1], to: old, attributes: FileAttributes())
            #expect(RealAttributes.value(RealAttributes.accessList, of: old) == nil)
            let new = directory.appending("new")
            try await node.write([1], to: new, attributes: FileAttributes(mode: 0o640))
            #expect(RealAttributes.value(RealAttributes.accessList, of: new) == Self.list)
        }
    }

    @Test(.tier(.tasks)) func anotherOwnerTakesNothingElse() async throws {
        try await withOldFile { node, path in
            chmod(path.string, 0o4750)
            try await node.setAttributes(FileAttributes(uid: 7), of: path)
            #expect(RealAttributes.value(RealAttributes.capability, of: path) == RealAttributes.bindsPorts)
            #expect(RealAttributes.value("user.note", of: path) == [1, 2])
            let status = FileStatus(kind: .regular, mode: 0o4750, uid: 7, gid: 4, size: 4)
            #expect(try await node.status(of: path) == status)
            #expect(try await node.text(path) == "one\n")
        }
    }

    @Test(arguments: [nil, "root"])
    func namesInAnotherEncodingAreNamesToo(below: String?) async throws {
        try await withTemporaryDirectory { directory in
            let node = LiveNode(root: below == nil ? "/" : directory)
            let top: FilePath = below == nil ? directory.appending("legacy") : "/legacy"
            let name = ByteString(bytes: [0x63, 0x61, 0x66, 0xE9])
            let path = top.appending(name).appending(name)
            try await node.makeDirectory(path.removingLastComponent(), attributes: FileAttributes())
            try await node.write([1], to: path, attributes: FileAttributes())
            #expect(try await node.list(top) == [name])
            #expect(try await node.read(path) == [1])
            try await node.remove(top)
            #expect(try await node.status(of: top) == nil)
        }
    }

    @Test(.tier(.tasks)) func aLinkPointsWhereItsBytesSay() async throws {
        try await withTemporaryDirectory { directory in
            let path = directory.appending("link")
            try await LiveNode().link(path, to: "cafe\u{301}")
            lchown(path.string, 5, 6)
            #expect(try await LiveNode().target(of: path) != "caf\u{E9}")
            try await LiveNode().link(path, to: "caf\u{E9}")
            #expect(try await LiveNode().target(of: path) == "caf\u{E9}")
            #expect(try await LiveNode().status(of: path)?.uid == 5)
        }
    }

    /// Like `/etc/hosts` in a container: a mount point cannot be replaced.
    @Test(.tier(.tasks)) func aFileThatIsMountedIsWrittenInPlace() async throws {
        try await withTemporaryDirectory { directory in
            let node = LiveNode()
            let (source, path) = (directory.appending("source"), directory.appending("hosts"))
            try await node.write("a longer text\n".bytes, to: source, attributes: FileAttributes(mode: 0o640))
            try await node.write([], to: path, attributes: FileAttributes())
            try await node.mount(
                MountEntry(source: ByteString(source), path: path, filesystem: "none", options: ["bind"])
            )
            try await node.write("short\n".bytes, to: path, attributes: FileAttributes())
            #expect(try await node.text(path) == "short\n")
            #expect(try await node.text(source) == "short\n")
            try await node.write("x\n".bytes, to: path, attributes: FileAttributes(mode: 0o600, uid: 9))
            let status = FileStatus(kind: .regular, mode: 0o600, uid: 9, gid: 0, size: 2)
            #expect(try await node.status(of: source) == status)
            #expect(try await node.list(directory) == ["hosts", "source"])
            #expect(try names(in: openat(AT_FDCWD, directory.string, O_RDONLY), directory).count == 2)
            #expect(await code { try await node.remove(path) } == "is-mounted")
            try await unmountWhenFree(path)
        }
    }

    /// Like `/etc/hosts` in a container whose root is read-only.
    @Test(.tier(.tasks)) func aFileThatIsMountedIsWrittenInAReadOnlyDirectory() async throws {
        try await withTemporaryDirectory { directory in
            let node = LiveNode()
            let (source, etc) = (directory.appending("source"), directory.appending("etc"))
            let (path, other) = (etc.appending("hosts"), etc.appending("other"))
            try await node.write("old\n".bytes, to: source, attributes: FileAttributes(mode: 0o640))
            try await node.makeDirectory(etc, attributes: FileAttributes())
            try await node.mount(MountEntry(source: "tmpfs", path: etc, filesystem: "tmpfs", options: []))
            try await node.write([], to: path, attributes: FileAttributes())
            try await node.write([], to: other, attributes: FileAttributes())
            try await node.mount(
                MountEntry(source: ByteString(source), path: path, filesystem: "none", options: ["bind"])
            )
            try await node.mount(
                MountEntry(source: "tmpfs", path: etc, filesystem: "tmpfs", options: ["remount", "ro"])
            )
            try await node.write("new\n".bytes, to: path, attributes: FileAttributes())
            #expect(try await node.text(source) == "new\n")
            #expect(try await node.status(of: source)?.mode == 0o640)
            let refused = await code { try await node.write([], to: other, attributes: FileAttributes()) }
            #expect(refused == "read-only-filesystem")
            try await unmountWhenFree(path)
        }
    }

    @Test(.tier(.tasks)) func aProgramThatIsMountedKeepsItsCapabilities() async throws {
        try await withOldFile { node, source in
            let path = source.removingLastComponent().appending("program")
            try await node.write([], to: path, attributes: FileAttributes())
            try await node.mount(
                MountEntry(source: ByteString(source), path: path, filesystem: "none", options: ["bind"])
            )
            try await node.setAttributes(FileAttributes(uid: 7), of: path)
            #expect(RealAttributes.value(RealAttributes.capability, of: source) == RealAttributes.bindsPorts)
            #expect(try await node.status(of: source)?.uid == 7)
            try await unmountWhenFree(path)
        }
    }

    /// `tar -C "$(mktemp -d)" -czf a.tgz .` stores the mode 0700 for the directory itself.
    @Test func anArchiveDoesNotSayWhoMayEnter() async throws {
        try await withTemporaryDirectory { directory in
            let (packed, unpacked) = (directory.appending("packed"), directory.appending("unpacked"))
            let node = LiveNode()
            try await node.makeDirectory(packed.appending("bin"), attributes: FileAttributes(mode: 0o711))
            try await node.setAttributes(FileAttributes(mode: 0o700), of: packed)
            let archive = directory.appending("a.tgz")
            try await SubprocessRunner().run(Command("tar", ["-C", packed.string, "-czf", archive.string, "."]))
            try await node.makeDirectory(unpacked, attributes: FileAttributes(mode: 0o755))
            try await node.extract(archive, into: unpacked, stripComponents: 0)
            #expect(try await node.status(of: unpacked)?.mode == 0o755)
            #expect(try await node.status(of: unpacked.appending("bin"))?.mode == 0o711)
        }
    }
}
