// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Clouds
import ClusterAPI
import ClusterState
import Core
import Foundation
import TestSupport
import Testing

@testable import CommandTesting
@testable import KopsLite
@testable import Update

/// No option is accepted without effect.
///
/// ``CommandTableTests`` shows that each other row of kops' table leads to an option of the parser.
struct OptionEffectTests {
    private static let all = OptionSamples.all

    /// `--no-x` counts as `--x`.
    private static func name(of option: String) -> String {
        String(option.prefix { $0 != "=" }).replacing("--no-", with: "--")
    }

    /// The options of a command that have a sample, or with `isOwn` one that refers to no other command.
    private static func sampled(_ command: [String], isOwn: Bool = false) -> Set<String> {
        let own = all.filter { $0.line.starts(with: command) }.filter { samples in
            command != ["create"] || samples.line[1].hasPrefix("-")
        }
        return Set(own.flatMap(\.samples).filter { !isOwn || $0.end.first != "as" }.map { name(of: $0.option) })
    }

    @Test func eachOptionHasASample() throws {
        var wanted: [(command: [String], names: [String])] = []
        for command in try DeclaredCommand.all.get() {
            for names in command.parameters.map(\.longNames) where !names.isEmpty {
                let isCommon = DeclaredCommand.common.contains(names[0])
                wanted.append((isCommon ? ["get", "all"] : command.path, names))
            }
        }
        for option in ProviderList.supported.others.flatMap(\.options) {
            wanted.append((["create", "cluster"], ["--\(option.name)"]))
        }
        // A field may be idle although the parser takes it.
        for command in CommandTable.kops.commands {
            for option in command.options {
                guard case .rewritten(let words) = option.treatment else { continue }
                if words.contains(where: { $0.hasPrefix("--set") }) { wanted.append((command.words, option.names)) }
            }
        }
        #expect(wanted.count > 300)
        let missing = wanted.filter { Self.sampled($0.command).isDisjoint(with: $0.names.map(Self.name)) }
        let lines = missing.map { ($0.command + $0.names).joined(separator: " ") }
        #expect(lines == [], "add a row to OptionSamples")
    }

    @Test func whatKopsTableDropsGetsAWarning() throws {
        for command in CommandTable.kops.commands {
            if case .refused = command.treatment { continue }
            let line = command.words == ["*"] ? ["version"] : command.words.map { $0 == "*" ? "admin" : $0 }
            let bare = try Invocation(line, in: .kops)
            for option in command.options {
                let value = option.value.map { $0.count < 2 ? "=1" : "=\($0)" } ?? ""
                let word = option.names[option.names.count - 1] + value
                // A refusal is no silence.
                guard let after = try? Invocation(line + [word], in: .kops) else { continue }
                let isPassedOn = after.arguments != bare.arguments || after.verbosity.level != bare.verbosity.level
                #expect(isPassedOn || after.warnings.count > bare.warnings.count, "\(line) \(word)")
            }
        }
    }

    @Test func whatASampleRefersToExists() throws {
        let tests = inRepository("Tests")
        let files = try FileManager.default.subpathsOfDirectory(atPath: tests).filter { $0.hasSuffix("Tests.swift") }
        let samples = Self.all.flatMap(\.samples)
        for (option, end) in samples {
            let name = Self.name(of: option)
            if end.first == "as" {
                #expect(Self.sampled(Array(end.dropFirst()), isOwn: true).contains(name), "\(option) \(end)")
            }
            guard end.first == ">" else { continue }
            let suite = files.first { $0.hasSuffix("/\(end[1]).swift") }
            let text = try String(
                contentsOfFile: suite.map { "\(tests)/\($0)" } ?? inRepository(end[1]),
                encoding: .utf8
            )
            #expect(text.contains(name), "\(end[1]) does not pass \(name)")
            #expect(end.dropFirst(2).allSatisfy { text.contains("func \($0)(") }, "\(end) is gone")
        }
        #expect(samples.count { $0.end == ["unshown"] } <= 6)
    }

    @Test(.tier(.integration)) func eachSampleChangesWhatTheCommandDoes() async throws {
        try await compare(Self.all.filter { !$0.line.starts(with: ["create", "cluster"]) })
    }

    /// A debug build takes half a second to parse each of these lines.
    @Test(.tier(.guides)) func eachSampleChangesANewCluster() async throws {
        try await compare(Self.all.filter { $0.line.starts(with: ["create", "cluster"]) })
    }

    private func compare(_ all: [OptionSamples]) async throws {
        let local = try await OptionBench()
        let metal = try await OptionBench(onMetal: true)
        for samples in all {
            let isEnrolling = samples.line.contains("--host")
            try await compare(samples, on: isEnrolling ? metal : local)
        }
    }

    private func compare(_ samples: OptionSamples, on bench: OptionBench) async throws {
        for (option, end) in samples.samples where end == ["request"] {
            let with = try await request(of: samples.line + [option], on: bench)
            let without = try await request(of: samples.line, on: bench)
            #expect(with != without, "\(samples) \(option) changes no request")
        }
        let runs = samples.samples.filter { $0.end.isEmpty || $0.end == ["!"] }
        guard !runs.isEmpty else { return }
        // What differs between two runs of the same line, such as a new key, proves nothing.
        let first = try await bench.run(samples.line)
        let second = try await bench.run(samples.line)
        let steady = first.traces.indices.filter { first.traces[$0] == second.traces[$0] }
        for (option, end) in runs {
            let outcome = try await bench.run(samples.line + [option])
            let report: Comment = "\(samples) \(option):\n\(outcome.result.text)"
            #expect(steady.contains { outcome.traces[$0] != first.traces[$0] }, report)
            #expect(end.isEmpty ? outcome.result.code != 1 : !outcome.result.notes.contains("Unknown option"), report)
        }
    }

    /// What the command's groups of options ask of an operation.
    private func request(of line: [String], on bench: OptionBench) async throws -> String {
        let command = try ParsedCommands.parse(Invocation(line, in: .kopslite).arguments)
        let cluster = try await bench.cluster
        var update = UpdateOptions()
        var parts: [String] = []
        for (_, value) in Mirror(reflecting: command).children {
            switch value {
            case let group as OptionGroup<RollbackOption>: group.wrappedValue.apply(to: &update)
            case let group as OptionGroup<DigestOption>: group.wrappedValue.apply(to: &update)
            case let group as OptionGroup<TargetOption>: parts.append("\(group.wrappedValue.leavesMachines)")
            case let group as OptionGroup<RolloutArguments>: parts.append("\(group.wrappedValue.options)")
            case let group as OptionGroup<DeepOptions>:
                parts.append(String(describing: group.wrappedValue.traffic(for: cluster)))
            default: break
            }
        }
        parts += [update.acceptsRollback, update.allowsDowngrade, update.acceptsNewDigests].map { "\($0)" }
        parts.append(update.expectedDigests ?? "")
        return parts.joined(separator: " ")
    }
}
