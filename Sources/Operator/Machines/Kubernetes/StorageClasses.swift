// SPDX-License-Identifier: Apache-2.0
package import Core
import KubeAPI

package enum StorageClasses {
    package static let collection = "/apis/storage.k8s.io/v1/storageclasses"

    /// The names of those among some objects that are marked as the default.
    package static func defaults(among objects: [JSONValue]) -> [String] {
        objects.filter { $0.annotation("storageclass.kubernetes.io/is-default-class") == "true" }.map(\.objectName)
    }
}
