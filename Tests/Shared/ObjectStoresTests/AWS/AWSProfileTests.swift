// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import HTTP
import StateStore
import Synchronization
import TestSupport
import Testing

@testable import ObjectStores

/// Profiles of the shapes that operators have, against an STS whose keys say how they were obtained.
@Suite(.tier(.integration))
struct AWSProfileTests {
    private struct Shape {
        /// The access key that signs; `nil` if there is to be an error.
        let key: String?
        var config = ""
        var credentials = keys("base")
        var variables: [String: String] = [:]
    }

    private static func keys(_ profile: String, _ key: String? = nil) -> String {
        "[\(profile)]\naws_access_key_id = \(key ?? profile)\naws_secret_access_key = s\n"
    }

    private static func role(_ name: String, _ lines: String...) -> String {
        "[profile \(name)]\nrole_arn = arn:aws:iam::210987654321:role/\(name)\n" + lines.map { $0 + "\n" }.joined()
    }

    private static let (base, token) = ("source_profile = base", "web_identity_token_file = HOME/token")
    private static let helper = "credential_process = 'HOME/print keys' \"by helper\"\n"
    private static let shapes = [
        Shape(key: "ops", credentials: keys("ops")),
        Shape(key: "config", config: keys("profile ops", "config")),
        Shape(key: "ops", config: keys("profile ops", "config"), credentials: keys("ops")),
        Shape(key: "base.ops", config: role("ops", base)),
        Shape(key: "base.ops", config: role("ops", base).replacing("\n", with: "\r\n")),
        Shape(key: "base.ops", credentials: keys("base") + role("ops", base).replacing("profile ops", with: "ops")),
        Shape(key: "base.ops.partner.1800", config: role("ops", base, "external_id=partner", "duration_seconds=1800")),
        Shape(key: "ops.ops", config: role("ops", "source_profile = ops"), credentials: keys("ops")),
        Shape(key: "base.hub.ops", config: role("ops", "source_profile = hub") + role("hub", base)),
        Shape(key: "base.ops", config: role("ops", base) + role("base", "source_profile = base")),
        Shape(key: "base.ops", config: role("ops", "s3 =", "  source_profile = nested", base)),
        Shape(key: "instance.ops", config: role("ops", "credential_source = Ec2InstanceMetadata")),
        Shape(
            key: "task.ops",
            config: role("ops", "credential_source = EcsContainer"),
            variables: ["AWS_CONTAINER_CREDENTIALS_FULL_URI": "SERVER/task"]
        ),
        Shape(
            key: "variable",
            config: role("ops", base),
            variables: ["AWS_ACCESS_KEY_ID": "variable", "AWS_SECRET_ACCESS_KEY": "s"]
        ),
        Shape(key: "by helper", config: keys("profile ops") + helper),
        Shape(key: "by helper.ops", config: role("ops", "source_profile = tool") + "[profile tool]\n" + helper),
        Shape(key: "oidc.ops", config: role("ops", token)),
        Shape(key: "oidc.ci.ops", config: role("ops", "source_profile = ci") + role("ci", token)),
        Shape(
            key: "oidc.pod",
            credentials: keys("ops"),
            variables: [
                "AWS_WEB_IDENTITY_TOKEN_FILE": "HOME/token", "AWS_ROLE_ARN": "arn:aws:iam::210987654321:role/pod",
            ]
        ),
        Shape(key: "instance", config: "[profile ops]\nregion = eu-west-1\n"),
        Shape(key: nil, config: role("ops"), credentials: keys("ops")),
        Shape(key: nil, config: role("ops", base, "credential_source = Environment")),
        Shape(key: nil, config: role("ops", "credential_source = Elsewhere"), credentials: keys("ops")),
        Shape(key: nil, config: role("ops", "source_profile = hub") + role("hub", "source_profile = ops")),
        Shape(key: nil),
    ]

    private static let botocore = """
        import json, os, sys, botocore.session
        for variables in json.loads(sys.argv[1]):
            os.environ.clear()
            os.environ.update(variables)
            try:
                print(botocore.session.Session().get_credentials().access_key)
            except botocore.exceptions.BotoCoreError:
                print('error')
        """

    /// Writes a home directory for each shape, and passes on the environments.
    private func withHomes(
        _ shapes: [Shape],
        _ body: @Sendable ([[String: String]]) async throws -> Void
    ) async throws {
        let root = TemporaryFile.file()
        defer { try? FileManager.default.removeItem(at: root) }
        try await TestEnvironment.serve("sts") { port in
            let homes = try shapes.enumerated().map { number, shape in
                try Self.home("\(root.path())/\(number)", for: shape, server: "http://127.0.0.1:\(port)")
            }
            try await body(homes)
        }
    }

    private static func home(_ home: String, for shape: Shape, server: String) throws -> [String: String] {
        func filled(_ text: String) -> String { text.replacing("HOME", with: home).replacing("SERVER", with: server) }
        let script = #"printf '{"Version": 1, "AccessKeyId": "%s", "SecretAccessKey": "s"}' "$*""#
        let files = [
            ".aws/config": shape.config, ".aws/credentials": shape.credentials, "token": "oidc",
            "print keys": "#!/bin/sh\n\(script)\n", "aws": "#!/bin/sh\n\(script)\n",
        ]
        try FileManager.default.createDirectory(atPath: "\(home)/.aws", withIntermediateDirectories: true)
        for (name, text) in files {
            try Data(filled(text).utf8).write(to: URL(filePath: "\(home)/\(name)"))
            try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: "\(home)/\(name)")
        }
        return [
            "HOME": home, "PATH": home, "AWS_PROFILE": "ops", "AWS_DEFAULT_REGION": "us-east-1",
            "AWS_ENDPOINT_URL": server, "AWS_EC2_METADATA_SERVICE_ENDPOINT": server,
            "KOPSLITE_CREDENTIALS": "\(home)/none",
        ].merging(shape.variables.mapValues(filled)) { $1 }
    }

    private static func key(in context: StoreContext) async throws -> String {
        do {
            return try await CredentialChain(context).current(for: "s3://b", region: "us-east-1").accessKey
        } catch let error as StoreError where error.code == "credentials-unusable" {
            return "error"
        }
    }

    @Test func theIdentityIsTheOneThatBotocoreChooses() async throws {
        try await withHomes(Self.shapes) { homes in
            let described = String(decoding: try JSONEncoder().encode(homes), as: UTF8.self)
            let theirs = try await TestEnvironment.run(Self.botocore, described).split(separator: "\n").map(String.init)
            #expect(theirs == Self.shapes.map { $0.key ?? "error" })
            for (environment, expected) in zip(homes, theirs) {
                let ours = try await Self.key(in: StoreContext(http: CurlClient(), environment: environment))
                #expect(ours == expected, "\(environment)")
            }
        }
    }

    @Test func loginsAreLeftToTheCLIAndNeverIgnored() async throws {
        let settings = ["sso_session = a\nsso_account_id = 1\nsso_role_name = b", "login_session = a"]
        var shapes = settings.map { Shape(key: nil, config: Self.keys("profile ops") + $0) }
        shapes.append(Shape(key: nil, config: Self.role("ops", Self.base, "mfa_serial = a")))
        try await withHomes(shapes) { homes in
            for environment in homes {
                var context = StoreContext(http: CurlClient(), environment: environment)
                let asked = try await Self.key(in: context)
                #expect(asked == "configure export-credentials --profile ops --format process")
                context.environment["PATH"] = "/nowhere"
                let refused = try await Self.key(in: context)
                #expect(refused == "error")
            }
        }
    }

    @Test func aRoleIsAssumedOnceForAllClientsAndAgainBeforeItEnds() async throws {
        try await withHomes([Shape(key: nil, config: Self.role("ops", Self.token))]) { homes in
            let time = Mutex(Date())
            let context = StoreContext(http: CurlClient(), environment: homes[0], now: { time.withLock { $0 } })
            #expect(try await Self.key(in: context) == "oidc.ops")
            try Data("newer".utf8).write(to: URL(filePath: "\(homes[0]["HOME"] ?? "")/token"))
            #expect(try await Self.key(in: context) == "oidc.ops")
            time.withLock { $0 += 3400 }
            #expect(try await Self.key(in: context) == "newer.ops")
        }
    }
}
