// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import KubeAPI
import NodeAPI
import Testing
import Turns

@testable import TurnTesting

struct TurnCallTests {
    private static let machines = ["c1", "c2", "c3", "w1", "w2", "w3"]

    private let api = FakeTurnAPI(controlPlanes: ["c1", "c2", "c3"], workers: ["w1", "w2", "w3"])
    private let now = Date(timeIntervalSince1970: 1_000_000)

    private var turn: ControlPlaneTurn { ControlPlaneTurn(api: api) { [now] in now } }
    private var request: Trial { Trial(.waiting, of: "x", generation: 2, since: now) }

    private func admission(_ name: String) -> TrialAdmission {
        TrialAdmission(of: name, at: name, role: name.hasPrefix("c") ? .controlPlane : .node, turn: turn)
    }

    /// The machines that are called after a control plane's pass.
    private func called() async throws -> [String] {
        let state = try await WaveKeeper(turn: turn) { Set($0) }.pass { api.allNodes }
        await TurnCall.make(in: state, among: api.allNodes, by: turn)
        return Self.machines.filter { api.stored($0)?.annotation(TurnCall.annotation) != nil }
    }

    @Test(arguments: 0..<6) func callsAloneTakeAChangeThroughTheClusterAndNoneIsInVain(first: Int) async throws {
        var trying: [String] = []
        for name in Self.machines[first...] + Self.machines[..<first] {
            if try await admission(name).ask(for: request) == nil { trying.append(name) }
        }
        var passed: [String] = []
        for _ in 0..<10 {
            for name in try await called() {
                #expect(try await admission(name).ask(for: request) == nil, "\(name) after \(passed)")
                trying.append(name)
            }
            #expect(try await called() == [], "\(trying) are on trial")
            for name in trying { try await admission(name).finish(request.entering(.passed, at: now)) }
            passed += trying
            trying = []
        }
        #expect(passed.sorted() == Self.machines)
    }

    @Test func nobodyIsCalledAfterAFailure() async throws {
        for name in Self.machines { _ = try await admission(name).ask(for: request) }
        try await admission("c1").finish(request.entering(.failed, at: now))
        #expect(try await called() == [])
    }

    @Test func aControlPlaneNeverRingsBackwards() async throws {
        for generation in [7, 8] {
            let bell = Doorbell(generation: generation, machines: 6)
            try await bell.ringUnlessOvertaken(in: api)
            try await Doorbell(generation: 6, machines: 6).ringUnlessOvertaken(in: api)
            let stored = try api.object(at: "/api/v1/namespaces/kube-system/configmaps/kopslite-generation")
            #expect(stored.flatMap { Doorbell($0) } == bell)
        }
    }
}
