// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import GCEMachine

/// A kind of IAM, whose listings take a while to show a change.
protocol IAMKind: CloudKind where Account == GCEProject {}

extension IAMKind {
    /// Waits until the listing shows an object as it should, or two minutes have passed.
    static func awaitListing(
        of resource: Resource,
        in project: GCEProject,
        until isShown: (Resource?) -> Bool
    ) async throws {
        _ = try await project.client.calls.wait(upTo: .seconds(120), because: "until IAM lists the change") {
            isShown(try await list(in: project).first { $0.name == resource.name }) ? true : nil
        }
    }
}
