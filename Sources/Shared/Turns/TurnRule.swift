// SPDX-License-Identifier: Apache-2.0
/// The rules by which machines wait for each other; the simulation takes each out in turn.
package enum TurnRule: CaseIterable, Sendable {
    case compareAndSwap, oneControlPlane, liveCheck, quorumWithoutMachine, failedManifests, expiry
    case firstInCluster, firstInGroup, groupLimit, failuresCount, failureStops, deadline, twoDeathsStop
}
