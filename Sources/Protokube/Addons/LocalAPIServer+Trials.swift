// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import KubeAPI

extension LocalAPIServer: TrialCluster {
    func items(at path: String, fields: FieldMask) async throws -> [JSONValue] {
        var (items, token) = ([JSONValue](), "")
        repeat {
            let next = token.isEmpty ? "" : "&continue=\(PercentEncoding.encode(token))"
            let page = try await client().get("\(path)&limit=250\(next)", fields: ["metadata": .all, "items": fields])
            guard let page else { throw AddonError.transient("the API server does not serve \(path)") }
            items += page["items"]?.array ?? []
            token = page["metadata"]?["continue"]?.string ?? ""
        } while !token.isEmpty
        return items
    }

    func text(at path: String) async throws -> String { try await client().text(at: path) }
}
