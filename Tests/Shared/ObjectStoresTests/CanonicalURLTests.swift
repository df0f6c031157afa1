// SPDX-License-Identifier: Apache-2.0
import HTTP
import ObjectStores
import StateStore
import Testing

/// A store's URL names its keyring's file, so another spelling would lose the keyring.
@Suite struct CanonicalURLTests {
    private func canonical(_ url: String) throws -> String {
        try openStore(url, context: StoreContext(http: CurlClient(), environment: [:])).url
    }

    @Test(arguments: [
        ("s3://bucket", "s3://bucket"),
        ("s3://bucket//a/b/", "s3://bucket/a/b"),
        ("s3://bucket/%41%2b+", "s3://bucket/A%2B%2B"),
        ("s3://bucket/a b/x%20y/\u{FC}", "s3://bucket/a%20b/x%20y/%C3%BC"),
        ("s3://bucket/a?style=path&&region=eu-west-1", "s3://bucket/a?region=eu-west-1&style=path"),
        (
            "s3://bucket?endpoint=https://[::1]:9000&kms-key=a%2Fb=",
            "s3://bucket?endpoint=https%3A%2F%2F%5B%3A%3A1%5D%3A9000&kms-key=a%2Fb%3D&region=us-east-1"
        ),
        ("gs://a_b/c/", "gs://a_b/c"),
        ("https://Store.example.com:0443/a/", "https://Store.example.com:0443/a"),
    ])
    func aStoreKeepsItsSpelling(written: String, expected: String) throws {
        #expect(try canonical(written) == expected)
        #expect(try canonical(expected) == expected)
    }

    @Test(arguments: [
        "s3://", "s3://bucket/%zz", "s3://bucket/%FF", "s3://bucket/a%2Fb", "s3://bucket/../a", "s3://bucket/a#b",
        "s3://ann:secret@bucket", "s3://bucket?region=%zz", "s3://bucket?region=a&region=b", "s3://bucket?colour=red",
    ])
    func whatCouldMeanAnotherStoreIsRefused(_ url: String) { #expect(throws: StoreError.self) { try canonical(url) } }
}
