// SPDX-License-Identifier: Apache-2.0
/// What an etcd cluster's `backupStore` comes to.
package enum BackupDestination: Equatable {
    /// The field is not set, or names a place in the cluster's own folder, as in files from kops.
    case onlyStateStore
    case secondStore(String)
    /// It is not used, for a reason that follows "because".
    case unusable(String)

    package init(_ value: String?, of cluster: String, in store: String, on rules: any CloudRules) {
        var url = value ?? ""
        while url.hasSuffix("/") { url.removeLast() }
        let place = url.prefix { $0 != "?" }
        let parts = place.split(separator: "/")
        if url.isEmpty || "\(place)/".hasPrefix("\(store.prefix { $0 != "?" })/\(cluster)/") {
            self = .onlyStateStore
        } else if !["s3://", "gs://", "do://", "https://", "file:///"].contains(where: url.hasPrefix) {
            self = .unusable("it is not an s3://, gs://, do://, https:// or file:/// URL")
        } else if parts.contains("..") || !parts.dropFirst().allSatisfy({ FlagRule.consists(String($0), of: "-._:") }) {
            // Policies would take some characters for patterns.
            self = .unusable("its path has other characters than letters, digits and -._")
        } else if rules.problem(ofStore: url) != nil {
            self = .unusable("machines on \(rules.title) cannot reach such a store")
        } else {
            self = .secondStore(url)
        }
    }
}

extension ResolvedCluster {
    /// The URLs of the second stores beside a state store, by etcd cluster.
    package func secondStores(beside store: String) -> [String: String] {
        cluster.spec.etcdClusters.reduce(into: [:]) { urls, etcd in
            let destination = BackupDestination(etcd.backups?.backupStore, of: name, in: store, on: rules)
            if case .secondStore(let url) = destination { urls[etcd.name] = url }
        }
    }
}
