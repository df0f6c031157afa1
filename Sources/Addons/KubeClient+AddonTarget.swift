// SPDX-License-Identifier: Apache-2.0
public import Core
import HTTP
public import KubeAPI

extension KubeClient: AddonTarget {
    /// Creates or changes an object by server-side apply, as the field manager `kopslite`.
    public func apply(_ object: JSONValue) async throws -> Bool {
        do {
            return try await apply(object, fieldManager: "kopslite") != .unchanged
        } catch {
            throw AddonError(error)
        }
    }
}

extension AddonError {
    /// Converts a client's error; callers check for cancellation themselves.
    init(_ error: any Error) {
        switch error {
        case let error as KubeError: self = error.isTransient ? .transient("\(error)") : .permanent("\(error)")
        case let error as FetchError: self = error.isTransient ? .transient("\(error)") : .permanent("\(error)")
        default: self = .transient("\(error)")
        }
    }
}
