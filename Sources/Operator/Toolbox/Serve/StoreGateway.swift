// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import Foundation
import ObjectStores
import StateStore
import SystemPackage

/// Answers a request that a web server has received for an `https://` store.
///
/// - Source: RFC 3875 (CGI) for the variables and the reply; RFC 9110, section 13, for the conditions.
package struct StoreGateway: Sendable {
    /// The answer to a request.
    package struct Reply: Sendable {
        package var status: Int
        var version: ObjectVersion?
        var body: [UInt8] = []
        /// What went wrong on this host, for its log; clients are not told.
        package var fault: String?
        /// Whether the web server may keep the body on its disk for a slow client.
        var maySpool = true

        /// The output of a CGI program.
        package var bytes: [UInt8] {
            var lines = ["Status: \(status) \(Self.phrases[status] ?? "")", "Cache-Control: no-store"]
            if status != 204 { lines += ["Content-Type: application/octet-stream", "Content-Length: \(body.count)"] }
            if status == 401 { lines.append("WWW-Authenticate: Bearer") }
            if status == 405 { lines.append("Allow: GET, PUT, DELETE") }
            if !maySpool { lines.append("X-Accel-Buffering: no") }
            if let version { lines.append("ETag: \"\(version)\"") }
            return Array((lines + ["", ""]).joined(separator: "\r\n").utf8) + body
        }

        private static let phrases = [
            200: "OK", 204: "No Content", 400: "Bad Request", 401: "Unauthorized", 403: "Forbidden", 404: "Not Found",
            405: "Method Not Allowed", 409: "Conflict", 412: "Precondition Failed", 413: "Content Too Large",
            503: "Service Unavailable", 507: "Insufficient Storage",
        ]
    }

    private static let quota = (count: 8, size: 1 << 20)
    /// The bytes that downloads leave free on the disk, which etcd may share.
    private static let reserve: Int64 = 512 << 20

    private let directory: ServedDirectory
    private let variables: [String: String]
    private let body: [UInt8]

    /// Takes a request: the variables that the web server has set, and the body.
    package init(_ directory: ServedDirectory, variables: [String: String], body: [UInt8]) {
        (self.directory, self.variables, self.body) = (directory, variables, body)
    }

    /// Carries out the request, as far as its token allows.
    ///
    /// With the method `CHECK`, the web server asks whether it should read a body of `UPLOAD_LENGTH` bytes.
    package func reply() async -> Reply {
        do {
            guard let header = variables["HTTP_AUTHORIZATION"], header.hasPrefix("Bearer "),
                let holder = try await directory.holder(of: String(header.dropFirst("Bearer ".count)))
            else { return Reply(status: 401) }
            let limited = holder.machine.flatMap { $0.hasQuota == true ? $0 : nil }
            if variables["REQUEST_METHOD"] == "CHECK" {
                let length = variables["UPLOAD_LENGTH"].flatMap { Int($0) } ?? 0
                return Reply(status: limited != nil && length > Self.quota.size ? 413 : 204)
            }
            guard let limited, variables["REQUEST_METHOD"] == "PUT" else { return try await reply(to: holder) }
            return try await directory.oneAtATime(for: holder.name, of: limited.cluster) {
                try await exceedsQuota() ? Reply(status: 413) : reply(to: holder)
            }
        } catch {
            return Self.reply(to: error)
        }
    }

    /// A worker writes its ticket, and reports into a folder of its own.
    private func exceedsQuota() async throws -> Bool {
        let key = try key()
        guard body.count <= Self.quota.size, key.parts.count <= 4 else { return true }
        guard key.parts.count == 4, key.parts[1] == "status" else { return false }
        let present = try await directory.objects.list(StoreKey(parts: key.parts.dropLast()))
        return present.count >= Self.quota.count && !present.contains(key)
    }

    private func reply(to holder: TokenHolder) async throws -> Reply {
        let store = holder.view(of: directory.objects)
        let key = try key()
        let isIndex = key.parts.last == HTTPSStore.index
        switch variables["REQUEST_METHOD"] {
        case "GET" where isIndex:
            let prefix = try StoreKey(parts: key.parts.dropLast())
            let names = try await store.list(prefix).map {
                $0.parts.dropFirst(prefix.parts.count).joined(separator: "/")
            }
            return Reply(status: 200, body: try encodeForStore(names))
        case "GET" where key.parts == [StoreSpace.name] && holder.machine == nil:
            guard let space = try StoreSpace.measure(directory.objects.directory.string) else {
                return Reply(status: 404)
            }
            let body = try encodeForStore(space)
            return Reply(status: 200, version: ObjectVersion(body.sha256), body: body)
        case "GET":
            guard let object = try await store.read(key) else { return Reply(status: 404) }
            guard holder.mayHave(object, at: key) else { return Reply(status: 403) }
            var reply = Reply(status: 200, version: object.version, body: object.bytes)
            // On a full disk, a spooled download would break off.
            if object.bytes.count > 16 << 10, let space = try StoreSpace.measure(directory.objects.directory.string) {
                reply.maySpool = space.free > Self.reserve
            }
            return reply
        case "PUT":
            guard body.count <= StoredObject.sizeLimit else { return Reply(status: 413) }
            // A body that was cut off must not become an object.
            guard !isIndex, let condition, variables["CONTENT_LENGTH"] == String(body.count) else {
                return Reply(status: 400)
            }
            return Reply(status: 204, version: try await store.write(body, to: key, when: condition))
        case "DELETE":
            guard !isIndex, let condition else { return Reply(status: 400) }
            try await store.remove(key, when: condition)
            return Reply(status: 204)
        default: return Reply(status: 405)
        }
    }

    /// The depth is limited because a listing holds a descriptor for each level: one machine could break all listings.
    ///
    /// Nothing lies below a document, since the directory would block that key even after its writer has gone.
    private func key() throws -> StoreKey {
        let path = variables["PATH_INFO"] ?? ""
        let key = try StoreKey(String(path.dropFirst()))
        guard path.hasPrefix("/"), key.parts.count <= 16, key.parts.allSatisfy({ $0.utf8.count <= 255 }),
            path.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F }),
            !key.parts.dropFirst().dropLast().contains(where: { $0.hasSuffix(".json") })
        else { throw StoreError.badKey(path) }
        return key
    }

    /// `nil` for one that a store cannot check, since it must not be ignored.
    private var condition: WriteCondition? {
        switch (variables["HTTP_IF_MATCH"], variables["HTTP_IF_NONE_MATCH"]) {
        case (nil, nil): .always
        case (nil, "*"?): .absent
        case (let tag?, nil): tag.wholeMatch(of: /"([^"]*)"/).map { .version(ObjectVersion(String($0.1))) }
        default: nil
        }
    }

    private static func reply(to error: any Error) -> Reply {
        switch error as? StoreError {
        case .badKey: Reply(status: 400)
        case .refused: Reply(status: 403)
        case .conflict(_, _, let found): Reply(status: 412, version: found == "nothing" ? nil : ObjectVersion(found))
        case .corrupt: Reply(status: 409, fault: "\(error)")
        case .unavailable(_, let reason)
        where [Errno.noSpace, .diskQuotaExceeded].contains(where: { reason.hasSuffix("\($0)") }):
            Reply(status: 507, fault: "\(error)")
        default: Reply(status: 503, fault: "\(error)")
        }
    }
}
