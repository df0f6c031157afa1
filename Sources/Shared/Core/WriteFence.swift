// SPDX-License-Identifier: Apache-2.0
/// Keeps a job that has lost its lease from changing anything more.
///
/// It wraps its function, since Swift 6.3 optimises the binding of a task-local function into a crash.
package struct WriteFence: Sendable {
    /// Called before each change of the store or a cloud; it throws if the change must not be made.
    @TaskLocal package static var check = WriteFence {}

    private let confirm: @Sendable () async throws -> Void

    package init(_ confirm: @escaping @Sendable () async throws -> Void) { self.confirm = confirm }

    package func callAsFunction() async throws { try await confirm() }
}
