// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI
public import Platform
public import Processes

/// A zone on a name server that takes dynamic updates (RFC 2136) with a TSIG key, through BIND's `dig` and `nsupdate`.
public struct NameServerZone: DNSZone {
    /// Without the last dot.
    public let name: String
    /// The server, as `HOST` or `HOST:PORT`.
    public let id: String
    private let key: [UInt8]
    private let runner: any CommandRunner

    /// `key` is a file as `tsig-keygen` writes it.
    public init(_ name: String, on server: String, key: [UInt8], runner: any CommandRunner) {
        (self.name, id, self.key, self.runner) = (name, server, key, runner)
    }

    private var host: String { String(id.prefix { $0 != ":" }) }
    private var port: String { id.split(separator: ":").dropFirst().first.map(String.init) ?? "53" }

    /// Asks with the key, so that the server answers from the view that it would update.
    public func records(named names: [String]) async throws -> [RecordSet] {
        let asked = Set(names + names.map { "a-\($0)" } + names.map(Self.sibling))
        let questions = ["\(name).", "SOA"] + asked.sorted().flatMap { ["\($0).", "A", "\($0).", "TXT"] }
        let options = [
            "-r", "-p", port, "@\(host)", "+tcp", "+keepopen", "+norecurse", "+tries=1", "+time=3", "+noall",
            // The authority section has the NS records of a referral.
            "+comments", "+answer", "+authority",
        ]
        let lines = try await run("dig", options + questions).split(separator: "\n")
        // An answer that is missing or refused must not pass for an absent record.
        let statuses = lines.compactMap {
            $0.firstRange(of: "status: ").map { [line = $0] in line[$0.upperBound...].prefix { $0 != "," } }
        }
        if lines.contains(where: { $0.contains("verify signature") }) || statuses.contains("NOTAUTH") { throw wrongKey }
        let rows = lines.filter { !$0.hasPrefix(";") }.map {
            $0.split(maxSplits: 4, whereSeparator: \.isWhitespace).map(String.init)
        }.filter { $0.count == 5 }
        if statuses.first == "SERVFAIL" || statuses.count != questions.count / 2 {
            throw unavailable("it has not answered every question")
        }
        guard rows.contains(where: { $0[0].lowercased() == "\(name)." && $0[3] == "SOA" }) else {
            throw Failure(
                .permanent,
                code: "dns-zone-missing",
                "the name server \(id) does not have the zone \(name)",
                hint: "create the zone, or correct its name"
            )
        }
        if let status = statuses.first(where: { !["NOERROR", "NXDOMAIN"].contains($0) }) {
            throw unavailable("it has answered \(status)")
        }
        let sets = Dictionary(grouping: rows) { [$0[0].lowercased(), $0[3]] }.values.map { rows in
            RecordSet(
                name: rows[0][0],
                type: rows[0][3],
                ttl: Int(rows[0][1]) ?? 0,
                values: rows.map { String($0[4].drop(while: \.isWhitespace)) }
            )
        }
        // A wildcard gives a name that does not exist the same answer as any other; an address with an owner does exist.
        let real = sets.filter { set in
            !sets.contains { ($0.name, $0.type, $0.values) == (Self.sibling(of: set.name), set.type, set.values) }
        }
        return sets.filter { set in
            names.contains(set.name)
                && real.contains { $0 == set || set.type == "A" && ($0.name, $0.type) == ("a-\(set.name)", "TXT") }
        }
    }

    /// A name beside another that nobody uses.
    private static func sibling(of name: String) -> String { "kopslite-unused" + name.drop { $0 != "." } }

    /// The prerequisites of the update are what makes it conditional.
    public func replace(_ old: [RecordSet], with new: [RecordSet]) async throws {
        var lines = ["server \(host) \(port)", "zone \(name)."]
        for set in old { lines += set.values.map { "prereq yxrrset \(set.name). \(set.type) \($0)" } }
        for set in new where !old.contains(where: { ($0.name, $0.type) == (set.name, set.type) }) {
            lines.append("prereq nxrrset \(set.name). \(set.type)")
        }
        lines += old.map { "update delete \($0.name). \($0.type)" }
        for set in new { lines += set.values.map { "update add \(set.name). \(set.ttl) \(set.type) \($0)" } }
        _ = try await run("nsupdate", ["-v", "-t", "5"], input: (lines + ["send"]).joined(separator: "\n"))
    }

    /// The key goes through a pipe, so that it is neither in a file nor in the list of processes.
    private func run(_ program: String, _ arguments: [String], input: String = "") async throws -> String {
        let script = #"printf '%s\n' "$INPUT" | "$0" -k <(printf '%s\n' "$KEY") "$@""#
        let environment = ["KEY": String(decoding: key, as: UTF8.self), "INPUT": input]
        var command = Command(
            "bash",
            ["-c", script, program] + arguments,
            environment: environment,
            timeout: .seconds(10)
        )
        command.isConfidential = true
        let result = try await runner.result(of: command)
        // Errors about the key's file may quote it.
        let errors = String(decoding: result.errors, as: UTF8.self)
        if result.code == 127 {
            throw Failure(
                .permanent,
                code: "dns-tools-missing",
                "\(program) is not installed",
                hint: "install the package bind9-dnsutils"
            )
        }
        if errors.contains("/dev/fd/") {
            throw Failure(
                .permanent,
                code: "dns-key-damaged",
                "the TSIG key is not a key file of BIND",
                hint: "use what tsig-keygen writes"
            )
        }
        if ["BADSIG", "BADKEY", "BADTIME"].contains(where: errors.contains) { throw wrongKey }
        if errors.contains("REFUSED") {
            throw Failure(
                .permanent,
                code: "dns-update-refused",
                "the name server \(id) refuses updates of \(name)",
                hint: "grant the key the types A and TXT in the zone's update-policy"
            )
        }
        guard result.code == 0 else { throw unavailable(errors.isEmpty ? "it does not answer" : result.lastErrors) }
        return result.text
    }

    private var wrongKey: Failure {
        Failure(
            .permanent,
            code: "dns-key-refused",
            "the name server \(id) does not accept the TSIG key",
            hint: "use the file that tsig-keygen has written for that server, and check the clocks"
        )
    }

    private func unavailable(_ reason: String) -> Failure {
        Failure(
            .transient,
            code: "dns-unavailable",
            "the name server \(id) cannot be used: \(reason)",
            hint: "check that it runs, and takes TCP from here"
        )
    }
}
