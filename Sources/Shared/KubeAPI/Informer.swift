// SPDX-License-Identifier: Apache-2.0
package import Core
import Synchronization

/// A copy of a collection, such as the Nodes, that one list fills and a watch keeps current.
///
/// It lists again only if the server can no longer say what has changed. Every attempt after a failure waits for a
/// random time, so that a server that restarts does not get all its clients back at once.
package final class Informer: Sendable {
    /// The collection at one time.
    package struct Snapshot: Sendable {
        /// The objects by name, or by `namespace/name` if they are of several namespaces, with the informer's fields.
        package var objects: [String: JSONValue] = [:]
        /// The resource version up to which all changes are included.
        package var version = ""

        package init() {}
    }

    private struct State {
        var snapshot: Snapshot?
        var failure: (any Error)?
    }

    private let path: String
    private let fields: FieldMask
    private let keeps: @Sendable (JSONValue) -> Bool
    private let client: @Sendable () async throws -> KubeClient
    private let state = Mutex(State())

    /// The pause while the client cannot be made yet, for example for lack of a certificate; that costs no request.
    private static let localPause = Duration.milliseconds(100)

    /// Makes an informer for a path such as `/api/v1/nodes`, which keeps the objects that `keeps` chooses.
    package init(
        _ path: String,
        fields: FieldMask,
        keeps: @escaping @Sendable (JSONValue) -> Bool = { _ in true },
        client: @escaping @Sendable () async throws -> KubeClient
    ) {
        (self.path, self.keeps, self.client) = (path, keeps, client)
        self.fields = fields.adding(["name", "resourceVersion"], to: "metadata")
    }

    /// The last known state; `nil` until the first list has ended.
    package var last: Snapshot? { state.withLock(\.snapshot) }

    /// Why the copy is not being kept current; `nil` while it is, and until the first attempt has ended.
    package var failure: (any Error)? { state.withLock(\.failure) }

    /// The copy, provided that it is being kept current.
    package var current: Snapshot? { state.withLock { $0.failure == nil ? $0.snapshot : nil } }

    /// Reads the collection from the server, without touching the copy.
    package func list() async throws -> Snapshot {
        var snapshot = Snapshot()
        let known = last?.objects ?? [:]
        snapshot.version = try await client().list(path, fields: fields) { object in
            guard keeps(object), let key = key(of: object) else { return }
            // After a restart of the server several lists run at once, and unchanged objects then share their memory.
            snapshot.objects[key] = known[key].flatMap { $0 == object ? $0 : nil } ?? object
        }
        return snapshot
    }

    /// Keeps the copy current until the task is cancelled, and then forgets it.
    ///
    /// `changed` is called when a kept field changes, and when the informer fails or recovers.
    package func run(
        on clock: any Clock<Duration>,
        backoff: Backoff,
        changed: @escaping @Sendable () -> Void
    ) async {
        var (failures, needsList, random) = (0, true, SystemRandomNumberGenerator())
        defer { state.withLock { $0 = State() } }
        while !Task.isCancelled {
            let attempt = Wait(on: clock)
            var pause: Duration?
            do {
                if needsList { try await fill(changed) }
                needsList = false
                try await watch(changed)
            } catch {
                if Task.isCancelled { return }
                let refusal = error as? KubeError
                needsList = needsList || refusal?.code == 410 || refusal?.reason == "BadAnswer"
                pause = (error as? Failure)?.kind == .waiting ? Self.localPause : nil
                pause = refusal?.retryAfter.map { min($0, backoff.longest) * Double.random(in: 1...2) } ?? pause
                note(error, changed)
                if error is Failure { failures = 0 }
            }
            // A watch that ends at once counts as failed, even if it ends well.
            failures = attempt.elapsed() > backoff.longest ? 1 : failures + 1
            try? await clock.sleep(for: pause ?? backoff.wait(after: failures, using: &random))
        }
    }

    /// Names are unique only within a namespace.
    private func key(of object: JSONValue) -> String? {
        guard let name = object["metadata"]?["name"]?.string else { return nil }
        guard !path.contains("/namespaces/"), let namespace = object["metadata"]?["namespace"]?.string else {
            return name
        }
        return "\(namespace)/\(name)"
    }

    private func fill(_ changed: () -> Void) async throws {
        let snapshot = try await list()
        state.withLock { ($0.snapshot, $0.failure) = (snapshot, nil) }
        changed()
    }

    private func watch(_ changed: @escaping @Sendable () -> Void) async throws {
        try await client().watch(path, from: last?.version ?? "", seconds: .random(in: 300...600), fields: fields) {
            if self.take($0) { changed() }
        }
    }

    private func note(_ error: any Error, _ changed: () -> Void) {
        let before = state.withLock { state in
            defer { state.failure = error }
            return state.failure
        }
        if before.map({ "\($0)" }) != "\(error)" { changed() }
    }

    /// Returns whether the event matters to the informer's user.
    private func take(_ event: WatchEvent) -> Bool {
        switch event {
        case .opened:
            state.withLock { state in
                defer { state.failure = nil }
                return state.failure != nil
            }
        case .changed(let object): update(from: object, keeping: keeps(object))
        case .deleted(let object), .bookmark(let object): update(from: object, keeping: false)
        }
    }

    private func update(from object: JSONValue, keeping: Bool) -> Bool {
        let name = key(of: object) ?? ""
        let version = object["metadata"]?["resourceVersion"]
        return state.withLock { state in
            if let text = version?.string { state.snapshot?.version = text }
            guard keeping else { return state.snapshot?.objects.removeValue(forKey: name) != nil }
            var former = state.snapshot?.objects.updateValue(object, forKey: name)
            former?["metadata"]?["resourceVersion"] = version
            return former != object
        }
    }
}
