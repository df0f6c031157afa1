// SPDX-License-Identifier: Apache-2.0
import Core
public import FoundationEssentials

/// How a machine differs from its declared state; only that machine writes it.
///
/// - Shape: JSON at `status/<instance>/drift.json`, replaced as a whole by every check; at most ``countLimit``
///   differences and ``sizeLimit`` bytes.
public struct DriftReport: Codable, Sendable, Equatable {
    /// The machine's name.
    public var instance: String
    /// The instance group's name.
    public var instanceGroup: String
    /// The machine's role.
    public var role: InstanceRole
    /// The generation the machine was compared with.
    public var generation: Int
    /// When the machine was checked, to the second.
    public var checked: Date
    /// The number of compared tasks.
    public var total: Int
    /// The SHA-256 of all differences, 64 hex digits; equal drift gives an equal digest.
    public var digest: String
    /// The number of differing tasks, listed or not.
    public var differenceCount: Int
    /// Whether some differences are not listed.
    public var truncated: Bool
    /// The differing tasks, sorted by name.
    public var differences: [Difference]
    /// The number of tasks that could not be compared.
    public var failures: Int

    /// A task that differs from its declared state.
    public struct Difference: Codable, Sendable, Equatable {
        /// The task's name, such as `file:/etc/crictl.yaml`.
        public var id: String
        /// What a run would do.
        public var action: Action
        /// The lines of the plan, without secrets.
        public var changes: [String]
        /// Why the task could not be compared; only set for ``Action/fail``.
        public var failure: AgentFailure?

        /// Creates a difference from its parts.
        public init(id: String, action: Action, changes: [String], failure: AgentFailure? = nil) {
            self.id = id
            self.action = action
            self.changes = changes
            self.failure = failure
        }
    }

    /// What a run would do to the object of a task.
    public enum Action: String, Codable, Sendable {
        case create
        case change
        case remove
        /// Nothing: it needs a decision by a person.
        case fail
    }

    /// Creates a report from all differences, in any order.
    public init(
        instance: String,
        instanceGroup: String,
        role: InstanceRole,
        generation: Int,
        checked: Date,
        total: Int,
        digest: String,
        differences: [Difference]
    ) {
        self.instance = instance
        self.instanceGroup = instanceGroup
        self.role = role
        self.generation = generation
        self.checked = Date(timeIntervalSince1970: checked.timeIntervalSince1970.rounded(.down))
        self.total = total
        self.digest = digest
        self.differenceCount = differences.count
        self.truncated = false
        self.differences = differences.sorted { $0.id < $1.id }
        self.failures = differences.count { $0.action == .fail }
    }

    /// Whether the machine is as declared.
    public var isAsDeclared: Bool { differenceCount == 0 }
}

extension DriftReport {
    /// The maximum number of listed differences.
    public static let countLimit = 200
    /// The maximum size of a report in bytes.
    public static let sizeLimit = 64 << 10

    /// Decodes a report from the store.
    ///
    /// - Throws: `DecodingError` if the bytes are not a valid report.
    public init(parsing bytes: [UInt8]) throws {
        let decoder = JSONDecoder()
        decoder.dateDecodingStrategy = .iso8601
        self = try decoder.decodeBounded(DriftReport.self, from: bytes)
    }

    /// The report as it is stored, truncated to its limits, with the time in UTC (RFC 3339).
    ///
    /// - Throws: `EncodingError`, which is not expected for any report.
    public func encoded() throws -> [UInt8] {
        let encoder = JSONEncoder.sorted()
        encoder.dateEncodingStrategy = .iso8601
        var short = self
        short.differences = []
        // Includes the longer of the two values of `truncated`.
        var size = try encoder.encode(short).count + 1
        for difference in differences.prefix(Self.countLimit) {
            size += try encoder.encode(difference).count + 1
            guard size <= Self.sizeLimit else { break }
            short.differences.append(difference)
        }
        short.truncated = short.differences.count < differenceCount
        return try [UInt8](encoder.encode(short))
    }
}
