// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import Foundation
import NodeTesting
import TestSupport
import Testing

@testable import CommandTesting

/// No value on a command line crashes the program.
///
/// The tests share one working directory, so the paths that a command writes lie in a temporary folder here;
/// `Tests/fuzz/command-lines` gives short and relative ones to the programs themselves.
@Suite(.tier(.integration))
struct OddValueTests {
    private static let paths = ["", ".", "..", "a", "a/", "a/b", "a/..", "./", "-", "~", " ", "é", "a.", "%", "#?"]
    private static let numbers = [
        "0", "-1", "1", "65535", "65536", "4294967296", "9223372036854775807", "-9223372036854775808", "1e9", "0s",
        "1073741823h",
    ]
    private static let texts = [
        ",", "a,", "=", "a=", ":", "node:", "*", "[0]", "spec.", "spec.a[-1]=", "spec.subnets[9]=", "cluster=", "\n",
        "0.0.0.0/0", "255.255.255.255/32", "10.0.0.0/31", "::/0", "0.0.0", "1.9223372036854775807.0", "://", "s3://",
        "file://", "https://", "a:99999", String(repeating: "a", count: 300),
    ]
    /// The options whose paths a command opens itself.
    private static let onDisk = [
        "--out", "--dir", "--directory", "--kubeconfig", "--keyring", "--recovery", "--template", "--values",
        "--snippets",
    ]

    /// A round gives one value to each declaration of an option or argument, in one of the commands that share it.
    @Test(arguments: Seeded.seeds(20, sample: 1))
    func everyCommandEndsWithAnExitCode(seed: UInt64) async throws {
        var random = Seeded(seed)
        let local = try await OptionBench()
        let metal = try await OptionBench(onMetal: true)
        var seen: Set<[String]> = []
        for command in try DeclaredCommand.all.get().shuffled(using: &random) {
            // A debug build takes half a second to parse one of its lines.
            let isSampled = command.path == ["create", "cluster"] && !Seeded.isThorough
            for parameter in command.parameters where parameter.kind != "flag" {
                let names = parameter.longNames
                guard seen.insert(names + [parameter.valueName ?? "", parameter.abstract ?? ""]).inserted else {
                    continue
                }
                if isSampled, Int.random(in: 0..<3, using: &random) > 0 { continue }
                let isOnDisk = names.contains(where: Self.onDisk.contains)
                let values: [String] =
                    isOnDisk ? Self.paths.map { "TMP/" + $0 } : Self.paths + Self.numbers + Self.texts
                let value = values[Int.random(in: values.indices, using: &random)]
                let words = line(of: command, trying: parameter, with: value)
                let program = Bool.random(using: &random) ? "kops" : "kopslite"
                guard Seeded.isThorough || seen.count.isMultiple(of: 2) else { continue }
                let title = "\(random) \(program) \(words)"
                FileHandle.standardError.write(Data("\(title)\n".utf8))
                let bench = words.contains("--host") ? metal : local
                let result = try await bench.run(words, as: program).result
                #expect((0...2).contains(result.code), "\(title)")
                #expect(result.code != 1 || result.notes.contains("error: "), "\(title) fails in silence")
            }
        }
        #expect(seen.count > 150)
    }

    @Test func theValuesThatHaveDoneHarmDoNoLonger() async throws {
        let bench = try await OptionBench()
        for line in ["log --limit \(Int.max)", "version -v \(Int.max) -v"] {
            #expect(try await bench.run(line.components(separatedBy: " ")).result.code == 0, "\(line)")
        }
        for (line, message) in [
            "export user-data --instance-group a --host b --format nocloud --out ": "--out takes",
            "export kubeconfig --api-server a:65536": "is not a server's URL",
        ] {
            #expect(try await bench.run(line.components(separatedBy: " ")).result.notes.contains(message), "\(line)")
        }
        let failure = #expect(throws: CommandFailure.self) { try PrivateFile("/dev/zero").read() }
        #expect(failure?.description.contains("is larger than") == true)
    }

    /// The line of the option's sample, so that the value gets past the checks of other options.
    private func line(
        of command: DeclaredCommand,
        trying parameter: DeclaredCommand.Parameter,
        with value: String
    ) -> [String] {
        let own = OptionSamples.all.filter { $0.line.starts(with: command.path) }
        guard let name = parameter.longNames.first else {
            let before = command.parameters.filter { $0.kind == "positional" }
                .prefix { $0.valueName != parameter.valueName }
            let options = (own.first?.line ?? []).drop { !$0.hasPrefix("-") }
            let operands: [String] = before.map { _ in "1" } + [value]
            return command.path + operands + Array(options)
        }
        let sampled = own.first { samples in samples.samples.contains { $0.option.hasPrefix(name + "=") } }
        let base = command.path == ["create"] ? own.first : sampled ?? own.last
        return (base?.line ?? command.path) + ["\(name)=\(value)"]
    }
}
