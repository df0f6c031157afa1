// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import Synchronization
import Testing
import Turns

@testable import TurnTesting

struct WaveTests {
    private let api = FakeTurnAPI(controlPlanes: ["c"], workers: ["w1", "w2", "w3"])
    private let start = Date(timeIntervalSince1970: 1_000_000)

    private let offset = Offset()
    private let keeper: WaveKeeper

    /// The time on the clock of the one keeper, and whether it reaches kubelets.
    private final class Offset: Sendable {
        let state = Mutex<(seconds: TimeInterval, isReaching: Bool)>((0, true))
    }

    init() {
        let turn = ControlPlaneTurn(api: api) { [start, offset] in start + offset.state.withLock(\.seconds) }
        keeper = WaveKeeper(turn: turn) { [offset] in offset.state.withLock(\.isReaching) ? Set($0) : [] }
    }

    private func turn(after seconds: TimeInterval = 0) -> ControlPlaneTurn {
        ControlPlaneTurn(api: api) { [start] in start + seconds }
    }

    private func request(_ change: String = "x", of generation: Int = 2) -> Trial {
        Trial(.waiting, of: change, generation: generation, since: start)
    }

    private func admission(_ name: String, after seconds: TimeInterval = 0) -> TrialAdmission {
        TrialAdmission(of: name, at: name, role: name == "c" ? .controlPlane : .node, turn: turn(after: seconds))
    }

    @discardableResult
    private func pass(after seconds: TimeInterval = 0, reaching: Bool = true) async throws -> TurnState {
        offset.state.withLock { $0 = (seconds, reaching) }
        return try await keeper.pass { api.allNodes }
    }

    private func ask(_ name: String, _ request: Trial, after seconds: TimeInterval = 0) async throws -> Obstacle? {
        _ = try await admission(name, after: seconds).ask(for: request)
        try await pass(after: seconds)
        return try await admission(name, after: seconds).ask(for: request)
    }

    @Test func nothingIsWrittenAtRestAndNoWorkerListsNodes() async throws {
        try await pass()
        #expect(api.holder == nil)
        #expect(try await ask("w1", request()) == nil)
        #expect(try await ask("w2", request()) == .reported("w1 tries the change first"))
        #expect(api.lists == 0)
    }

    @Test func aFailureHoldsUpItsGenerationAndItsSettingsButNoCorrection() async throws {
        #expect(try await ask("w1", request()) == nil)
        try await admission("w1").finish(request().entering(.failed, at: start))
        #expect(try await ask("c", request("y")) == .failed(on: "w1"))
        #expect(try await ask("w2", request(of: 3)) == .reported("the change has failed on w1"))
        #expect(try await ask("w2", request("y", of: 3)) == nil)
    }

    @Test(arguments: [(1, true, true), (2, true, false), (1, false, false)])
    func keptSettingsThatHaveFailedHoldUpWhoeverLacksTheirGeneration(
        present: Int,
        isReady: Bool,
        waits: Bool
    ) async throws {
        var failure = request().entering(.failed, at: start)
        failure.settingsGeneration = 2
        try await admission("w1").finish(failure)
        api.set("w1", isReady: isReady, at: start)
        var later = request("y", of: 3)
        later.settingsGeneration = present
        #expect(try await ask("c", later) == (waits ? .failed(on: "w1") : nil))
    }

    @Test func aHoldEndsWithItsGeneration() async throws {
        try await api.annotate("w1", with: [TrialNode.holdAnnotation: "x", TrialNode.holdEndAnnotation: "2"])
        #expect(try await ask("w1", request()) == .rollingUpdate)
        #expect(try await ask("w1", request(of: 4)) == nil)
    }

    @Test func aWorkerThatNeverBeginsLosesItsPlace() async throws {
        _ = try await admission("w1").ask(for: request())
        try await pass()
        #expect(try await ask("w2", request(), after: 179) != nil)
        try await pass(after: 180)
        #expect(try await ask("w2", request(), after: 183) == nil)
        #expect(try await ask("w1", request(), after: 186) != nil)
    }

    @Test func twoTrialsThatNeverEndStopTheChange() async throws {
        #expect(try await ask("w1", request()) == nil)
        #expect(try await ask("w2", request(), after: 900) == nil)
        #expect(try await ask("w3", request(), after: 1800) == .reported("w1, w2 have not got through the change"))
    }

    @Test func aLaterFailureHoldsUpOnlyItsGroup() async throws {
        for (name, phase) in [("w1", Trial.Phase.passed), ("w2", .failed)] {
            #expect(try await ask(name, request()) == nil)
            try await admission(name).finish(request().entering(phase, at: start))
        }
        #expect(try await ask("w3", request()) == .reported("the change has failed on w2"))
        #expect(try await ask("c", request("y")) == nil)
    }

    @Test func aDrainOfOursCountsAgainstTheLimit() async throws {
        let taint: JSONValue = [
            "key": "node.kubernetes.io/unschedulable", "timeAdded": .string(start.formatted(.iso8601)),
        ]
        try await api.annotate("w3", with: [NodeAnnotation.updateCordon: "true"])
        try api.patch("/api/v1/nodes/w3", with: ["spec": ["taints": [taint]]])
        #expect(try await ask("w1", request()) == .reported("its group may have 1 out of service, and has w3"))
        #expect(try await ask("w1", request(), after: 900) == nil)
    }

    @Test func aRollingUpdateHoldsOnlyTheSettingsThatItNames() async throws {
        _ = try await admission("w1").ask(for: request())
        try await api.annotate("w1", with: [TrialNode.holdAnnotation: "x"])
        #expect(try await admission("w1").ask(for: request()) == .rollingUpdate)
        #expect(try await pass().grants.isEmpty)
        #expect(try await ask("w1", request("y", of: 3)) == nil)
    }

    @Test(arguments: [true, false]) func aGrantSaysWhetherKubeletIsStillReached(isReached: Bool) async throws {
        #expect(try await ask("w1", request()) == nil)
        #expect(try await pass().grants["w1"]?.isReached == nil)
        try await admission("w1").noteApplied(request())
        let grant = try await pass(reaching: isReached).grants["w1"]
        #expect(grant?.wasReached == true && grant?.isReached == isReached)
    }

    @Test(arguments: ["", "{", #"{"phase": "waiting"}"#, "trying x failed y z"])
    func whateverOneNodeSaysStopsNoOther(text: String) async throws {
        try await api.annotate(
            "w3",
            with: [Trial.annotation: .string(text), "kopslite.io/kubelet-settings": .string(text)]
        )
        #expect(try await ask("w1", request()) == nil)
    }

    private func say(_ trial: Trial, on name: String) async throws {
        try await api.annotate(name, with: [Trial.annotation: trial.encoded])
    }

    @Test(arguments: [Trial.Phase.failed, .trying]) func noTrialSpeaksForGenerationsOrTimesToCome(
        phase: Trial.Phase
    )
        async throws
    {
        try await say(request("other", of: 1 << 48).entering(phase, at: start + 86400), on: "w3")
        #expect(try await ask("w1", request()) == nil)
    }

    @Test func aWorkerCannotFillTheLease() async throws {
        for length in [65, 140_000] {
            try await say(request(String(repeating: "/", count: length)), on: "w1")
            #expect(try await pass().grants.isEmpty)
        }
    }

    @Test(arguments: [(60, true), (86400, false)]) func deathsLongAfterAPassStopNothing(
        delay: Double,
        stops: Bool
    )
        async throws
    {
        for name in ["w2", "w3"] {
            try await say(request().entering(.passed, at: start), on: name)
            api.set(name, isReady: false, at: start + delay)
        }
        var revert = request(of: 4)
        #expect(try await (ask("w1", revert, after: delay + 600) != nil) == stops)
        revert = request(of: 5)
        revert.isReturn = true
        #expect(try await ask("w1", revert, after: delay + 600) == nil)
    }

    @Test func aPassInACopiedGroupVouchesOnlyForThatOne() async throws {
        var requests = [request(), request("y"), request("y")]
        for (index, group) in ["nodes", "copy", "copy"].enumerated() {
            requests[index].group = group
            requests[index].maxUnavailable = "3"
        }
        try await say(requests[0].entering(.passed, at: start), on: "w1")
        #expect(try await ask("w2", requests[1]) == nil)
        #expect(try await ask("w3", requests[2]) == .reported("w2 tries the change first"))
    }

    @Test(arguments: [-600.0, 600]) func aTurnLastsAsLongWhateverTheClockOfItsHolderSays(
        error: TimeInterval
    ) async throws {
        #expect(try await turn(after: error).take(for: .deletion, on: "c", at: "c") == nil)
        #expect(try await turn().take(for: .etcd, on: "w1", at: "w1") != nil)
        for seconds in [0.0, 119, 120] { #expect(try await pass(after: seconds).turns.isEmpty == (seconds == 120)) }
    }

    @Test(arguments: Turn.Purpose.allCases) func besideAParkedMemberOnlyWhatLeavesEtcdRunningGoesOn(
        purpose: Turn.Purpose
    )
        async throws
    {
        let services: [ControlPlaneSurvey.Service] = [.etcd("main"), .apiServer]
        var machines = ["c", "d", "e"].map {
            ControlPlaneSurvey.Machine(member: $0, address: $0, serving: Set(services))
        }
        machines[2].serving = []
        machines[2].isParked = true
        var turn = turn()
        turn.survey = { [machines] in ControlPlaneSurvey(services: services, machines: machines) }
        let goesOn = [.settings, .apiServer, .controllers].contains(purpose)
        #expect(try await turn.take(for: purpose, on: "c", at: "c") == (goesOn ? nil : .indispensable(.etcd("main"))))
    }

    @Test(arguments: [(3, nil, 1), (25, nil, 2), (500, nil, 50), (10, "0", 1), (10, "35%", 3), (3, "7", 3)])
    func theSizeOfAWave(size: Int, limit: String?, wave: Int) {
        #expect(MachineCount.wave(of: size, limit: limit.flatMap(MachineCount.init)) == wave)
    }
}
