// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import HTTP
import StateStore
import Testing

@testable import ObjectStores

struct GoogleTokensTests {
    /// Answers each request with a token that says what the request had.
    private let http = ScriptedHTTP { request in
        let form = String(decoding: request.body, as: UTF8.self).split(separator: "&")
        let subject = form.first { $0.hasPrefix("subject_token=") || $0.hasPrefix("refresh_token=") } ?? ""
        let bearer = request.headers.first { $0.name == "Authorization" }?.value ?? ""
        let answer: JSONValue = [
            "access_token": "\(subject)", "expires_in": 3600, "accessToken": "as \(bearer)", "value": "from-\(bearer)",
        ]
        return HTTPResponse(status: 200, body: try answer.encoded())
    }

    private func headers(_ document: JSONValue) async throws -> [String] {
        let file = TemporaryFile.file()
        defer { try? FileManager.default.removeItem(at: file) }
        try Data(document.encoded()).write(to: file)
        let context = StoreContext(http: http, environment: ["GOOGLE_APPLICATION_CREDENTIALS": file.path()])
        return try await GoogleTokens(context).headers(for: "gs://state", withQuotaProject: true).map(\.value)
    }

    private static let login: JSONValue = [
        "type": "authorized_user", "client_id": "a", "client_secret": "b", "refresh_token": "c",
        "quota_project_id": "billed",
    ]

    @Test func aLoginNamesItsQuotaProject() async throws {
        #expect(try await headers(Self.login) == ["Bearer refresh_token=c", "billed"])
    }

    @Test func aLoginCanStandForAServiceAccount() async throws {
        let document: JSONValue = [
            "type": "impersonated_service_account", "source_credentials": Self.login,
            "service_account_impersonation_url": "https://iam.test/",
        ]
        #expect(try await headers(document) == ["Bearer as Bearer refresh_token=c"])
    }

    @Test func anExternalAccountExchangesTheTokenInAFile() async throws {
        let file = TemporaryFile.file()
        defer { try? FileManager.default.removeItem(at: file) }
        try Data("from-file\n".utf8).write(to: file)
        #expect(
            try await headers(["type": "external_account", "credential_source": ["file": .string(file.path())]]) == [
                "Bearer subject_token=from-file"
            ]
        )
    }

    @Test func anExternalAccountOfACISystemImpersonatesAServiceAccount() async throws {
        let source: JSONValue = [
            "url": "https://ci.test/", "headers": ["Authorization": "job"],
            "format": ["type": "json", "subject_token_field_name": "value"],
        ]
        let document: JSONValue = [
            "type": "external_account", "credential_source": source,
            "service_account_impersonation_url": "https://iam.test/",
        ]
        #expect(try await headers(document) == ["Bearer as Bearer subject_token=from-job"])
    }

    @Test(
        arguments: [
            ["executable": [:]], ["file": "/nonexistent"], ["environment_id": "aws1", "url": "https://ci.test/"],
        ] as [JSONValue]
    )
    func aSourceWithoutATokenIsRefused(source: JSONValue) async {
        let error = await #expect(throws: StoreError.self) {
            try await headers(["type": "external_account", "credential_source": source])
        }
        #expect(error?.code == "credentials-unusable" && http.requests.isEmpty)
    }
}
