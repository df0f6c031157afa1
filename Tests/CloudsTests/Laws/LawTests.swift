// SPDX-License-Identifier: Apache-2.0
import TestSupport
import Testing

// Suites run side by side, so each server has its own. `Sample` says how to widen and narrow a run.

struct MemoryFailureLawTests {
    @Test func specs() async {
        await FailureLaw.check(Scene.life(on: .local) + Scene.specs, Sample(commands: 3, trials: 4, inSoak: .max))
    }
    @Test func keys() async { await FailureLaw.check(Scene.keys, Sample(commands: 2, trials: 4, inSoak: .max)) }

    @Test(.tier(.integration)) func etcdAndMetal() async {
        await FailureLaw.check(Scene.etcd + Scene.metal, Sample(commands: 3, trials: 4, inSoak: .max))
    }
}

@Suite(.tier(.integration)) struct FleetFailureLawTests {
    @Test func machines() async { await FailureLaw.check(Scene.fleet, Sample(commands: 3, trials: 3, inSoak: 80)) }
}

@Suite(.tier(.integration)) struct AWSFailureLawTests {
    @Test func life() async {
        await FailureLaw.check(
            Scene.life(on: .aws),
            Sample(commands: 1, trials: 4, inSoak: 100)
        )
    }
}

@Suite(.tier(.integration)) struct GCEFailureLawTests {
    @Test func life() async {
        await FailureLaw.check(
            Scene.life(on: .gce) + [.onFreshRunner(on: .gce)],
            Sample(commands: 2, trials: 2, inSoak: 100)
        )
    }
}

@Suite(.tier(.integration)) struct DigitalOceanFailureLawTests {
    @Test func life() async {
        await FailureLaw.check(
            Scene.life(on: .digitalOcean) + [Scene.sshKey],
            Sample(commands: 1, trials: 3, inSoak: 100)
        )
    }
}

@Suite(.tier(.integration)) struct OpenStackFailureLawTests {
    @Test func life() async {
        await FailureLaw.check(Scene.life(on: .openStack), Sample(commands: 1, trials: 3, inSoak: 100))
    }
}

@Suite(.tier(.integration)) struct VSphereFailureLawTests {
    @Test func life() async {
        await FailureLaw.check(Scene.life(on: .vSphere), Sample(commands: 1, trials: 1, inSoak: 60))
    }
}

struct MemoryPairLawTests {
    @Test func pairs() async { await PairLaw.check(Pair.inMemory, Sample(commands: 2, trials: 3, inSoak: 60)) }
}

/// On DigitalOcean, two droplets may have one name.
@Suite(.tier(.integration)) struct DigitalOceanPairLawTests {
    @Test func pairs() async {
        await PairLaw.check(Pair.updates(on: .digitalOcean), Sample(commands: 1, trials: 3, inSoak: 30))
    }
}

@Suite(.tier(.aws)) struct AWSPairLawTests {
    @Test func pairs() async { await PairLaw.check(Pair.updates(on: .aws), Sample(commands: 2, trials: 3, inSoak: 10)) }
}
