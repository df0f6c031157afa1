// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import HTTP
import NodeOS
import NodeTesting
import Testing

@testable import Protokube

/// Device events, and which steps they make due.
@Suite(.timeLimit(.minutes(10))) struct WakeSignalTests {
    let fixture = Fixture()
    let bench = Bench()

    var site: EtcdPlace {
        EtcdPlace(
            etcdCluster: "main",
            nodeState: fixture.nodeState,
            clusterState: fixture.clusterState,
            finder: AnnouncementFile(node: fixture.node),
            tools: RunTests.Clean(),
            probe: { _ in (20 << 30, 10 << 30) },
            http: CurlClient(),
            now: bench.clock.stopwatch(),
            backgroundQueue: BackgroundQueue(),
            programs: EtcdVersionCache(),
            declared: DeclaredMembers(clusterState: fixture.clusterState, now: bench.clock.stopwatch())
        )
    }

    /// A clock on which no sleep ever ends by itself.
    struct Standstill: Clock {
        let real = ContinuousClock()
        var now: ContinuousClock.Instant { real.now }
        var minimumResolution: Duration { real.minimumResolution }
        func sleep(until deadline: ContinuousClock.Instant, tolerance: Duration?) async throws {
            let (never, pause) = AsyncStream.makeStream(of: Void.self)
            for await _ in never {}
            withExtendedLifetime(pause) {}
            throw CancellationError()
        }
    }

    @Test func aPauseEndsWhenItRings() async throws {
        let wakeSignal = WakeSignal()
        async let pause: Void = wakeSignal.sleep(for: .seconds(3600), on: Standstill())
        wakeSignal.ring(DeviceEvent(.changed, device: "sda"))
        try await pause
        #expect(wakeSignal.take() == [DeviceEvent(.changed, device: "sda")])
        #expect(wakeSignal.take().isEmpty)
    }

    @Test func anAlarmEndsAPauseOnce() async throws {
        let wakeSignal = WakeSignal()
        async let pause: Void = wakeSignal.sleep(for: .seconds(3600), on: Standstill())
        wakeSignal.alarm()
        try await pause
        #expect(wakeSignal.takeAlarm())
        #expect(!wakeSignal.takeAlarm())
    }

    @Test func whatIsTrueIsLookedAtAnewAfterAnAlarm() async throws {
        let wakeSignal = WakeSignal()
        let step = ScriptedStep("etcd", clock: bench.clock) { look, _ in
            guard look == 1 else { throw CancellationError() }
            wakeSignal.alarm()
        }
        _ = try? await Pipeline(steps: [step], clock: bench.clock, report: bench.reporter(), wakeSignal: wakeSignal)
            .run()
        #expect(step.times == [.zero, .zero], "without any time in between")
    }

    @Test func aPauseEndsWithItsTask() async throws {
        let wakeSignal = WakeSignal()
        let pause = Task { try await wakeSignal.sleep(for: .seconds(3600), on: Standstill()) }
        pause.cancel()
        await #expect(throws: CancellationError.self) { try await pause.value }
    }

    @Test func whatNobodyAsksForDoesNotPileUp() {
        let wakeSignal = WakeSignal()
        for _ in 0..<10_000 { wakeSignal.ring(DeviceEvent(.changed)) }
        let events = wakeSignal.take()
        #expect(events.count <= 256 && events.contains(DeviceEvent(.missed)))
    }

    @Test func aStepThatWaitsIsLookedAtWhenADeviceComes() async throws {
        let wakeSignal = WakeSignal()
        let step = HearingStep(
            ScriptedStep("volume", clock: bench.clock) { look, _ in
                if look == 1 { wakeSignal.ring(DeviceEvent(.changed)) }
                if look < 2 { throw PipelineTests.failure(.waiting) }
            }
        )
        let running = Pipeline(steps: [step], clock: bench.clock, report: bench.reporter(), wakeSignal: wakeSignal)
        #expect(try await running.runOnce() == .converged)
        #expect(step.scripted.times == [.zero, .zero], "without any time in between")
    }

    @Test(arguments: [Failure.Class.permanent, .transient])
    func aStepThatHasFailedIsNotRungAwake(kind: Failure.Class) async throws {
        let wakeSignal = WakeSignal()
        let step = HearingStep(
            ScriptedStep("volume", clock: bench.clock) { look, _ in
                // A failed repair changes the device, which is itself an event.
                wakeSignal.ring(DeviceEvent(.changed))
                if look < 5 { throw PipelineTests.failure(kind) }
                throw CancellationError()
            }
        )
        let running = Pipeline(steps: [step], clock: bench.clock, report: bench.reporter(), wakeSignal: wakeSignal)
        _ = try? await running.run()
        #expect(zip(step.scripted.times, step.scripted.times.dropFirst()).allSatisfy { $1 - $0 >= .milliseconds(500) })
    }

    @Test func volumesHearOfWhatConcernsThem() async throws {
        let (volume, growth) = (VolumeStep(site: site), VolumeGrowthStep(site: site))
        for kind in [DeviceEvent.Kind.changed, .resized, .gone, .missed] {
            #expect(volume.concerns(DeviceEvent(kind), hasConverged: false))
            #expect(volume.concerns(DeviceEvent(kind), hasConverged: true) == (kind == .gone))
            #expect(growth.concerns(DeviceEvent(kind), hasConverged: true) == (kind == .resized || kind == .missed))
        }
        let missing = Failure(.waiting, code: "volume-not-found", "it is not there")
        #expect(volume.poll(after: missing) == .seconds(5), "polling is only the fallback for missing events")
        #expect(volume.poll(after: Failure(.waiting, code: "not-sealed", "not yet")) == nil)
    }
}

/// A scripted step that reacts to every event.
private struct HearingStep: Step {
    let scripted: ScriptedStep
    init(_ scripted: ScriptedStep) { self.scripted = scripted }
    var name: String { scripted.name }
    var activity: String { scripted.activity }
    var patience: Duration { scripted.patience }
    var cadence: Duration { scripted.cadence }
    func concerns(_ event: DeviceEvent, hasConverged: Bool) -> Bool { true }
    func converge(_ observer: any StepObserver) async throws { try await scripted.converge(observer) }
}
