// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import Glibc
import NodeTesting
import SystemPackage
import TestSupport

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

    /// The minor releases of etcd 3 that the tests cover: that of new clusters, or all.
    static let minors = Seeded.isThorough ? [4, 5] : [5]
    /// How to get them.
    static let remedy = "etcd is not installed for tests: run Tests/tools/test-etcd"

    /// The binaries of etcd 3.`minor`.
    init(minor: Int) throws {
        let cache = TestPaths.cache.string
        let etcd = FilePath(cache).appending("etcd")
        let names = (try? FileManager.default.contentsOfDirectory(atPath: etcd.string)) ?? []
        guard let version = names.filter({ $0.hasPrefix("3.\(minor).") && !$0.hasSuffix(".new") }).max() else {
            throw Failure(.permanent, code: "etcd-missing", "there is no etcd 3.\(minor) in \(etcd)", hint: Self.remedy)
        }
        self.version = version
        directory = etcd.appending(version)
    }
}
