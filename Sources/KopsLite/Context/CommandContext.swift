// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import ClusterState
import Core
import Keys
import Site
import Update

/// What a command runs in: the world for its operations, and its own input and output.
struct CommandContext: Sendable {
    var world: any World = LiveWorld(providers: .supported)
    var console = Console.standard
    /// The contents of a file, or of standard input for `-`.
    var readFile: @Sendable (String) throws -> [UInt8] = InputFile.read
    /// The operator's answer to a question; `nil` if standard input has ended.
    var readAnswer: @Sendable () -> String? = { readLine() }
    /// Runs one of the operator's programs with additional environment variables, and returns its exit status.
    var runProgram: @Sendable ([String], [String: String]) async throws -> Int32 = Program.run
    /// The command line as it was typed, without the program's name.
    var arguments: [String] = []
    /// The name or path by which the program was called.
    var program = "kopslite"
    var dialect = Dialect.kopslite
    /// Whether kubectl's current context names the cluster if nothing else does.
    var usesKubectlContext = false
    /// The command's `--full`; `nil` if it has no such option.
    var showsFullPlans: Bool?

    var ownCluster: OwnCluster? { OwnCluster(reading: readFile) }
    var plans: PlanPrinter { PlanPrinter(console: console, isFull: showsFullPlans) }

    var channels: ChannelReader {
        ChannelReader(in: world, readFile: readFile) { text, file in
            try Channel(YamlDocument.all(in: text, file: file).first?.value ?? .null, name: file)
        }
    }

    /// Creates the keyring if a declaration is that of a new cluster, and says where it is.
    func beginKeyring(
        for declaration: Declaration,
        in repository: ClusterRepository,
        isShared choice: Bool? = nil
    ) async throws {
        try await ClusterLease(of: declaration.clusterName, in: repository, world, note: console.note).awaitDeletion()
        try await KeyringCreation.begin(
            for: declaration,
            in: repository,
            isShared: choice,
            now: world.now,
            line: console.line,
            note: console.note
        )
    }

    /// A request with what its spec leaves to be found; for kops, DNS of the type `Public` is never a mere default.
    func withFoundSettings(_ request: UpdateRequest, asksForDNS: Bool = false) async throws -> UpdateRequest {
        let found = try await AccountReview(of: request, in: world).explaining {
            try await FoundSettings(for: request, in: world).declared(requiringDNS: asksForDNS || dialect == .kops)
        }
        for line in found.warnings { console.note("warning: \(line)") }
        return found.request
    }

    /// Plans with a review of the account, which is printed, or else is part of the error.
    func reviewed<Planned>(
        _ request: UpdateRequest,
        changes: (Planned) -> UpdatePlan,
        planning: () async throws -> Planned
    ) async throws -> Planned {
        let review = AccountReview(of: request, in: world)
        let planned = try await review.explaining(planning)
        for line in try await review.warnings(before: changes(planned)) { console.note(line) }
        return planned
    }

    /// Moves a keyring to the secret manager that has refused it at first; a further refusal stops nothing.
    func shareKeyringIfDue(of name: String, in repository: ClusterRepository, isConfirmed: Bool) async {
        guard repository.keyringPlace(of: name).awaitsSharing else { return }
        guard isConfirmed else { return console.note("With --yes, the keyring moves to the secret manager if it may.") }
        do {
            for line in try await KeyringMove(of: name, in: repository).share() { console.note(line) }
        } catch {
            let reason = CommandFailure.reason(of: error)
            console.note("warning: the keyring is still only in a file, because it cannot be shared: \(reason)")
        }
    }

    /// A call of kopslite, to paste into a shell.
    static func commandLine(_ arguments: [String]) -> String {
        let words: [String] = arguments.map { word in
            let isPlain = word.allSatisfy { $0.isLetter || $0.isNumber || "-_./:=".contains($0) }
            return isPlain && !word.isEmpty ? word : word.shellQuoted
        }
        return (["kopslite"] + words).joined(separator: " ")
    }

    /// Runs what plans a change; if it is confirmed, with the cluster's lease, and anew whenever another job comes between.
    func planning<Value>(
        for name: String,
        in repository: ClusterRepository,
        isConfirmed: Bool = true,
        isUrgent: Bool = false,
        _ attempt: (ClusterLease?) async throws -> Value
    ) async throws -> Value {
        guard isConfirmed else { return try await attempt(nil) }
        let lease = try ClusterLease(of: name, in: repository, world, note: console.note)
        return try await lease.replanning(isUrgent: isUrgent) { try await attempt(lease) }
    }

    /// Applies an update under a lease; without one, it only shows the plan.
    @discardableResult
    func update(_ request: UpdateRequest, under lease: ClusterLease?) async throws -> UpdatePlan {
        let request = request.with { $0.isPreview = lease == nil }
        let planner = try UpdatePlanner(request, in: world)
        let plan = try await reviewed(request, changes: \.self, planning: planner.plan)
        await shareKeyringIfDue(of: request.cluster.name, in: request.repository, isConfirmed: lease != nil)
        try await UpdateReport(plan: plan, printer: plans).run(under: lease)
        return plan
    }
}
