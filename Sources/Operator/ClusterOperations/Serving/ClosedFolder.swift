// SPDX-License-Identifier: Apache-2.0
import CLinux
import ClusterState
import Core
import Foundation
import StateStore
import SystemPackage

/// A cluster's folder in a directory store, which is set aside when the cluster moves.
struct ClosedFolder {
    /// `RENAME_EXCHANGE` of renameat2(2).
    private static let exchange: UInt32 = 2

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
        try PrivateFile(aside.string).write(encodeForStore(MoveNote(movedTo: destination)), isNew: false)
        guard renameat2(AT_FDCWD, aside.string, AT_FDCWD, place.string, Self.exchange) == 0 else {
            throw CommandFailure(
                "\(place) cannot be closed: \(Errno(rawValue: errno))",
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
