// SPDX-License-Identifier: Apache-2.0
import Core
import NodeBuilders
import NodeOS
import SystemPackage

/// Who has an address on this machine's bridge, as the container runtime has told the CNI plugins.
///
/// The API shows a pod's address only once its containers run, and goes on showing it after another pod has got it.
struct LocalPod: Equatable {
    /// Where the plugin notes a pod, in the form in which libcni will once all plugins have ended, and where libcni does.
    static let records: [FilePath] = [CNIConfiguration.policyFolder, PodAttachment.cache, "/var/lib/cni/cache/results"]

    let address: IPv4Address
    /// `nil` while there is no record of it.
    var namespace, name: String?
    /// Docker does not tell it.
    var uid: String?
    var hardwareAddress: [UInt8]?

    init(at address: IPv4Address, record: JSONValue?) {
        self.address = address
        func argument(_ key: String) -> String? {
            record?["cniArgs"]?.array?.first { $0[0]?.string == key }?[1]?.string
        }
        (namespace, name, uid) = (argument("K8S_POD_NAMESPACE"), argument("K8S_POD_NAME"), argument("K8S_POD_UID"))
        let link = record?["result"]?["interfaces"]?.array?.first { $0["sandbox"]?.string != nil }
        let bytes = link?["mac"]?.string?.split(separator: ":").compactMap { UInt8($0, radix: 16) }
        hardwareAddress = bytes?.count == 6 ? bytes : nil
    }

    static func recordName(sandbox: String, link: String) -> String { "kopslite-\(sandbox)-\(link)" }

    /// One for each lease apart from the probe's, in the order of their addresses.
    static func all(on node: any NodeReader) async throws -> [Self] {
        var pods: [Self] = []
        for address in try await node.list(CNIConfiguration.leases).compactMap({ $0.text.flatMap(IPv4Address.init) }) {
            guard let lease = try await read(CNIConfiguration.leases.appending("\(address)"), on: node) else {
                continue
            }
            let holder = String(decoding: lease, as: UTF8.self).split(whereSeparator: \.isNewline).map(String.init)
            guard holder.first != ProbePort.link else { continue }
            let name = recordName(sandbox: holder.first ?? "", link: holder.last ?? "")
            var record: JSONValue?
            for folder in records where record == nil {
                // libcni may just be writing it.
                record = try await read(folder.appending(name), on: node).flatMap { try? JSONValue(parsing: $0) }
            }
            pods.append(Self(at: address, record: record))
        }
        return pods.sorted { $0.address < $1.address }
    }

    /// A pod's files go when it does.
    private static func read(_ path: FilePath, on node: any NodeReader) async throws -> [UInt8]? {
        do { return try await node.readIfPresent(path) } catch {
            guard try await node.status(of: path) == nil else { throw error }
            return nil
        }
    }
}
