// SPDX-License-Identifier: Apache-2.0
public import Convergence

/// A kind of task that can be declared in a tasks file.
///
/// It is decoded from the object under its kind's name; `id` and `after` are siblings of that object and set
/// afterwards.
public protocol DeclaredTask: NodeTask, Decodable, CustomStringConvertible {
    /// The name of this kind in a tasks file, such as `bindMount`.
    static var kind: String { get }
    var id: TaskID { get set }
    var after: [TaskID] { get set }
    var ensure: Ensure { get }
    /// The fields that identify the object, sufficient to declare it absent; `nil` if a run must never undo the task on
    /// its own.
    var naming: [String: String]? { get }
}

extension DeclaredTask {
    /// The identifier only, since contents may be secret.
    public var description: String { id.name }

    static func defaultID(_ key: String) -> TaskID { TaskID("\(kind):\(key)") }
}

/// Whether the object should exist.
public enum Ensure: String, Sendable, Codable, Equatable {
    case present
    case absent
}
