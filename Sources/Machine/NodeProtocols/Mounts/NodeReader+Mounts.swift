// SPDX-License-Identifier: Apache-2.0
public import SystemPackage

extension NodeReader {
    /// The mounts on a path, following links; the last one is visible and hides the others.
    public func mounts(on path: FilePath) async throws -> [MountEntry] {
        let path = try await resolve(path)
        return try await mounts().filter { $0.path == path }
    }

    /// The mounts on a path except an automount, which only stands for another one (systemd.automount(5)).
    ///
    /// Looking inside makes systemd mount what belongs there.
    public func mounts(on path: FilePath, lookingInside: Bool) async throws -> [MountEntry] {
        var mounts = try await mounts(on: path)
        if lookingInside, mounts.last?.filesystem == "autofs" {
            _ = try? await list(path)
            mounts = try await self.mounts(on: path)
        }
        return mounts.filter { $0.filesystem != "autofs" }
    }

    /// The mount that contains a path.
    public func mount(around path: FilePath) async throws -> MountEntry? {
        let path = try await resolve(path)
        return try await mounts().last { path.isWithin($0.path) }
    }
}
