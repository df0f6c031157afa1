// SPDX-License-Identifier: Apache-2.0
import NodeOS
import Testing

@testable import EtcdManager

@Suite struct EtcdExitsTests {
    private struct Journal: CommandRunner {
        let run: [String]
        var times = 3

        func result(of command: Command) -> CommandResult {
            let one = ["Started etcd-main.service - etcd main, member a.", #"{"level":"info","msg":"starting"}"#] + run
            let all = Array(repeating: one + ["etcd-main.service: Failed with result 'exit-code'."], count: times)
            return CommandResult(output: Array(all.joined().reversed().joined(separator: "\n").utf8))
        }
    }

    private static func panic(_ error: String) -> [String] {
        [
            #"{"level":"panic","msg":"failed to open database","error":"\#(error)","stacktrace":"backend.go"}"#,
            "panic: failed to open database", "goroutine 1 [running]:",
        ]
    }

    @Test(arguments: [
        (panic("invalid database"), "failed to open database: invalid database", true),
        (panic("permission denied"), "failed to open database: permission denied", false),
        (panic("no space left on device"), "failed to open database: no space left on device", false),
        (["2024-01-01 00:00:00.0 C | etcdmain: walpb: crc mismatch"], "etcdmain: walpb: crc mismatch", true),
        (
            ["panic: freepages: failed to get all reachable pages"],
            "panic: freepages: failed to get all reachable pages", true
        ),
        ([#"{"level":"warn","msg":"failed to verify flags","error":"bad"}"#], "failed to verify flags: bad", false),
        (
            [#"{"level":"panic","msg":"execute job failed","panic":"unmarshal should never fail (proto: cannot)"}"#],
            "execute job failed: unmarshal should never fail (proto: cannot)", false
        ),
        (panic("proto: illegal wireType 6"), "failed to open database: proto: illegal wireType 6", true),
        (
            [
                #"{"level":"info","msg":"restarting local member","cluster-id":"0","local-member-id":"0"}"#,
                "panic: runtime error: invalid memory address or nil pointer dereference",
            ],
            "the log is empty, or its beginning is damaged", true
        ),
        ([], "etcd-main.service: Failed with result 'exit-code'.", false),
    ])
    func onlyErrorsOfItsFilesAreDamage(run: [String], error: String, isDamage: Bool) async {
        let errors = await EtcdExits(of: "main", runner: Journal(run: run)).errors(within: .seconds(10)) ?? []
        #expect(errors == [error, error, error])
        #expect(EtcdExits.damage(in: errors) == (isDamage ? error : nil))
        #expect(EtcdExits.damage(in: Array(errors.prefix(2))) == nil)
    }
}
