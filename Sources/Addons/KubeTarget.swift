// SPDX-License-Identifier: Apache-2.0
public import Core
import HTTP
public import KubeAPI

/// An API server that add-ons are applied to.
public struct KubeTarget: AddonTarget {
    /// The field manager that owns the applied fields.
    public static let fieldManager = "kopslite"

    private let client: KubeClient

    /// Makes a target from a client.
    public init(_ client: KubeClient) { self.client = client }

    /// Creates or changes an object by server-side apply.
    public func apply(_ object: JSONValue) async throws -> Bool {
        do {
            return try await client.apply(object, fieldManager: Self.fieldManager) != .unchanged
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
