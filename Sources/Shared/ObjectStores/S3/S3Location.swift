// SPDX-License-Identifier: Apache-2.0
import Core
import StateStore

/// The location of an `s3://` store, and the options for writing to it.
struct S3Location: Sendable, Equatable {
    /// How URLs refer to a bucket.
    enum Style: String, Sendable {
        /// `https://endpoint/bucket/key`.
        case path
        /// `https://bucket.endpoint/key`.
        case virtual
    }

    /// `s3`, or `do` for Spaces.
    let scheme: String
    var bucket: String
    /// The prefix of all keys.
    var prefix: [String]
    /// The endpoint's URL without a trailing slash; `nil` for the AWS endpoint of the region.
    var endpoint: String?
    /// The region; `nil` to detect it.
    var region: String?
    /// Whether the region is only the caller's default, which the bucket's own overrides.
    let isRegionDefault: Bool
    var style: Style?
    /// The requested server-side encryption, `AES256` or `aws:kms`; `nil` for the bucket's default.
    var encryption: String?
    var kmsKey: String?
    /// A canned access control list, such as `bucket-owner-full-control`.
    var acl: String?
    var requesterPays: Bool
    /// The account that has to own the bucket; `nil` for any.
    var owner: String?

    private static let options: Set = ["endpoint", "region", "style", "sse", "kms-key", "acl", "requester"]

    /// Parses a URL; missing options are taken from the environment.
    ///
    /// - Throws: ``StoreError/badURL(_:reason:)``.
    init(_ url: String, _ context: StoreContext) throws(StoreError) {
        let parts = try StoreURL(url, options: Self.options)
        guard Self.isBucket(parts.authority) else {
            throw .badURL(
                url,
                reason: "does not contain a valid bucket name: 3 to 63 characters of a-z, 0-9, dots and dashes"
            )
        }
        (scheme, bucket) = (parts.scheme == "do" ? "do" : "s3", parts.authority)
        prefix = parts.path
        endpoint = try Self.endpoint(
            parts.query["endpoint"] ?? context.variable("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL", "S3_ENDPOINT"),
            url
        )
        region = parts.query["region"] ?? context.variable("AWS_REGION", "AWS_DEFAULT_REGION", "S3_REGION")
        isRegionDefault = parts.query["region"] == nil
        // Other services have a single region, whatever its name.
        if endpoint != nil { region = region ?? "us-east-1" }
        style = try Self.value(parts.query["style"], "style", of: ["path", "virtual"], url).flatMap(Style.init)
        encryption = try Self.value(parts.query["sse"], "sse", of: ["AES256", "aws:kms"], url)
        kmsKey = parts.query["kms-key"]
        acl = parts.query["acl"] ?? context.variable("KOPS_STATE_S3_ACL")
        requesterPays = try Self.value(parts.query["requester"], "requester", of: ["yes", "no"], url) == "yes"
        try context.requireTLS(of: endpoint, in: url)
    }

    /// The complete URL, including options from the environment.
    var url: String {
        var query: [String: String] = [:]
        query["endpoint"] = endpoint
        query["region"] = region
        query["style"] = style?.rawValue
        query["sse"] = encryption
        query["kms-key"] = kmsKey
        query["acl"] = acl
        if requesterPays { query["requester"] = "yes" }
        return StoreURL.canonical(scheme: scheme, authority: bucket, path: prefix, query: query)
    }

    /// The URL for messages, without options.
    var shown: String { StoreURL.canonical(scheme: scheme, authority: bucket, path: prefix, query: [:]) }

    func key(_ key: StoreKey) -> String { (prefix + key.parts).joined(separator: "/") }

    /// The host, path and URL of a key in a region.
    func address(of key: String, region: String) -> (host: String, path: String, url: String) {
        let base = endpoint ?? "https://s3.\(region).amazonaws.com"
        let halves = base.split(separator: "/", maxSplits: 2, omittingEmptySubsequences: false)
        let (scheme, host) = (String(halves[0]), String(halves.count > 2 ? halves[2] : ""))
        let encoded = key.split(separator: "/", omittingEmptySubsequences: false).map {
            PercentEncoding.encode(String($0))
        }
        .joined(separator: "/")
        let isVirtual = style == .virtual || (style == nil && endpoint == nil && !bucket.contains("."))
        if isVirtual {
            let name = "\(bucket).\(host)"
            return (Self.withoutStandardPort(name, scheme), "/\(encoded)", "\(scheme)//\(name)/\(encoded)")
        }
        let path = "/\(bucket)/\(encoded)"
        return (Self.withoutStandardPort(host, scheme), path, "\(scheme)//\(host)\(path)")
    }

    /// The host as libcurl sends it, which must match the signature.
    private static func withoutStandardPort(_ host: String, _ scheme: String) -> String {
        let port = scheme == "https:" ? ":443" : ":80"
        return host.hasSuffix(port) ? String(host.dropLast(port.count)) : host
    }

    private static func endpoint(_ text: String?, _ url: String) throws(StoreError) -> String? {
        guard let text else { return nil }
        let bare = text.hasSuffix("/") ? String(text.dropLast()) : text
        guard let scheme = bare.firstRange(of: "://"), ["http", "https"].contains(bare[..<scheme.lowerBound]),
            !bare[scheme.upperBound...].contains(where: { "/?#@ ".contains($0) }),
            !bare[scheme.upperBound...].isEmpty
        else { throw .badURL(url, reason: "has an invalid endpoint; use https://host or http://host:port") }
        return bare
    }

    private static func value(
        _ value: String?,
        _ name: String,
        of known: [String],
        _ url: String
    ) throws(StoreError) -> String? {
        guard let value else { return nil }
        guard known.contains(value) else {
            throw .badURL(url, reason: "has \(name)=\(value); valid values: \(known.joined(separator: ", "))")
        }
        return value
    }

    private static func isBucket(_ name: String) -> Bool {
        (3...63).contains(name.utf8.count)
            && name.utf8.allSatisfy {
                (0x61...0x7A).contains($0) || (0x30...0x39).contains($0) || $0 == UInt8(ascii: ".")
                    || $0 == UInt8(ascii: "-")
            } && !name.hasPrefix(".") && !name.hasPrefix("-") && !name.hasSuffix("-") && !name.hasSuffix(".")
    }
}
