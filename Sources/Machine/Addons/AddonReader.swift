// SPDX-License-Identifier: Apache-2.0

package import Core
import FoundationEssentials
package import HTTP
import KubeAPI
package import NodeAPI

/// Turns YAML into documents as kubectl does, given the text and the name of its file for messages.
package typealias ManifestParser = @Sendable (_ text: String, _ file: String) throws -> [JSONValue]

/// Reads channels and manifests.
package struct AddonReader: Sendable {
    /// The size of the largest file, and of all add-ons of `spec.addons` together, in bytes.
    package static let sizeLimit = 8 << 20
    /// The code of the failure to read a file.
    package static let unavailable = "addon-unavailable"

    /// A server's answer that is not the file.
    package struct Refusal: Error, CustomStringConvertible {
        package let status: Int

        package var description: String { "HTTP status \(status)" }
    }

    private let http: any HTTPClient
    package let parse: ManifestParser
    /// Reads an object in a bucket; `nil` if there is none.
    package var bucket: @Sendable (ManifestURL) async throws -> [UInt8]? = { _ in
        throw Failure(invalidAddon: "buckets cannot be read here", hint: "use a file or an https URL")
    }

    package init(http: any HTTPClient, parse: @escaping ManifestParser) { (self.http, self.parse) = (http, parse) }

    package func channel(at url: ManifestURL) async throws -> AddonChannel {
        try AddonChannel(parse(await text(at: url), url.description), at: url)
    }

    /// The objects of a channel's entry.
    package func addon(_ entry: AddonChannel.Entry) async throws -> Addon {
        let (name, url) = (entry.name, entry.manifest)
        let isPlain = name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }
        guard isPlain, (1...200).contains(name.count) else {
            throw Failure(
                invalidAddon: "\(url): \"\(name)\" cannot name an add-on",
                hint: "use letters, digits and dashes"
            )
        }
        let documents =
            if let read = entry.documents { read } else { try parse(await verifiedText(of: entry), url.description) }
        var addon = Addon(name: name, objects: try Self.objects(in: documents, from: url.description))
        addon.pruneRules = entry.prune
        return addon
    }

    /// The documents of a manifest, with lists replaced by their items.
    package static func objects(in documents: [JSONValue], from source: String) throws -> [JSONValue] {
        let objects = documents.flatMap { document -> [JSONValue] in
            guard document["kind"]?.string?.hasSuffix("List") == true else { return [document] }
            return document["items"]?.array ?? [document]
        }
        guard !objects.isEmpty else { throw Failure(invalidAddon: "\(source) has no objects", hint: "check the URL") }
        for object in objects {
            do { _ = try ObjectReference(object) } catch {
                throw Failure(invalidAddon: "\(source): \(error.message)", hint: "use a manifest of Kubernetes objects")
            }
        }
        return objects
    }

    /// The file at a URL with the scheme `http`, `https` or `file`.
    package func bytes(at url: String) async throws -> [UInt8] {
        guard url.hasPrefix("file://") else {
            let response = try await http.send(HTTPRequest(url: url, bodyLimit: Self.sizeLimit, decompresses: true))
            guard response.status == 200 else { throw Refusal(status: response.status) }
            return response.body
        }
        let path = String(url.dropFirst("file://".count))
        let file = URL(filePath: PercentEncoding.decode(path) ?? path).resolvingSymlinksInPath().path
        let attributes = try? FileManager.default.attributesOfItem(atPath: file)
        guard (attributes?[.size] as? UInt).map({ $0 <= Self.sizeLimit }) != false else { throw Self.tooLarge }
        guard attributes?[.type] as? FileAttributeType == .typeRegular,
            let data = FileManager.default.contents(atPath: file)
        else {
            throw AddonError.transient("there is no such file, or it is not readable")
        }
        return [UInt8](data)
    }

    private static let tooLarge = AddonError.permanent("it is larger than \(sizeLimit >> 20) MiB")

    private func verifiedText(of entry: AddonChannel.Entry) async throws -> String {
        let text = try await self.text(at: entry.manifest)
        // kops hashes a manifest without the white space around it, and sha256sum with it.
        let trimmed = String(text.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
        guard let hash = entry.hash, ![text, trimmed].contains(where: { $0.utf8.sha256 == hash.lowercased() }) else {
            return text
        }
        throw Failure(
            .permanent,
            code: "addon-digest",
            "\(entry.manifest) has the SHA-256 \(text.utf8.sha256), but the manifestHash of \(entry.name) is \(hash)",
            hint: "review the manifest, then correct the channel"
        )
    }

    private func text(at url: ManifestURL) async throws -> String {
        do {
            let found = try await ["https", "file"].contains(url.scheme) ? bytes(at: url.text) : bucket(url)
            guard let found else { throw AddonError.transient("there is no such object") }
            guard found.count <= Self.sizeLimit else { throw Self.tooLarge }
            return String(decoding: found, as: UTF8.self)
        } catch {
            try Task.checkCancellation()
            throw Failure(
                .transient,
                code: "addon-unavailable",
                "cannot read the add-on \(url)",
                hint: "correct the URL, or try again",
                cause: error
            )
        }
    }
}

extension Failure {
    /// The failure of a channel, a manifest or a patch that cannot be used.
    package init(invalidAddon message: String, hint: String) {
        self.init(.permanent, code: "addon-invalid", message, hint: hint)
    }
}
