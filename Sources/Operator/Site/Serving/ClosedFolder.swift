// SPDX-License-Identifier: Apache-2.0
import CLinux
import ClusterState
import Foundation
import StateStore
import SystemPackage

/// A cluster's folder in a directory store, which is set aside when the cluster moves.
struct ClosedFolder {
    /// How far the copy has come; each is a file beside the folder that is set aside.
    enum Stage: String, CaseIterable {
        /// The new store may have become the cluster's.
        case committing
        case done
    }

    /// `RENAME_EXCHANGE` of renameat2(2).
    private static let exchangeFlag: UInt32 = 2

    private let place: FilePath
    private let aside: FilePath
    /// A store with the objects as they were when the folder was closed.
    let remains: FileStore

    init(of cluster: String, in store: FileStore) {
        place = store.directory.appending(cluster)
        remains = FileStore(directory: store.directory.appending("\(cluster).moved"))
        aside = remains.directory.appending(cluster)
    }

    /// Where the cluster has moved; `nil` while its folder is open.
    var destination: String? {
        FileManager.default.contents(atPath: place.string).flatMap { MoveNote(decoding: [UInt8]($0)) }?.movedTo
    }

    /// Exchanges the folder for a note in one step, so that no machine ever finds an empty store.
    func close(for destination: String) throws {
        guard (try? aside.stat().type) != .directory else {
            throw CommandFailure("\(aside) is left of an earlier move", remedy: "delete it, or keep it somewhere else")
        }
        try remains.createDirectory()
        for stage in Stage.allCases where hasReached(stage) {
            try FileManager.default.removeItem(atPath: path(of: stage))
        }
        try PrivateFile(aside.string).write(encodeForStore(MoveNote(movedTo: destination)), isNew: false)
        try exchange()
    }

    /// Undoes ``close(for:)``.
    func reopen() throws {
        try exchange()
        try FileManager.default.removeItem(atPath: remains.directory.string)
    }

    func hasReached(_ stage: Stage) -> Bool { FileManager.default.fileExists(atPath: path(of: stage)) }

    func reach(_ stage: Stage) async throws { try await remains.write([], to: StoreKey(stage.rawValue), when: .always) }

    private func path(of stage: Stage) -> String { remains.directory.appending(stage.rawValue).string }

    private func exchange() throws {
        guard renameat2(AT_FDCWD, aside.string, AT_FDCWD, place.string, Self.exchangeFlag) == 0 else {
            throw CommandFailure(
                "\(place) cannot be exchanged: \(Errno(rawValue: errno))",
                remedy: "run this command as root on the host whose disk has that directory"
            )
        }
        // After a power cut, the old store must not be open beside the new one.
        for folder in [place.removingLastComponent(), remains.directory] {
            let directory = try FileDescriptor.open(folder, .readOnly)
            try directory.closeAfter { guard fsync(directory.rawValue) == 0 else { throw Errno(rawValue: errno) } }
        }
    }
}
