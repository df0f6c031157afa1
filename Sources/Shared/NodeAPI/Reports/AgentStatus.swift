// SPDX-License-Identifier: Apache-2.0
package import Core
public import FoundationEssentials

/// The status of an agent on a machine; only that agent writes it.
///
/// - Shape: JSON at `status/<instance>/<agent>.json`, replaced as a whole on every change.
public struct AgentStatus: Codable, Sendable, Equatable {
    /// `nodeup` or `protokube`.
    public var agent: String
    /// The machine's name.
    public var instance: String
    /// The instance group's name.
    public var instanceGroup: String
    /// The machine's role.
    public var role: InstanceRole?
    /// The generation the agent follows; `nil` until it has read one.
    public var generation: Int?
    /// What the agent is doing, or how its run ended.
    public var phase: AgentPhase
    /// The current activity in a few words, such as a task's identifier.
    public var activity: String
    /// The number of finished tasks, out of `tasksTotal`.
    public var tasksDone: Int
    /// The number of tasks in the run; 0 until it is known.
    public var tasksTotal: Int
    /// The number of tasks that changed the machine.
    public var tasksChanged: Int
    /// The current failure; `nil` if there is none.
    public var failure: AgentFailure?
    /// When the run started.
    public var started: Date
    /// When the agent last wrote this.
    public var updated: Date
    /// The duration of each finished phase or long task, in order of completion.
    public var spans: [Span]

    /// The ``FeatureLevel`` of the agent, which may be one that this release does not know.
    package var featureLevel: Int?
    /// The SHA-256 of the installed nodeup; `nil` from protokube and from older releases.
    package var programDigest: String?
    /// Whether a package has installed nodeup, which then does not replace itself; `nil` means no.
    package var isPackaged: Bool?
    /// The control planes' turn, as protokube has last read it; `nil` if nobody has it.
    package var turn: TurnReport?
    /// Whether the machine works; `nil` if its nodeup does not check that.
    package var health: HealthReport?
    /// Whether a control plane lacks nothing but the snapshot of a takeover; `nil` means no.
    package var isStandingBy: Bool?
    /// The generation that the machine has rolled back; ``generation`` is then the one whose settings it has.
    package var failedGeneration: Int?
    /// The generation whose settings the machine runs; `nil` from protokube and from older releases.
    package var settingsGeneration: Int?
    /// The generation whose settings a program has refused beforehand, so that the machine has not applied it.
    package var refusedGeneration: Int?
    /// The words of the programs that would refuse their settings at the end of the upgrade, by their names.
    package var finishRefusals: [String: String]?
    /// The programs that have run with those settings, and have not refused them.
    package var finishAcceptances: [String]?
    /// Why the last settings check could not ask programs, by their names.
    package var unaskedPrograms: [String: String]?
    /// The release that nodeup installs, which is not its generation's while a worker waits for the control planes.
    package var kubernetesVersion: String?
    /// The last few generations with which the machine has worked, oldest first.
    package var workingGenerations: [Int]?
    /// When the machine has booted, by its own clock; `nil` from protokube and from older releases.
    package var booted: Date?
    /// The ID of that boot, as a Node shows it; `nil` from protokube and from older releases.
    package var bootID: String?
    /// The machine's architecture, as nodeup reports it; `nil` means amd64.
    package var architecture: Architecture?
    /// The revisions of the keysets on this machine that have been changed, by name; `nil` if it has none.
    public var keysetRevisions: [String: Int]?

    /// The backups of the etcd clusters that this machine leads; `nil` if it leads none.
    public var backups: [Backups]?

    /// The newest versions that protokube has seen of the objects it shares, by their paths below the cluster.
    public var stamps: [String: Int]?
    /// The addresses of API servers that gossip has brought to this control plane, by machine; `nil` without gossip.
    public var gossiped: [String: String]?

    /// The generation whose settings the machine runs, as far as the report tells.
    package var runningGeneration: Int? { settingsGeneration ?? generation }

    /// The state of an etcd cluster's backups.
    public struct Backups: Codable, Sendable, Equatable {
        /// `main` or `events`.
        public var etcdCluster: String
        /// The number of backups.
        public var count: Int
        /// When the newest proven backup was taken, ISO 8601 in UTC; `nil` if none is proven.
        public var newestProven: String?
        /// The damaged backups, oldest first, each with name and code.
        public var damaged: [String]

        /// Creates a value from its parts.
        public init(etcdCluster: String, count: Int, newestProven: String?, damaged: [String]) {
            self.etcdCluster = etcdCluster
            self.count = count
            self.newestProven = newestProven
            self.damaged = damaged
        }
    }

    /// A time span for the waterfall chart.
    public struct Span: Codable, Sendable, Equatable {
        /// What took the time, such as `download` or a task's identifier.
        public var name: String
        /// When it started.
        public var start: Date
        /// When it ended.
        public var end: Date

        /// Creates a span from its parts.
        public init(name: String, start: Date, end: Date) {
            self.name = name
            self.start = start
            self.end = end
        }
    }

    /// Creates a status from its parts.
    public init(
        agent: String,
        instance: String,
        instanceGroup: String,
        role: InstanceRole? = nil,
        generation: Int? = nil,
        phase: AgentPhase,
        activity: String = "",
        tasksDone: Int = 0,
        tasksTotal: Int = 0,
        tasksChanged: Int = 0,
        failure: AgentFailure? = nil,
        started: Date,
        updated: Date,
        spans: [Span] = []
    ) {
        self.agent = agent
        self.instance = instance
        self.instanceGroup = instanceGroup
        self.role = role
        self.generation = generation
        self.phase = phase
        self.activity = activity
        self.tasksDone = tasksDone
        self.tasksTotal = tasksTotal
        self.tasksChanged = tasksChanged
        self.failure = failure
        self.started = started
        self.updated = updated
        self.spans = spans
    }
}

/// The phases of an agent; every run ends in `converged` or `failed`.
public enum AgentPhase: String, Codable, Sendable, CaseIterable {
    /// Reading the store.
    case acquiring
    /// Downloading assets.
    case downloading
    /// Running tasks.
    case converging
    /// Waiting for a known condition, with a deadline.
    case waiting
    /// The machine is as declared; protokube stays in this phase and keeps it that way.
    case converged
    /// The run failed; the next one starts automatically.
    case failed
}

/// A failure for people to read: one line, with the remedy if it is known.
public struct AgentFailure: Codable, Sendable, Equatable {
    /// A stable identifier, such as `asset-digest-mismatch`.
    public var code: String
    /// What failed, on what, and why, in one line without secrets.
    public var message: String
    /// The remedy; empty if it is not known.
    public var hint: String
    /// The generation to which the remedy advises a revert; `nil` if it does not.
    package var revertTo: Int?

    /// Creates a failure from its parts.
    public init(code: String, message: String, hint: String = "") {
        self.code = code
        self.message = message
        self.hint = hint
    }

    /// The failure with its causes, on one line.
    package init(_ failure: Failure) {
        self.init(code: failure.code, message: failure.chain, hint: failure.hint ?? "")
        revertTo = failure.revertTo
    }
}
