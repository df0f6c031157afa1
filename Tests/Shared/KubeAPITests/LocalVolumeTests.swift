// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import Testing

@Suite struct LocalVolumeTests {
    private static func affinity(_ terms: [(key: String, values: [String])]) -> String {
        let all = terms.map { #"{"matchExpressions": [{"key": "\#($0)", "operator": "In", "values": \#($1)}]}"# }
        return #""nodeAffinity": {"required": {"nodeSelectorTerms": [\#(all.joined(separator: ", "))]}}"#
    }

    private static let (local, driver) = (#""local": {"path": "/srv"}"#, #""csi": {"driver": "x"}"#)
    private static let cases: [(fields: String, isLost: Bool)] = [
        ("\(local), \(affinity([("kubernetes.io/hostname", ["i-1"])]))", true),
        ("\(local), \(affinity([("kubernetes.io/hostname", ["ip-10-0-0-1"])]))", true),
        ("\(local), \(affinity([("disk", ["database"])]))", true),
        ("\(local), \(affinity([("kubernetes.io/hostname", ["other", "ip-10-0-0-1"])]))", true),
        ("\(local), \(affinity([("kubernetes.io/hostname", ["other"])]))", false),
        (#""hostPath": {"path": "/srv"}"#, true),
        ("\(driver), \(affinity([("topology.topolvm.io/node", ["i-1"])]))", true),
        ("\(driver), \(affinity([("node", ["i-1"]), ("node", ["other"])]))", false),
        ("\(driver), \(affinity([("node", ["i-1", "other"])]))", false),
        ("\(driver), \(affinity([("zone", ["a"])]))", false),
        (driver, false),
    ]

    @Test(arguments: cases) func onlyWhatIsOnTheMachineGoesWithIt(fields: String, isLost: Bool) async throws {
        let labels: JSONValue = ["kubernetes.io/hostname": "ip-10-0-0-1", "disk": "database", "zone": "a"]
        let pod: JSONValue = [
            "metadata": ["namespace": "shop"], "spec": ["volumes": [["persistentVolumeClaim": ["claimName": "data"]]]],
        ]
        for claim in [#""claimRef": {"namespace": "shop", "name": "data"},"#, ""] {
            let volume = try JSONValue(parsing: Array(#"{"spec": {\#(claim) \#(fields)}}"#.utf8))
            let lists: [String: [JSONValue]] = [
                "/api/v1/persistentvolumes": [volume], "/apis/storage.k8s.io/v1/storageclasses": [],
                "/api/v1/nodes?fieldSelector=metadata.name%3Di-1": [["metadata": ["labels": labels]]],
                "/api/v1/pods?fieldSelector=spec.nodeName%3Di-1": [pod],
            ]
            let found = try await LocalVolume.all(on: ["i-1"]) { try #require(lists[$0]) }
            #expect(found.map(\.claim) == (isLost && !claim.isEmpty ? ["shop/data"] : []))
        }
    }
}
