// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import StateStore

extension Generation {
    /// protokube's record of the add-ons, in which a change of kube-proxy is on trial.
    func inventory(ofProxyWith verdict: JSONValue?, isCurrent: Bool = true) async throws -> JSONValue {
        let addon = try Addon(key: "kube-proxy", json: await object(named: "addons/kube-proxy.json"))
        var trial: JSONValue = ["stage": "trying", "parts": [:], "began": 0, "chosen": 0]
        (trial["digest"], trial["verdict"]) = (.string(isCurrent ? addon.digest : "another"), verdict)
        let record: JSONValue = ["owner": "cluster", "objects": [], "digest": "earlier", "trial": trial]
        let text = String(decoding: try JSONValue.object(["addons": ["kube-proxy": record]]).encoded(), as: UTF8.self)
        return [
            "metadata": ["name": "kopslite-addons", "namespace": "kube-system"],
            "data": ["inventory.json": .string(text)],
        ]
    }
}
