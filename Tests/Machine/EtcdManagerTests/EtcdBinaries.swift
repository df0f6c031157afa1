// SPDX-License-Identifier: Apache-2.0
import Core
import EtcdManager
import FoundationEssentials
import Glibc
import NodeTesting
import SystemPackage
import TestSupport
import Testing

/// The etcd binaries of one release, as downloaded by `Tests/tools/test-etcd`.
struct EtcdBinaries: Sendable, Equatable, CustomStringConvertible {
    /// The release, such as `3.4.23`.
    let version: String
    let directory: FilePath

    var etcd: FilePath { directory.appending("etcd") }
    var etcdctl: FilePath { directory.appending("etcdctl") }
    /// Available from 3.5 on; also handles data from 3.4.
    var etcdutl: FilePath { directory.appending("etcdutl") }
    var description: String { "etcd \(version)" }
    var tools: EtcdTools {
        let hasOwn = FileManager.default.isExecutableFile(atPath: etcdutl.string)
        return EtcdTools(release: version, etcd: etcd, etcdctl: etcdctl, etcdutl: hasOwn ? etcdutl : nil)
    }

    /// The minor releases that Debian has, and that serve the API v2: the later one, or both.
    static let debianMinors = Seeded.isThorough ? [4, 5] : [5]
    /// The minor releases of etcd 3 that the tests cover, as far as they are at hand: up to that of new clusters, or all.
    static let minors = debianMinors + (hasNewer ? (Seeded.isThorough ? [6, 7] : [6]) : [])
    /// How to get them.
    static let remedy = "etcd is not installed for tests: run Tests/tools/test-etcd"

    /// Whether 3.6 and 3.7 are at hand.
    static let hasNewer = [6, 7].allSatisfy { (try? EtcdBinaries(minor: $0)) != nil }
    static let newerRemedy: Comment =
        "optional: the tests of etcd 3.6 and 3.7 need Tests/tools/test-etcd --official, or a folder in ETCD_PROGRAMS"

    /// The binaries of etcd 3.`minor`.
    init(minor: Int) throws {
        let named = ProcessInfo.processInfo.environment["ETCD_PROGRAMS"] ?? ""
        let newer = named.isEmpty ? TestPaths.cache.appending("etcd-official") : FilePath(named)
        let etcd = minor < 6 ? TestPaths.cache.appending("etcd") : newer
        let names = (try? FileManager.default.contentsOfDirectory(atPath: etcd.string)) ?? []
        guard let version = names.compactMap({ EtcdVersion($0) }).filter({ $0.minor == minor }).max() else {
            throw Failure(.permanent, code: "etcd-missing", "there is no etcd 3.\(minor) in \(etcd)", hint: Self.remedy)
        }
        self.version = version.description
        directory = etcd.appending(self.version)
    }
}
