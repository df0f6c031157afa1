// SPDX-License-Identifier: Apache-2.0
import Addons
import ClusterAPI
import ClusterState
import Core
import KubeAPI
import StateStore

enum StorageClasses {
    static let collection = "/apis/storage.k8s.io/v1/storageclasses"

    /// The names of those among some objects that are marked as the default.
    static func defaults(among objects: [JSONValue]) -> [String] {
        objects.filter { $0.annotation("storageclass.kubernetes.io/is-default-class") == "true" }.map(\.objectName)
    }
}
