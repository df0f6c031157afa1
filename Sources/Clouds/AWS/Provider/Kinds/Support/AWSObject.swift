// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Core

/// A resource of AWS, whose listings may lag behind its changes.
protocol AWSObject: CloudObject where Reader == AWSAccount, Writer == AWSAccount {
    /// The cluster's objects of this kind; those that they refer to have been listed before.
    static func all(in account: AWSAccount) async throws -> [Self]
    /// Whether AWS takes its time after it has accepted a deletion, during which the object still holds on to others.
    static var lingers: Bool { get }
    /// Whether a creation that AWS has accepted is not read again: it cannot be doubled, and nothing needs its ID.
    static var trustsCreation: Bool { get }
    /// This one object as it is now.
    func current(in account: AWSAccount) async throws -> Self?
    /// Creates the object, or sets the changed attributes.
    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws
    func remove(in account: AWSAccount) async throws
}

extension AWSObject {
    static var lingers: Bool { false }
    static var trustsCreation: Bool { false }

    var erased: any CloudObject<AWSAccount, AWSAccount> { self }

    func current(in account: AWSAccount) async throws -> Self? {
        try await Self.all(in: account).first { $0.name == name }
    }

    /// Gives a write some time to show, even if its response was lost, so that no object is created twice.
    func find(in account: AWSAccount) async throws -> Self? {
        if await account.deleted.contains(reference) {
            guard Self.lingers, try await current(in: account) != nil else { return nil }
            throw Failure(.waiting, code: "aws-deleting", "\(reference) is still being deleted", hint: "try again")
        }
        if Self.trustsCreation, await account.created.contains(reference) { return self }
        var found = try await current(in: account)
        let backoff = Backoff(first: .milliseconds(250), longest: .seconds(8))
        let pauses = Wait(on: account.client.clock)
        for attempt in 1...7 where !attributes.allSatisfy({ found?.attributes[$0] == $1 }) {
            try await pauses.pause(for: backoff.wait(after: attempt), because: "AWS does not show the change yet")
            found = try await current(in: account)
        }
        return found
    }

    func write(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        if found == nil { try await confirmAbsence(in: account) }
        await account.note(reference, isDeleted: false)
        try await explaining("write") { try await put(changed, over: found, in: account) }
        if found == nil { await account.note(created: reference) }
    }

    func delete(in account: AWSAccount) async throws {
        try await explaining("delete") { try await account.client.unlessAbsent { _ in try await remove(in: account) } }
        await account.note(reference, isDeleted: true)
    }

    /// Refuses to change what holds machines or data.
    func refuseChange(of field: String, from old: String, to new: String, hint: String? = nil) throws {
        guard old != new else { return }
        throw Failure(
            .permanent,
            code: "aws-immutable",
            "\(field) cannot be changed from \(old) to \(new), because \(reference) exists",
            hint: hint ?? "undo the change, or create another cluster"
        )
    }

    /// Names this object in a failure.
    func explaining(_ verb: String, _ body: () async throws -> Void) async throws {
        do { try await body() } catch var failure as Failure {
            failure.message = "cannot \(verb) \(reference): \(failure.message)"
            throw failure
        }
    }
}
