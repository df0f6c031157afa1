// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Dispatch
import EtcdManager
import FoundationEssentials
import PKI

@testable import StateStore

/// Gives each input to the reader of every document that a machine takes from the store; errors are fine, traps are not.
@_cdecl("LLVMFuzzerTestOneInput")
public func fuzzStore(_ start: UnsafePointer<UInt8>?, _ count: Int) -> CInt {
    let bytes = Array(UnsafeBufferPointer(start: start, count: count))
    decodeSigned(bytes)
    // libFuzzer calls synchronously.
    let done = DispatchSemaphore(value: 0)
    Task {
        await read(UniformStore(bytes: bytes))
        done.signal()
    }
    done.wait()
    return 0
}

private let layout = ClusterLayout(clusterName: "demo.example.com")
private let key = ReaderKey(reader: .node)

/// The documents behind a signature or a seal, which the fuzzer would never get past.
private func decodeSigned(_ bytes: [UInt8]) {
    let types: [any Decodable.Type] = [
        GenerationManifest.self, NodeConfig.self, AssetLock.self, Keyset.self, [JSONValue].self,
    ]
    for type in types { _ = try? JSONDecoder().decode(type, from: Data(bytes)) }
    _ = try? AgentStatus(parsing: bytes)
    _ = try? DriftReport(parsing: bytes)
    _ = ObjectAuthenticator.removingCode(from: bytes)
    precondition(ObjectAuthenticator.order(of: bytes).stamp < .max / 2, "a stamp could overflow")
    _ = try? JoinDocument(verifying: bytes, now: .distantPast)
}

private func read(_ store: UniformStore) async {
    _ = try? await GenerationReader(store: store, layout: layout, trust: HeadTrust([])).current()
    _ = try? await SecretStore(store: store, layout: layout).read("secret", of: .node, with: key)
    _ = try? await APIEndpoints(store: store, layout: layout).records()
    _ = try? await MachineAddresses(store: store, layout: layout).all()
    _ = try? await BackupStore(store: store, layout: layout, etcdCluster: "main").find(
        BackupName(taken: Date(timeIntervalSince1970: 0), revision: 1)
    )
    if let admission = try? Admission(of: "i-0", in: store, layout: layout) {
        _ = try? await admission.request()
        _ = try? await admission.reply(to: Admission.Request(recipient: key.recipient, proof: [:]), openedWith: key)
    }
    let boot = BootConfig(
        store: store.url,
        clusterName: layout.clusterName,
        instanceGroup: "nodes",
        instance: "nodes-1",
        address: "10.0.0.1",
        trust: []
    )
    let document = JoinDocument(boot: boot, role: .node, volumes: [], credentials: nil, expires: .distantFuture)
    _ = try? await JoinTicket(of: document, in: store).check()

    let registers = StoreRegisters(layout: layout, etcdCluster: "main") { store }
    _ = try? await registers.read(.claims)
    _ = try? await registers.read(.command)
    _ = try? await registers.read(.report(of: "a"))
    _ = try? await RequestedBackups(registers: registers).ask()
    var counters: [Int] = []
    if let lease = try? await registers.read(.lease)?.value { counters += [lease.token, lease.renewals] }
    if let record = try? await registers.read(.record)?.value {
        counters += [record.epoch, record.fence, record.incarnations]
    }
    precondition(counters.allSatisfy { $0 < .max / 2 }, "a counter could overflow")
}

/// A store with the same bytes at every key.
private struct UniformStore: StateStore {
    let url = "memory://"
    let bytes: [UInt8]

    func read(_ key: StoreKey) -> StoredObject? { StoredObject(bytes: bytes, version: ObjectVersion("1")) }
    func list(_ prefix: StoreKey) -> [StoreKey] { [] }
    func write(_ bytes: [UInt8], to key: StoreKey, when condition: WriteCondition) -> ObjectVersion {
        ObjectVersion("1")
    }
    func remove(_ key: StoreKey, when condition: WriteCondition) {}
}
