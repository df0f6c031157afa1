// SPDX-License-Identifier: Apache-2.0
import CloudClients
package import CloudObjects
import ClusterAPI
import Core
package import FoundationEssentials

/// A machine as its cloud lists it, in the same terms for all clouds that launch with tickets.
package struct LaunchedMachine: Sendable {
    package enum State: String, Sendable {
        case launching, running, stopped
        /// It will never run, so that an update replaces it.
        case failed
    }

    package static let kind = "machine"

    /// The parts of a template in the order in which their digests are stored; new ones go to the end.
    private static let templateParts = [
        "additionalUserData", "disk", "image", "machine type", "nodeup", "reader key", "setting", "SSH key", "zone",
    ]

    private let name: String
    /// What ``mark(of:)`` has returned when it was launched.
    private let mark: String
    package var state = State.launching
    package var zone = ""
    package var address: String?
    package var publicAddress: String?
    package var created: Date?
    /// The IDs of the cluster's volumes that are attached to it.
    package var volumes: [String] = []

    package init(_ name: String, mark: String) { (self.name, self.mark) = (name, mark) }

    /// A machine's role and template, in letters, digits, dashes and a colon.
    package static func mark(of machine: DesiredMachine) -> String {
        "\(machine.role.rawValue):" + templateParts.map { machine.template[$0] ?? "" }.joined(separator: "-")
    }

    /// The kind of a cloud's machines, given the attributes that only that cloud has.
    package static func schema(_ attributes: [Attribute]) -> KindSchema {
        KindSchema(
            kind,
            terraform: nil,
            deletion: .machines,
            attributes + [
                Attribute("failed", api: "kopslite.failed", .flag, .replace),
                Attribute("launched", api: "kopslite.launched", .flag),
                Attribute("volumes", api: "kopslite.volumes", .references),
            ]
        )
    }

    /// A found object of that kind as this machine.
    package func describing(_ resource: Resource) -> Resource {
        var resource = resource.belonging(to: name)
        // A machine is of no use before it has its address.
        let state = state == .running && address == nil ? .launching : state
        resource.document["kopslite"]?["failed"] = .bool(state == .failed)
        resource.document["kopslite"]?["launched"] = .bool(state == .running || state == .stopped)
        resource.document["kopslite"]?["volumes"] = .array(volumes.map(JSONValue.string))
        var machine = CloudInventory.Machine(
            name: name,
            instanceGroup: ResolvedMachine.group(ofName: name) ?? "",
            role: InstanceRole(rawValue: String(mark.prefix { $0 != ":" })) ?? .node,
            zone: zone,
            address: address ?? "",
            state: state.rawValue,
            launched: state == .running ? created : nil
        )
        let digests = mark.drop { $0 != ":" }.dropFirst().split(separator: "-", omittingEmptySubsequences: false).map(
            String.init
        )
        (machine.template, machine.publicAddress) = (
            Dictionary(uniqueKeysWithValues: zip(Self.templateParts, digests)), publicAddress
        )
        resource.details = machine
        return resource
    }
}

extension Resource {
    /// The machine that a found object is.
    package var machine: CloudInventory.Machine? { details as? CloudInventory.Machine }

    /// What a declared machine is launched from.
    package func order() throws -> MachineOrder {
        guard let order = details as? MachineOrder else {
            throw Failure.cloudRefused("it is gone", hint: "run the update again")
        }
        return order
    }

    /// The name of the machine that a found object is deleted with.
    package var owner: String? { document["kopslite"]?["machine"]?.string }

    package func belonging(to machine: String) -> Resource {
        var resource = self
        resource.document["kopslite"] = ["machine": .string(machine)]
        return resource
    }
}

extension Attribute.Shape {
    /// The ID of another object.
    package static var id: Self { .reference(Attribute.Link(export: "id")) }
    /// A list of such IDs.
    package static var references: Self { .blocks([Attribute("id", api: "", .id)]) }
}

extension AttributeValue {
    /// A value of the shape `references`.
    package static func references(_ references: some Sequence<AttributeValue>) -> Self {
        .blocks(references.reduce(into: []) { if !$0.contains(["id": $1]) { $0.append(["id": $1]) } })
    }

    /// The members of such a value.
    package var referenced: [AttributeValue] {
        guard case .list(let blocks) = self else { return [] }
        return blocks.compactMap { if case .map(let block) = $0 { block["id"] } else { nil } }
    }
}

extension CloudAccount {
    /// The ID of one of the cluster's objects.
    package func id(of value: AttributeValue) throws -> String {
        guard case .reference(let object) = value, let id = ids.id(of: object) else {
            throw Failure.cloudRefused("\(value) is gone", hint: "try again")
        }
        return id
    }
}

extension Resource {
    /// Throws if this volume is smaller than the found one, by the attribute with their sizes.
    package func refuseShrinking(_ size: String, of found: Resource) throws {
        guard Int(self[size]) ?? 0 < Int(found[size]) ?? 0 else { return }
        throw refusal(
            of: "spec.etcdClusters[].etcdMembers[].volumeSize",
            from: found[size],
            to: self[size],
            hint: "a volume can only grow"
        )
    }
}
