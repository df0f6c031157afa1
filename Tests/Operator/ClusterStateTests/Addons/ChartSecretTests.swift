// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import Foundation
import NodeAPI
import Testing

@testable import ClusterState

@Suite struct ChartSecretTests {
    private func objects(field: String, password: String, replicas: Int) throws -> [String: [UInt8]] {
        let entry: JSONValue = ["name": "app", "values": ["database": ["password": .string(password)]]]
        let texts = [
            "plain": password, "url": "postgres://app:\(PercentEncoding.encode(password))@db/shop",
            "encoded": Data(password.utf8).base64EncodedString(), "file": "user = app\npassword = \(password)\n",
        ]
        let rendered: JSONValue = [
            "apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": "app", "namespace": "shop"],
            "data": .object(texts.mapValues(JSONValue.string)), "replicas": .int(replicas),
        ]
        return [
            "spec/cluster.json": try JSONValue.object(["spec": .object([field: [entry]])]).encoded(),
            AddonIndex.objectName(of: Addon.Origin.catalogue.key(of: "app")): try JSONValue.array([rendered]).encoded(),
        ]
    }

    @Test(arguments: ["addons", "addonOverrides"]) func aPlanShowsAPasswordNowhere(field: String) throws {
        let old = try objects(field: field, password: "first/4711", replicas: 1)
        let new = try objects(field: field, password: "second/0815", replicas: 2)
        let text = ObjectDifference(from: old, to: new).lines().joined(separator: "\n")
        for secret in ["4711", "0815", Data("second/0815".utf8).base64EncodedString()] {
            #expect(!text.contains(secret), "\(text)")
        }
        #expect(text.contains("postgres://app:(hidden)@db") && text.contains("replicas: 1 -> 2"), "\(text)")
    }

    @Test(arguments: [
        #"{"adminPassword": 8675309N}"#, #"{"pwd": "8675309N"}"#, #"{"dsn": "postgres://app:8675309N@db/shop"}"#,
        #"{"env": [{"name": "DB_PASSWORD", "value": "8675309N"}]}"#, #"{"args": ["--password=8675309N"]}"#,
        #"{"password": "<8675309N&>"}"#,
    ])
    func whateverItsForm(values: String) throws {
        func objects(_ number: String) throws -> [String: [UInt8]] {
            let text = values.replacing("N", with: number)
            let entry: JSONValue = ["name": "app", "values": try JSONValue(parsing: Array(text.utf8))]
            let json = text.replacing("<", with: #"\u003c"#).replacing("&>", with: #"\u0026\u003e"#)
            let rendered: JSONValue = [
                "kind": "ConfigMap", "metadata": ["name": "app"], "data": ["json": .string(json)],
            ]
            let name = AddonIndex.objectName(of: Addon.Origin.catalogue.key(of: "app"))
            return [
                "spec/cluster.json": try JSONValue.object(["spec": ["addons": [entry]]]).encoded(),
                name: try JSONValue.array([rendered]).encoded(),
            ]
        }
        let without = ["spec/cluster.json": try JSONValue.object(["spec": [:]]).encoded()]
        for old in [try objects("1"), without] {
            let text = ObjectDifference(from: old, to: try objects("2")).lines().joined(separator: "\n")
            #expect(text.contains("(hidden)") && !text.contains("8675309"), "\(text)")
        }
    }

    @Test func norDoesAConflict() {
        func spec(_ password: String) -> JSONValue {
            ["spec": ["addons": [["name": "app", "values": ["password": .string(password)]]]]]
        }
        let lines = ThreeWayMerge(base: spec("hush-a"), ours: spec("hush-b"), theirs: spec("hush-c")).conflicts.map(
            \.line
        )
        #expect(lines.count == 1 && !lines[0].contains("hush"), "\(lines)")
    }
}
