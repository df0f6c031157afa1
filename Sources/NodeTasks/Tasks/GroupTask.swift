// SPDX-License-Identifier: Apache-2.0
public import Convergence
import Core
public import NodeProtocols

/// A group of users.
///
/// - Shape: `group` {`name`, `gid`, `ensure`}; without `gid` the system chooses a number.
public struct GroupTask: DeclaredTask {
    /// The observed state.
    public typealias Found = GroupEntry

    /// Effects on a group.
    public enum Step: PlannedStep {
        case set(gid: UInt32?, from: UInt32?)
        case remove(UInt32)

        /// The first line in a plan.
        public var change: Change {
            switch self {
            case .set(let gid, let from):
                Change("gid", from: from.map { .text("\($0)") }, to: .text(gid.map { "\($0)" } ?? "any"))
            case .remove(let gid): Change("gid", from: .text("\(gid)"))
            }
        }
    }

    /// The name of this kind in a tasks file.
    public static let kind = "group"
    /// The task's identifier.
    public var id: TaskID
    /// The tasks it depends on.
    public var after: [TaskID]
    /// The group's name.
    public let name: String
    var gid: UInt32?
    /// Whether it should exist.
    public let ensure: Ensure

    /// Declares a group.
    public init(
        _ name: String,
        gid: UInt32? = nil,
        ensure: Ensure = .present,
        id: TaskID? = nil,
        after: [TaskID] = []
    ) {
        self.id = id ?? Self.defaultID(name)
        self.after = after
        self.name = name
        self.gid = gid
        self.ensure = ensure
    }

    /// Decodes the task from a tasks file.
    public init(from decoder: any Decoder) throws {
        let fields = try Fields(decoder, "name", "gid")
        let name = try fields.name("name")
        self.init(name, gid: try fields.accountNumber("gid"), ensure: try fields.ensure())
        guard UInt32(name) == nil else { throw fields.refuse("name", "must not be a number") }
        guard ensure == .present || name != "root" else { throw fields.refuse("name", "root cannot be absent") }
    }

    /// The fields that identify the object for removal.
    public var naming: [String: String]? { ["name": name] }
    /// The objects it manages and uses; a group can only go after the users whose primary group it may be.
    public var claims: Claims {
        Claims(
            owns: [.name("group:\(name)")],
            uses: ensure == .present ? [] : [.path(UserTask.file)],
            aliases: gid.map { [.name("group:\($0)")] } ?? []
        )
    }

    /// Reads the current state.
    public func find(on node: any NodeReader) async throws -> GroupEntry? { try await node.group(named: name) }

    /// Plans the steps from the current state to the declared one.
    public func plan(from found: GroupEntry?) throws -> [Step] {
        guard ensure == .present else {
            if let origin = found?.origin { throw Failure.elsewhere("remove", "group \(name)", origin) }
            return found.map { [.remove($0.gid)] } ?? []
        }
        guard let found else { return [.set(gid: gid, from: nil)] }
        guard let gid, gid != found.gid else { return [] }
        if let origin = found.origin { throw Failure.elsewhere("change the gid of", "group \(name)", origin) }
        return [.set(gid: gid, from: found.gid)]
    }

    /// Applies one step.
    public func apply(_ step: Step, on node: any NodeWriter) async throws {
        switch step {
        case .set(let gid, _): try await node.setGroup(name, gid: gid)
        case .remove: try await node.removeGroup(name)
        }
    }
}
