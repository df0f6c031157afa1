// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
import NodeBuilders
import NodeOS
import StateStore
import SystemPackage

/// Keeps the operators' sealed copy of the specs and keys on this disk, and puts it back if the store loses it.
///
/// `kopslite recover cluster` then finds the newest state, however old the operator's own file is.
struct RecoveryCopyStep: Step {
    static let directory: FilePath = "/var/lib/kopslite/recovery"

    let nodeState: NodeState
    let clusterState: ClusterState
    let job: BackgroundJob<Void>

    let name = "recovery-copy"
    let activity = "keeping a copy of the specs and keys"
    let patience: Duration = .seconds(1800)
    let cadence: Duration = .seconds(30)
    let isEssential = false
    let isIndependent = true

    private var node: any NodeWriter { nodeState.node }
    private var layout: ClusterLayout { ClusterLayout(clusterName: clusterState.boot.clusterName) }

    func poll(after failure: Failure) -> Duration? { .seconds(10) }

    func converge(_ observer: any StepObserver) async throws {
        job.begin { [self] in
            // Other steps report a store that is down.
            do { try await exchange() } catch is StoreError {}
        }
        try job.last
    }

    func exchange() async throws {
        let store = try clusterState.open()
        let stored = try await RecoveryCopyName.all(of: layout, in: store)
        let files = try await node.status(of: Self.directory) == nil ? [] : try await node.list(Self.directory)
        let own = files.compactMap { $0.text.flatMap { RecoveryCopyName($0) } }.sorted()
        if let newest = own.last, stored.allSatisfy({ $0 < newest }) {
            let bytes = try await node.read(Self.directory.appending("\(newest)"))
            try await store.write(bytes, to: layout.recoveryCopy("\(newest)"), when: .always)
            return
        }
        guard stored.last != own.last, let published = try await publishedGeneration(),
            let newest = stored.last(where: { $0.generation <= published }), own.allSatisfy({ $0 < newest }),
            let object = try await store.read(layout.recoveryCopy("\(newest)"))
        else { return }
        try await node.makeDirectory(Self.directory, attributes: FileAttributes(mode: 0o700))
        let path = Self.directory.appending("\(newest)")
        try await node.write(object.bytes, to: path, attributes: FileAttributes(mode: 0o600))
        for former in own { try await node.remove(Self.directory.appending("\(former)")) }
    }

    /// A name with any higher number would keep every later copy from this disk; `nil` if the head is unusable.
    private func publishedGeneration() async throws -> Int? {
        let followed = try await nodeState.inputs().followed
        return try? await clusterState.generation(after: followed).number
    }
}
