// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterState
import Core
import EtcdRecords
import Foundation
import StateStore

struct GetAuditLog: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "audit-log",
        abstract: "Print a span of the API servers' audit log from the state store, one event in JSON on each line.",
        discussion: """
            A TIME is a duration before now, such as 36h, or a time in UTC, such as 2027-01-31 or 2027-01-31T09:30:00Z. Control \
            planes copy their logs every hour, so the newest events may still be missing.
            """
    )

    @OptionGroup var target: ClusterArguments
    @Option(help: ArgumentHelp("The start of the span.", valueName: "time"))
    var since = "24h"
    @Option(help: ArgumentHelp("Its end.", valueName: "time"))
    var until = "0s"

    func run(in context: CommandContext) async throws {
        let (start, end) = (
            try Self.time(since, "--since", context.world.now), try Self.time(until, "--until", context.world.now)
        )
        guard start <= end else { throw ValidationError("--since is later than --until") }
        let (repository, name) = (try target.repository(in: context), try target.name(in: context))
        let keys = try await repository.currentKeyring(of: name, isPreview: true).key(of: .controlPlane).lineage
        let archive = AuditArchive(of: name, in: repository.store)
        let all = try await archive.segments()
        // Events are written almost in their order.
        let segments = all.filter {
            Double($0.until + 60) >= start.timeIntervalSince1970 && Double($0.from - 60) <= end.timeIntervalSince1970
        }
        if segments.isEmpty {
            let span = all.last.map {
                "; its last event is from \(Date(timeIntervalSince1970: Double($0.until)).formatted(.iso8601))"
            }
            context.console.note("the state store has no audit log of \(name) from that time\(span ?? "")")
        }
        var damaged: [String] = []
        for segment in segments {
            do {
                let bytes = try await archive.lines(of: segment, with: keys) ?? []
                let isInside =
                    Double(segment.from - 60) >= start.timeIntervalSince1970
                    && Double(segment.until + 60) <= end.timeIntervalSince1970
                let lines =
                    isInside
                    ? []
                    : bytes.split(separator: 10).filter {
                        AuditSegment.time(of: $0).map((start...end).contains) != false
                    }
                context.console.relay(isInside ? bytes : lines.flatMap { $0 + [10] })
            } catch let error as StoreError where error.isDamage {
                damaged.append("\(error)")
            }
        }
        guard damaged.isEmpty else {
            throw CommandFailure(reasons: damaged, details: ["all other events of the span have been printed"])
        }
    }

    private static func time(_ text: String, _ option: String, _ now: Date) throws -> Date {
        if let ago = DurationArgument(argument: text) { return now - Double(ago.duration.components.seconds) }
        do { return try Date(text.contains("T") ? text : text + "T00:00:00Z", strategy: .iso8601) } catch {
            throw ValidationError(
                "\(option) is neither a duration such as 36h, nor a time such as 2027-01-31T09:30:00Z"
            )
        }
    }
}
