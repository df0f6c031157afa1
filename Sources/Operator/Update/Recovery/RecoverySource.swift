// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Etcd
import EtcdRecords
import Foundation
import StateStore

/// The file or the second store from which a cluster is recovered.
struct RecoverySource {
    private static let otherSource = "pass a file from etcd export with --from"
    /// How far clocks may differ, in seconds.
    private static let slack = 300

    let state: SavedState
    /// The key that has sealed it, if that has been distrusted since.
    private(set) var distrustedKey: String?
    /// Why later copies in a second store are not used.
    private(set) var passedOver: [String] = []
    /// The copies in a second store among which the operator has not chosen.
    private var others: [RecoveryCopyName] = []
    /// Finds and verifies the backup of etcd, given the keyring with the state's newest keys.
    let snapshot: (Keyring) async throws -> SavedSnapshot

    /// Verifies all of a ``BackupFile``.
    init(file path: String, with keyring: Keyring) async throws {
        let file = BackupFile(path, with: keyring)
        let state = try await file.read()
        self.state = state
        distrustedKey = try file.distrustedKey()
        snapshot = { _ in
            guard let saved = SavedSnapshot(in: file, named: path, state),
                saved.record.source.etcdCluster == EtcdClusterConfig.names[0]
            else {
                throw CommandFailure("\(path) has no backup of etcd main", remedy: "use a file that has one")
            }
            return saved
        }
    }

    /// Takes the newest state in a second store that the keyring opens; earlier clusters of the name have left theirs.
    ///
    /// The time in a copy's name counts on from the copy before it, also across a recovery, whatever the clock says.
    init(store: SecondStore, backup: String?, specs: String? = nil, with keyring: Keyring) async throws {
        let layout = ClusterLayout(clusterName: keyring.cluster)
        var copies: [(identity: String, state: SavedState, distrustedKey: String?)] = []
        var refusals: [(entry: RecoveryMirror.Entry, error: any Error)] = []
        let entries = try await RecoveryMirror(in: store, layout: layout).list()
        for entry in entries where specs == nil || entry.name?.description == specs {
            // A locked bucket has every copy that was ever made.
            if entry.name != nil, copies.contains(where: { $0.distrustedKey == nil }) { continue }
            guard let bytes = try await store.readUnlessOversized(entry.key)?.bytes else { continue }
            let place = "\(store.url)/\(entry.key)".onOneLine
            do {
                let file = BackupFile(place, with: keyring)
                let state = try await file.read(bytes)
                guard entry.name ?? state.name == state.name else {
                    throw CommandFailure(
                        "\(place) is the copy \(state.name) under another name",
                        remedy: Self.otherSource
                    )
                }
                copies.append((entry.identity, state, try file.distrustedKey(of: bytes)))
            } catch {
                refusals.append((entry, error))
            }
        }
        let trusted = copies.filter { $0.distrustedKey == nil }
        guard let newest = (trusted.isEmpty ? copies : trusted).max(by: { $0.state.time < $1.state.time }) else {
            throw refusals.first?.error
                ?? CommandFailure(
                    "\(store.url) has no copy \(specs.map { "\($0) " } ?? "")of the specs and keys of \(keyring.cluster)",
                    remedy:
                        "pass the backupStore of etcd main, as it stood in the spec, or a file from etcd export; in a"
                        + " bucket with versions, remove the markers of what somebody has deleted"
                )
        }
        state = newest.state
        distrustedKey = newest.distrustedKey
        others = specs == nil ? entries.filter { $0.identity == newest.identity }.compactMap(\.name) : []
        passedOver = refusals.filter {
            $0.entry.identity == newest.identity && $0.entry.name?.time ?? 0 > newest.state.time
        }
        .prefix(3).map { CommandFailure.lines(of: $0.error).joined(separator: "; ") }
        snapshot = { keyring in
            let backups = SecondStoreView(store, of: keyring.cluster).backups(
                of: EtcdClusterConfig.names[0],
                with: keyring
            )
            let order = try await backups.copies(of: newest.identity)
            if backup == nil, let (reason, names) = order.question(usable: { $0.flaw == nil }) {
                throw CommandFailure(reason, choosing: "--backup", names)
            }
            let usable = order.backups.filter { $0.flaw == nil }.compactMap(\.record)
            guard let record = usable.first(where: { backup == nil || "\($0.name)" == backup }) else {
                let names = usable.prefix(5).map { "\($0.name)" }.joined(separator: ", ")
                throw CommandFailure(
                    "\(store.url) has no usable backup \(backup ?? "of etcd main")",
                    remedy: usable.isEmpty ? Self.otherSource : "the newest ones are \(names)"
                )
            }
            var saved = try await SavedSnapshot(record, in: backups, named: store.url, with: keyring.key(of: .admin))
            saved.neighbours = order.backups
            return saved
        }
    }

    /// Throws if the state comes before a higher generation only by a date in the future: the recovery that has
    /// published that generation has not counted on from this copy, or it was abandoned for this one.
    func requireOrder(now: Date) throws {
        let present = Int(now.timeIntervalSince1970)
        guard state.time > present + Self.slack,
            let rival = others.first(where: { $0.time <= present + Self.slack && $0.generation > state.generation })
        else { return }
        let shown = [state.name, rival].map {
            "\($0) (generation \($0.generation), saved \(Age.ago(Double(present - $0.time))))"
        }
        throw CommandFailure(
            "nothing shows which of these copies of the specs and keys is the later: \(shown.joined(separator: ", "))",
            choosing: "--specs",
            [state.name, rival]
        )
    }
}
