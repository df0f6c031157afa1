// SPDX-License-Identifier: Apache-2.0
import NodeTesting

/// Events that happen while the manager works.
enum Event: CaseIterable {
    case write
    case replicate
    case crashEtcd
    case crashProgram
    case crashMachine
    case boot
    case pause
    case resume
    case partition
    case heal
    case deafen
    case hear
    case storeAway
    case storeBack
    case loseDisk
    case loseData
    case loseRecord
    case loseLease
    case rewindStore
    case swapVolumes
    case misleadMachine
    case clockJump
    case declare
    case upgrade
    case backUp
    case command
    case powerCut
    case writeOff
    case damageData

    /// The relative frequency of the event.
    var weight: Int {
        switch self {
        case .write: 60
        case .replicate: 40
        case .boot, .resume, .heal, .hear, .storeBack: 12
        case .crashEtcd, .crashProgram, .crashMachine, .pause, .partition, .storeAway: 6
        case .loseDisk, .swapVolumes, .misleadMachine, .deafen, .declare, .upgrade, .clockJump: 3
        case .loseData, .loseRecord, .loseLease, .rewindStore, .powerCut, .damageData: 1
        case .command, .writeOff: 6
        case .backUp: 4
        }
    }

    /// The weights for one schedule: some events become frequent and others impossible, because even odds would hide
    /// faults that take many of a kind.
    static func weights(_ random: inout Seeded) -> [Int] {
        allCases.map { event in
            switch event {
            case .write, .replicate, .boot, .resume, .heal, .hear, .storeBack: event.weight
            default: event.weight * [0, 1, 1, 4][Int.random(in: 0..<4, using: &random)]
            }
        }
    }
}
