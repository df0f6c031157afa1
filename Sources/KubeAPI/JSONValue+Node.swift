// SPDX-License-Identifier: Apache-2.0
package import Core

extension JSONValue {
    /// The condition `Ready` of a Node; `nil` if it has not reported one.
    package var readyCondition: JSONValue? {
        self["status"]?["conditions"]?.array?.first { $0["type"]?.string == "Ready" }
    }
}
