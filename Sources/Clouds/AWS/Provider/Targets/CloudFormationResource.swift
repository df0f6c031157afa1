// SPDX-License-Identifier: Apache-2.0
import Core

/// A resource in a template of CloudFormation.
struct CloudFormationResource {
    /// The logical ID.
    let name: String
    private(set) var document: JSONValue

    /// Creates a resource, whose type is given without the leading `AWS::`.
    init(_ type: String, _ name: String, after others: [String] = [], _ properties: JSONValue) {
        self.name = Self.logicalID(type, name)
        document = ["Type": "AWS::\(type)", "Properties": properties]
        if !others.isEmpty { document["DependsOn"] = .array(others.map(JSONValue.string)) }
    }

    /// The resource, with a last snapshot if CloudFormation deletes or replaces it.
    var keepingSnapshot: Self {
        var resource = self
        for policy in ["DeletionPolicy", "UpdateReplacePolicy"] { resource.document[policy] = "Snapshot" }
        return resource
    }

    /// As in kops, the letters and digits of the type and the name.
    static func logicalID(_ type: String, _ name: String) -> String {
        "AWS\(type)\(name)".filter { $0.isASCII && ($0.isLetter || $0.isNumber) }
    }

    static func attribute(_ type: String, _ name: String, _ attribute: String) -> JSONValue {
        ["Fn::GetAtt": [.string(logicalID(type, name)), .string(attribute)]]
    }

    /// What has to exist before an internet gateway can be used; nothing if there is none.
    static func attachment(of gateway: String?) -> [String] {
        gateway.map { [logicalID("EC2::VPCGatewayAttachment", $0)] } ?? []
    }

    static func reference(_ type: String, _ name: String) -> JSONValue { ["Ref": .string(logicalID(type, name))] }
}
