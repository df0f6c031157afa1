// SPDX-License-Identifier: Apache-2.0
/// Keeps a job that has lost its lease from changing anything more.
package enum WriteFence {
    /// Called before each change of the store or a cloud; it throws if the change must not be made.
    @TaskLocal package static var check: @Sendable () async throws -> Void = {}
}
