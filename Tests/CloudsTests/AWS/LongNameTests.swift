// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Testing

@testable import AWSMachine
@testable import CommandTesting

/// Clusters on AWS whose names do not fit into those of all their resources.
struct LongNameTests {
    private static func name(ofLength length: Int) -> String {
        String(repeating: "a", count: 50) + "." + String(repeating: "b", count: length - 51)
    }

    @Test("only a name that IAM would refuse is shortened, and as kops does it") func roles() {
        let fitting = AWSNames(Self.name(ofLength: 56))
        #expect(fitting.iamRole(.controlPlane) == fitting.role(.controlPlane))
        let long = AWSNames(Self.name(ofLength: 88))
        #expect(long.iamRole(.node) == "nodes.\(String(repeating: "a", count: 50)).-q6f886")
        #expect(long.iamRole(.node).count == 64)
        #expect(long.iamRole(.node) != AWSNames(Self.name(ofLength: 89)).iamRole(.node))
    }

    @Test("a name that cannot be shortened is refused") func limits() async throws {
        func create(_ length: Int) async -> Bench.Result {
            await AWSBench(endpoint: "http://127.0.0.1:1")
                .run("create cluster --name \(Self.name(ofLength: length)) --zones us-east-1a")
        }
        let (longest, longer, tooLong) = (await create(92), await create(93), await create(107))
        #expect(longest.code == 0, "\(longest.text)")
        #expect(longer.notes.contains("metadata.name: gives its launch template a name of 126 characters"))
        #expect(tooLong.notes.contains("metadata.name: is too long for the key of a tag"))
    }
}
