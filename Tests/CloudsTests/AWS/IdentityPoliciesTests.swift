// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Clouds
@testable import CommandTesting

struct IdentityPoliciesTests {
    private func refuses(_ statements: String) throws -> Bool {
        let policies = try IdentityPolicies([#"{"Statement": \#(statements)}"#])
        return policies.omit("ec2:CreateVpc") || policies.forbid("ec2:CreateVpc")
    }

    @Test("an action is refused only if no resource and no condition could allow it") func certainty() throws {
        let all = #"{"Effect": "Allow", "Action": "*", "Resource": "*"}"#
        for statements in [
            all, #"{"Effect": "Allow", "Action": ["s3:*", "EC2:c*v?c"], "Resource": "arn:aws:ec2:*:*:vpc/*"}"#,
            #"{"Effect": "Allow", "NotAction": "iam:*", "Resource": "*", "Condition": {"Bool": {"a": "true"}}}"#,
            #"[\#(all), {"Effect": "Deny", "Action": "*", "Resource": "*", "Condition": {"Bool": {"a": "true"}}}]"#,
            #"[\#(all), {"Effect": "Deny", "Action": "*", "NotResource": "arn:aws:ec2:*:*:vpc/*"}]"#,
        ] {
            #expect(try !refuses(statements), "\(statements)")
        }
        for statements in [
            "[]", #"{"Effect": "Allow", "Action": ["ec2:CreateVpc?*", "ec2:Create"], "Resource": "*"}"#,
            #"{"Effect": "Allow", "NotAction": "ec2:*", "Resource": "*"}"#,
            #"[\#(all), {"Effect": "Deny", "Action": "ec2:Create*", "Resource": ["*"]}]"#,
        ] {
            #expect(try refuses(statements), "\(statements)")
        }
    }

    @Test("only users and roles have policies to ask about") func principals() {
        #expect(Principal(caller: "arn:aws:iam::1:user/team/ann")?.name == "ann")
        #expect(Principal(caller: "arn:aws:sts::1:assumed-role/admin/ann")?.arn == "arn:aws:iam::1:role/admin")
        for caller in ["arn:aws:iam::1:root", "arn:aws:sts::1:federated-user/ann", ""] {
            #expect(Principal(caller: caller) == nil)
        }
    }
}
