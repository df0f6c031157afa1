// SPDX-License-Identifier: Apache-2.0
import AWSProvider
import Core
import Testing

@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting

/// The spec's arguments for Terraform's provider.
struct TerraformProviderTests {
    /// The start of Terraform's file, or why the spec is refused.
    private func outcome(_ arguments: JSONValue, in field: String = "providerExtraConfig") -> String {
        let cluster = SampleSpecs.setting(
            ["spec", "target", "terraform", field],
            to: arguments,
            in: SampleSpecs.base(in: AWSProvider())
        )
        do { return try ClusterOutput(cluster, SampleSpecs.groups).terraformPreamble() } catch { return "\(error)" }
    }

    @Test func argumentsAreSortedAndAligned() {
        let expected = """
            provider "aws" {
              max_retries       = "10"
              region            = "us-east-1"
              use_fips_endpoint = "true"
            }

            """
        #expect(outcome(["use_fips_endpoint": "true", "max_retries": "10"]).hasSuffix(expected))
    }

    @Test(arguments: ["a\"\n}", "a\"\u{301}", "${file(a)}", "%{if a}", "a\\", "http://user:secret@proxy", ""])
    func noValueMeansAnythingToTerraform(value: String) {
        #expect(outcome(["http_proxy": .string(value)]).contains("providerExtraConfig.http_proxy: must be"))
    }

    @Test(arguments: ["region", "alias", "secret_key", "a = 1 } resource"]) func otherArgumentsAreRefused(name: String)
    {
        let refusal = outcome(.object([name: "hunter2"]))
        #expect(refusal.contains("is not supported") && !refusal.contains("hunter2"))
    }

    @Test func thereIsNoProviderForFiles() {
        let refusal = outcome(["profile": "a"], in: "filesProviderExtraConfig")
        #expect(refusal.contains("spec.target.terraform.filesProviderExtraConfig: is not supported"))
    }
}
