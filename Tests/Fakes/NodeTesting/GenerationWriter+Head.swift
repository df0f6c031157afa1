// SPDX-License-Identifier: Apache-2.0
public import FoundationEssentials
public import StateStore

extension GenerationWriter {
    /// Publishes a generation after a head, which is `nil` for the first, and returns the new one.
    @discardableResult
    public func publish(
        objects: [String: [UInt8]],
        previous: PublishedHead?,
        message: String,
        now: Date
    ) async throws -> PublishedHead {
        try await publish(objects: objects, over: PublicationBase(previous), message: message, now: now).head
    }
}
