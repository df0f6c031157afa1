// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import HTTP
import ObjectStores
import StateStore
import Testing

@testable import AWSMachine
@testable import CommandTesting

/// What is said before any call reaches AWS.
struct UnreachableAWSTests {
    private func failure(_ variables: [String: String]) async -> Failure? {
        let nothing = ["HOME": "/missing", "KOPSLITE_CREDENTIALS": "/missing", "AWS_EC2_METADATA_DISABLED": "true"]
        var context = StoreContext(http: RepositoryHTTP(), environment: nothing.merging(variables) { $1 })
        context.allowsPlainHTTP = false
        let client = AWSClient(region: "us-east-1", context: context)
        return await #expect(throws: Failure.self) { _ = try await client.instances(of: "demo.example.com") }
    }

    @Test("EC2 is not called a state store") func endpoint() async {
        let missing = await failure([:])
        let start = "cannot call AWS at https://ec2.us-east-1.amazonaws.com: no credentials found in: "
        #expect(missing?.code == "credentials-missing")
        #expect(missing?.message.hasPrefix(start) == true)
        let plain = await failure(["AWS_ENDPOINT_URL": "http://192.0.2.1"])
        #expect(plain?.code == "aws-endpoint-insecure")
    }

    @Test("a store that machines cannot read is refused before credentials are needed") func fileStore() async throws {
        let bench = AWSBench(endpoint: "http://127.0.0.1:1", store: .init(url: "file:///state"))
        let (create, remedy) = ("create cluster --zones us-east-1a", "with --state s3://BUCKET")
        let built = await bench.run("\(create) --yes")
        #expect(built.code != 0 && built.notes.contains(remedy), "\(built.text)")
        // This would fail if that had left a spec.
        let warned = await bench.run(create)
        #expect(
            warned.code == 0 && warned.notes.contains("warning: ") && warned.notes.contains(remedy),
            "\(warned.text)"
        )
        #expect(await !AWSBench(endpoint: bench.endpoint).run(create).exited(0).notes.contains(remedy))
        let refused = await bench.run("update cluster").exited(1)
        #expect(refused.notes.contains("machines on AWS cannot read the state store file:///state"), "\(refused.text)")
        #expect(bench.wire.takeCalls() == [])
    }
}
