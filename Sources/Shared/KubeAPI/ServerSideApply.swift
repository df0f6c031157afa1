// SPDX-License-Identifier: Apache-2.0
public import Core

extension KubeClient {
    /// Creates or changes an object by server-side apply.
    ///
    /// - Parameters:
    ///   - object: The manifest; a namespaced object without a namespace goes to `default`.
    ///   - fieldManager: The owner of the written fields.
    ///   - force: Whether to take over fields from other managers.
    /// - Returns: What happened, judging by the object's resource version.
    /// - Throws: ``KubeError``, including the reasons `InvalidObject` and `NotServed`; `FetchError`.
    @discardableResult
    public func apply(_ object: JSONValue, fieldManager: String, force: Bool = true) async throws -> ApplyResult {
        let before = try await get(ObjectReference(object))?["metadata"]?["resourceVersion"]?.string
        let after = try await applied(object, fieldManager: fieldManager, force: force, isDryRun: false)
        guard let before else { return .created }
        return before == after["metadata"]?["resourceVersion"]?.string ? .unchanged : .configured
    }

    /// The server's copy of an object after a server-side apply, which a dry run does not store.
    package func applied(
        _ object: JSONValue,
        fieldManager: String,
        force: Bool,
        isDryRun: Bool
    ) async throws -> JSONValue {
        let reference = try ObjectReference(object)
        let path = try await path(of: reference)
        let query = "?fieldManager=\(PathText.escaped(fieldManager))&force=\(force)" + (isDryRun ? "&dryRun=All" : "")
        // JSON is valid YAML, and this is the only content type that every release accepts for server-side apply.
        let body = try await placed(object, reference).encoded(pretty: false)
        let response = try await send("PATCH", path + query, body, type: "application/apply-patch+yaml")
        return try Self.document(response, "PATCH", path)
    }

    /// The manifest with the same namespace as its path, because the server refuses any other.
    private func placed(_ object: JSONValue, _ reference: ObjectReference) async throws -> JSONValue {
        let isNamespaced = try await resource(of: reference).isNamespaced
        var object = object
        var metadata = object["metadata"]?.object ?? [:]
        metadata.removeValue(forKey: "namespace")
        if isNamespaced { metadata["namespace"] = .string(reference.namespace ?? "default") }
        object["metadata"] = .object(metadata)
        return object
    }
}
