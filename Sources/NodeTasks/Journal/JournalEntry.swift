// SPDX-License-Identifier: Apache-2.0
import Convergence
import Core
import FoundationEssentials

/// One line of a run's journal, encoded as JSON.
enum JournalEntry: Codable, Equatable {
    /// A run started; `list` is the name under which it records what it creates.
    case began(at: Date, list: String, pid: Int32, total: Int)
    /// A task is about to change the machine; `creates` is the ownership key of an object that does not exist yet.
    case intended(at: Date, task: String, changes: [String], creates: String?)
    /// An attempt at a task failed and was to be repeated.
    case waited(at: Date, task: String, failure: FailureJSON)
    /// A task that intended changes completed them.
    case done(at: Date, task: String)
    /// A task failed.
    case failed(at: Date, task: String, failure: FailureJSON)
    /// The run ended, with its summary.
    case finished(at: Date, outcome: String, summary: String)

    /// The entry as JSON, with a newline.
    func encoded() throws -> [UInt8] {
        let encoder = JSONEncoder.sorted()
        encoder.dateEncodingStrategy = .iso8601
        return [UInt8](try encoder.encode(self)) + [UInt8(ascii: "\n")]
    }

    /// Parses a journal; a last line cut off by a power failure is skipped.
    static func parse(_ bytes: [UInt8]) -> [JournalEntry] {
        let decoder = JSONDecoder()
        decoder.dateDecodingStrategy = .iso8601
        return bytes.split(separator: UInt8(ascii: "\n")).compactMap { line in
            try? decoder.decode(JournalEntry.self, from: Data(line))
        }
    }
}
