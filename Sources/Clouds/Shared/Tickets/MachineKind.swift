// SPDX-License-Identifier: Apache-2.0
import CloudClients
package import CloudObjects
import ClusterAPI
import Core

/// What the kinds of machine have in common in all clouds that launch with tickets.
extension LaunchedMachine {
    package static let kind = "machine"

    /// The parts of a digest in the order in which a mark has them; new ones go to the end.
    private static let markedParts: [LaunchDigest.Part] = [
        .additionalUserData, .disk, .image, .machineType, .nodeup, .readerKey, .setting, .sshKey, .zone,
    ]

    /// A machine's role and digest, in letters, digits, dashes and a colon, which every cloud can store.
    package static func mark(of machine: DesiredMachine) -> String {
        "\(machine.role.rawValue):" + markedParts.map { machine.launchDigest[$0] ?? "" }.joined(separator: "-")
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
        var machine = self
        // A machine is of no use before it has its address.
        if state == .running, address == nil { machine.state = .launching }
        var resource = resource.belonging(to: name)
        resource.launchedMachine = machine
        // A plan compares attributes, and those are read from the document.
        resource.document["kopslite"] = [
            "failed": .bool(machine.state == .failed),
            "launched": .bool(machine.state != .launching && machine.state != .failed),
            "volumes": .array(volumes.map(JSONValue.string)),
        ]
        return resource
    }

    fileprivate var inInventory: CloudInventory.Machine {
        var machine = CloudInventory.Machine(
            name: name,
            instanceGroup: WellKnownName.group(ofMachine: name) ?? "",
            role: InstanceRole(rawValue: String(mark.prefix { $0 != ":" })) ?? .node,
            zone: zone,
            address: address ?? "",
            state: state.rawValue,
            launched: state == .running ? created : nil
        )
        machine.publicAddress = publicAddress
        let digests = mark.drop { $0 != ":" }.dropFirst().split(separator: "-", omittingEmptySubsequences: false)
        for (part, digest) in zip(Self.markedParts, digests) { machine.launchDigest[part] = String(digest) }
        return machine
    }
}

extension Resource {
    /// The machine that a found object is, as an inventory has it.
    package var machine: CloudInventory.Machine? { launchedMachine?.inInventory }

    /// This found object as one that is deleted with a machine.
    package func belonging(to machine: String) -> Resource {
        var resource = self
        resource.owner = machine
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
