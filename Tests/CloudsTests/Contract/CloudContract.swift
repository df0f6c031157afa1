// SPDX-License-Identifier: Apache-2.0
import NodeTesting
import Testing

/// A cloud with one declared cluster, and somebody who sees and changes what is there without our client.
protocol CloudJudge: Sendable {
    /// The lines of the plan; none if the cluster is as declared.
    func plan() async throws -> [String]
    func update(with fault: CallFault?) async throws
    func delete(with fault: CallFault?) async throws
    /// Declares the cluster again after its deletion.
    func declare() async throws

    /// A line for each object in the cloud.
    func objects() async throws -> [String]
    /// Creates objects of other people, and returns a way to see them.
    func addOthers() async throws -> @Sendable () async throws -> [String]
    /// The ways in which attributes of the existing cluster can be changed behind our back.
    func drifts() async throws -> [Drift]
    /// How many calls that write the last command has made; 0 in a cloud that takes no calls.
    var writes: Int { get }
}

/// A change behind our back.
struct Drift: Sendable {
    let name: String
    let apply: @Sendable () async throws -> Void
    /// Takes it back, for a change that an update refuses to undo; `nil` if it must undo it.
    var undo: (@Sendable () async throws -> Void)?
}

/// What goes wrong with the calls of one command.
enum CallFault: Sendable {
    /// Each call fails once, without an effect.
    case failingOnce
    /// The answer to each call is lost once, after its effect.
    case lostOnce
    /// The process ends after so many calls that write.
    case killed(after: Int)
    /// One call that reads is never answered.
    case unanswered(String)
    /// Every call that writes is refused with a status, and with ``CloudWire/reason``.
    case refused(status: Int)
    /// Every call goes to a server that rejects its credentials, and repeats them.
    case rejected(by: String)
}

/// The laws that hold in every cloud. Each starts with a cloud in which the cluster has nothing.
struct CloudContract<Judge: CloudJudge> {
    let judge: Judge

    /// A plan changes nothing, an update leaves none, others' objects stay as they are, and a deletion leaves nothing.
    func checkLife() async throws {
        let others = try await judge.addOthers()
        let (before, theirs) = (try await judge.objects(), try await others())
        #expect(try await !judge.plan().isEmpty)
        #expect(try await judge.objects() == before, "the plan has changed something")
        // This host takes no calls, and no controller makes anything on it.
        let remote = (judge as? any CommandJudge).map(RemoteCloudLaws.init)
        remote?.judge.world.wire.secrets.begin()
        try await remote?.checkRejections()
        try await remote?.checkRefusals()
        try await converge()
        #expect(try await judge.objects().count > before.count)
        #expect(try await others() == theirs && !theirs.isEmpty)
        try await checkDrifts()
        try await remote?.checkUnansweredListings()
        let volume = try await remote?.deleteAfterUse()
        remote?.judge.world.wire.secrets.end()
        if remote == nil { try await judge.delete(with: nil) }
        #expect(try await judge.objects().filter { line in volume.map(line.contains) != true } == before)
        #expect(try await others() == theirs)
    }

    /// No failed or lost call, and no end of the process, doubles an object or leaves one behind.
    func checkFaults() async throws {
        let empty = try await judge.objects()
        try await judge.update(with: nil)
        let (creations, count) = (judge.writes, try await judge.objects().count)
        try await judge.delete(with: nil)
        let deletions = judge.writes
        var faults: [(CallFault, CallFault)] = [(.failingOnce, .failingOnce), (.lostOnce, .lostOnce)]
        for seed in Seeded.seeds(creations, sample: 2) {
            let place = Seeded.isThorough ? Int(seed) : Int(seed) * creations / 3
            faults.append((.killed(after: place), .killed(after: place % deletions + 1)))
        }
        for (creating, deleting) in faults {
            try await judge.declare()
            try await run(creating, judge.update)
            #expect(try await judge.plan() == [], "\(creating)")
            #expect(try await judge.objects().count == count, "\(creating)")
            try await run(deleting, judge.delete)
            #expect(try await judge.objects() == empty, "\(deleting)")
        }
    }

    private func checkDrifts() async throws {
        let drifts = try await judge.drifts()
        #expect(!drifts.isEmpty)
        for drift in drifts {
            try await drift.apply()
            let plan = try? await judge.plan()
            #expect(plan != [], "\(drift.name) is not noticed")
            if plan == nil, let undo = drift.undo { try await undo() } else { try await converge(after: drift.name) }
        }
    }

    private func converge(after cause: String = "creation") async throws {
        try await judge.update(with: nil)
        #expect(try await judge.plan() == [], "after \(cause)")
    }

    /// Only a killed command needs a second run.
    private func run(_ fault: CallFault, _ command: (CallFault?) async throws -> Void) async throws {
        guard case .killed = fault else { return try await command(fault) }
        do { try await command(fault) } catch { try await command(nil) }
    }
}
