// SPDX-License-Identifier: Apache-2.0
import ClusterAPI

/// A folder in a bucket of S3, from which others learn the keys that sign the tokens of service accounts.
struct DiscoveryLocation: Sendable, Equatable {
    let bucket: String
    private let path: [String]

    /// Parses `s3://BUCKET/PATH`; the limits are those of a tag's value and of an issuer in IAM.
    init?(_ url: String) {
        let parts = url.dropFirst("s3://".count).split(separator: "/").map { String($0) }
        guard url.hasPrefix("s3://"), url.count <= 200, let bucket = parts.first, (3...63).contains(bucket.count),
            bucket == bucket.lowercased(), FlagRule.consists(bucket, of: "-."),
            parts.allSatisfy({ FlagRule.consists($0, of: "-._") && !$0.hasPrefix(".") })
        else { return nil }
        self.bucket = bucket
        path = Array(parts.dropFirst())
    }

    /// Without a trailing slash.
    var url: String { "s3://" + ([bucket] + path).joined(separator: "/") }

    /// Where S3 serves the folder; its certificate covers no host name with a bucket that has dots.
    ///
    /// - Source: kops' `S3Path.GetHTTPsUrl`.
    func issuer(in region: String) -> String {
        let host = "s3.\(region).amazonaws.com"
        let start = bucket.contains(".") ? [host, bucket] : ["\(bucket).\(host)"]
        return "https://" + (start + path).joined(separator: "/")
    }
}
