// SPDX-License-Identifier: Apache-2.0
package import Core

extension JSONValue {
    /// Whether a Node or a Pod is ready.
    package var isReady: Bool { readyCondition?["status"]?.string == "True" }

    /// The condition `Ready` of a Node or a Pod; `nil` if it has not reported one.
    package var readyCondition: JSONValue? {
        self["status"]?["conditions"]?.array?.first { $0["type"]?.string == "Ready" }
    }
}
