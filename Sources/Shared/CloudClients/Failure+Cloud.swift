// SPDX-License-Identifier: Apache-2.0

package import Core

/// The ways in which a call to any cloud fails.
extension Failure {
    /// The call may succeed later, or may have succeeded although its answer was lost.
    package static func cloudUnavailable(_ message: String) -> Self {
        Failure(.transient, code: "cloud-unavailable", message, hint: "try again")
    }

    /// An answer is not the document that was asked for, and so says nothing about what exists.
    package static func cloudUnexpected(_ call: String, status: Int) -> Self {
        cloudUnavailable("\(call) failed: the response with status \(status) is not the service's answer")
    }

    /// The object is still in use, or not ready yet.
    package static func cloudInUse(_ message: String) -> Self {
        Failure(.waiting, code: "cloud-in-use", message, hint: "remove the cause that the cloud names, and try again")
    }

    package static func cloudDenied(_ message: String, hint: String) -> Self {
        Failure(.permanent, code: "cloud-denied", message, hint: hint)
    }

    package static func cloudQuota(_ message: String) -> Self {
        Failure(.permanent, code: "cloud-quota", message, hint: "have the quota raised, or delete what is not needed")
    }

    package static func cloudNotFound(_ message: String, hint: String? = nil) -> Self {
        Failure(.permanent, code: "cloud-not-found", message, hint: hint)
    }

    /// An object with that name exists, perhaps because this very call has been made before.
    package static func cloudConflict(_ message: String) -> Self {
        Failure(.transient, code: "cloud-conflict", message, hint: "try again")
    }

    package static func cloudRefused(_ message: String, hint: String? = nil) -> Self {
        Failure(.permanent, code: "cloud-refused", message, hint: hint)
    }

    package var isCloudAbsence: Bool { code == "cloud-not-found" }
    package var isCloudConflict: Bool { code == "cloud-conflict" }
    package var isCloudDenial: Bool { code.hasSuffix("-denied") }
}

/// The result of some calls; `nil` if they are about something that does not exist.
@discardableResult
package func unlessAbsent<Value>(_ calls: () async throws -> Value) async throws -> Value? {
    do {
        return try await calls()
    } catch let failure as Failure where failure.isCloudAbsence {
        return nil
    }
}

/// The result of some calls; `nil` if they are about something that does not exist, or that the caller may not see.
package func unlessHidden<Value>(_ calls: () async throws -> Value) async throws -> Value? {
    do { return try await calls() } catch let failure as Failure where failure.isCloudAbsence || failure.isCloudDenial {
        return nil
    }
}
