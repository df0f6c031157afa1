// SPDX-License-Identifier: Apache-2.0
package import Core
package import StateStore

/// The bucket and prefix in a store's URL.
package struct BucketLocation: Equatable {
    package let scheme: String
    let bucket: String
    /// Without leading or trailing slashes; empty for the whole bucket.
    let prefix: String

    /// Parses URLs such as `s3://bucket/prefix?…`; `nil` for a store that is not a bucket.
    package init?(url: String) {
        guard let scheme = url.firstRange(of: "://") else { return nil }
        let rest = url[scheme.upperBound...].prefix { $0 != "?" }
        let parts = rest.split(separator: "/").map(String.init)
        guard ["s3", "gs"].contains(url[..<scheme.lowerBound]), let bucket = parts.first else { return nil }
        self.scheme = String(url[..<scheme.lowerBound])
        self.bucket = bucket
        prefix = parts.dropFirst().joined(separator: "/")
    }

    /// Where the cloud serves publicly readable objects.
    package var publicURL: String {
        let base = scheme == "s3" ? "https://\(bucket).s3.amazonaws.com" : "https://storage.googleapis.com/\(bucket)"
        return prefix.isEmpty ? base : "\(base)/\(prefix)"
    }

    /// The policy that grants an access, in the language of the bucket's cloud.
    package func policy(for access: StoreAccess) -> JSONValue {
        scheme == "s3"
            ? AWSPolicy(access: access, location: self).document : GCSPolicy(access: access, location: self).document
    }

    /// A rule's pattern as a path in the bucket, with the `*` of the policy languages.
    func path(_ rule: StoreAccess.Rule) -> String {
        let parts = rule.pattern.map { $0 == "**" ? "*" : $0 }
        return ((prefix.isEmpty ? [] : [prefix]) + parts).joined(separator: "/")
    }
}
