// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import NodeAPI

/// A part of a `NodeConfig` that can be compared, encoded and copied.
struct ConfigPart: Sendable {
    typealias Value = Encodable & Equatable & Sendable
    /// Gives the first configuration the second one's value.
    typealias Copy = @Sendable (inout NodeConfig, NodeConfig) -> Void

    let differs: @Sendable (NodeConfig, NodeConfig) -> Bool
    let copy: Copy
    private let value: @Sendable (NodeConfig) -> any Encodable

    /// A value that is computed from the fields; without `copy`, other parts have to copy those.
    init(_ value: @escaping @Sendable (NodeConfig) -> some Value, copy: @escaping Copy = { _, _ in }) {
        self.differs = { value($0) != value($1) }
        self.value = { value($0) }
        self.copy = copy
    }

    static func field<Field: Value>(_ path: any WritableKeyPath<NodeConfig, Field> & Sendable) -> Self {
        field(path) { $0 }
    }

    /// A field of which only something counts.
    static func field<Field>(
        _ path: any WritableKeyPath<NodeConfig, Field> & Sendable,
        by projection: @escaping @Sendable (Field) -> some Value
    ) -> Self {
        Self({ projection($0[keyPath: path]) }, copy: { $0[keyPath: path] = $1[keyPath: path] })
    }

    /// A file to download, wherever it comes from.
    static func asset(_ name: String) -> Self {
        field(\.assets[name]) { asset in asset.map { [$0.sha256, $0.image].compactMap(\.self) } }
    }

    static func controlPlane<Field: Value>(_ path: any WritableKeyPath<ControlPlaneConfig, Field> & Sendable) -> Self {
        Self(
            { $0.controlPlane?[keyPath: path] },
            copy: { target, source in
                guard let controlPlane = source.controlPlane else { return }
                target.controlPlane?[keyPath: path] = controlPlane[keyPath: path]
            }
        )
    }

    /// The same part, which machines of the other role do not have.
    func on(_ role: InstanceRole) -> Self {
        Self(
            differs: { $1.role == role && differs($0, $1) },
            copy: { if $0.role == role { copy(&$0, $1) } },
            value: { $0.role == role ? value($0) : String?.none }
        )
    }

    private init(
        differs: @escaping @Sendable (NodeConfig, NodeConfig) -> Bool,
        copy: @escaping Copy,
        value: @escaping @Sendable (NodeConfig) -> any Encodable
    ) {
        self.differs = differs
        self.copy = copy
        self.value = value
    }

    /// The value as JSON; `nil` if it is not set or empty, so that a new part changes no digest.
    func json(of config: NodeConfig) throws -> JSONValue? {
        let json = try JSONValue(parsing: [UInt8](JSONEncoder().encode(value(config))))
        return [.null, .object([:]), .array([]), .string("")].contains(json) ? .none : .some(json)
    }
}
