// SPDX-License-Identifier: Apache-2.0
import Core
import Synchronization
import TestSupport
import Testing

@testable import HTTP

struct TraceTests {
    private final class Lines: Sendable {
        private let lines = Mutex<[String]>([])

        var all: [String] { lines.withLock { $0 } }

        func trace(_ level: Int) throws -> Trace {
            let trace = Trace(level: level) { [self] line in lines.withLock { $0.append(line) } }
            return try #require(trace)
        }
    }

    private static let token = "plain-token"

    private func shown(_ request: HTTPRequest, answering body: String, level: Int = 10) throws -> String {
        let lines = Lines()
        let response = HTTPResponse(status: 403, headers: [("x-amz-request-id", "R1")], body: Array(body.utf8))
        TracedRequest(request: request).record(response, in: try lines.trace(level))
        return lines.all.joined()
    }

    @Test(arguments: [
        ("get -v", 1), ("-v 4 get", 4), ("-v get", 1), ("get --v=2 -v10", 10), ("-vvv get", 3), ("get -v=0", 0),
        ("--verbose get --verbose", 2), ("get --v 7", 7),
    ])
    func spellings(line: String, level: Int) throws {
        let verbosity = try Verbosity(in: line.split(separator: " ").map(String.init) + ["--", "-v"])
        #expect(verbosity.level(or: "5") == level && verbosity.arguments == ["get", "--", "-v"])
    }

    @Test func aLevelIsANumber() throws {
        #expect(throws: Failure.self) { try Verbosity(in: ["--v=high"]) }
        #expect(try Verbosity(in: ["-v", "", "get"]).arguments == ["get"])
        #expect(try Verbosity(in: []).level(or: "4") == 4)
    }

    @Test func aLineHasTheActionTheStatusAndTheRequestIDAndOnlyHigherLevelsTheBody() throws {
        let request = HTTPRequest(
            method: "POST",
            url: "https://me:pw@ec2.test/?prefix=a&X-Amz-Signature=s",
            headers: [("Content-Type", "application/x-www-form-urlencoded; charset=utf-8")],
            body: Array("Action=RunInstances&UserData=abc".utf8)
        )
        let line = try shown(request, answering: "no\nway for i-0123456789abcdef0")
        #expect(line.hasPrefix("trace: POST https://ec2.test/?prefix=a&X-Amz-Signature RunInstances: status 403, "))
        #expect(line.hasSuffix(" ms, request ID R1; it said: no way for i-0123456789abcdef0"))
        #expect(try shown(request, answering: "no", level: 3).hasSuffix("request ID R1"))
    }

    @Test func anErrorThatRepeatsTheRequestShowsNoSecret() throws {
        let form = [("content-type", "application/x-www-form-urlencoded")]
        let requests = [
            HTTPRequest(url: "https://a.test/?temp_url_sig=\(Self.token)"),
            HTTPRequest(url: "https://a.test/", headers: [("Authorization", "Bearer \(Self.token)")]),
            HTTPRequest(url: "https://a.test/", headers: [("x-amz-security-token", Self.token)]),
            HTTPRequest(url: "https://a.test/", headers: [("Cookie", "session=\"\(Self.token)\"")]),
            HTTPRequest(url: "https://a.test/", headers: form, body: Array("refresh_token=\(Self.token)".utf8)),
            HTTPRequest(url: "https://a.test/", body: Array("<a><password>\(Self.token)</password></a>".utf8)),
            HTTPRequest(url: "https://a.test/", body: Array(#"{"stringData": {"a": ["\#(Self.token)"]}}"#.utf8)),
        ]
        for request in requests {
            #expect(try shown(request, answering: "bad: '\(Self.token)'").hasSuffix("it said: bad: '(hidden)'"))
        }
    }

    @Test func aRejectedSignatureIsCutBeforeItsBytes() throws {
        let bytes = Self.token.utf8.map { String($0, radix: 16) }.joined(separator: " ")
        let body = "<Error><Code>SignatureDoesNotMatch</Code><CanonicalRequestBytes>\(bytes)</CanonicalRequestBytes>"
        let headers = [("Authorization", "AWS4-HMAC-SHA256 Credential=me/today, Signature=0123456789")]
        let line = try shown(HTTPRequest(url: "https://a.test/", headers: headers), answering: body)
        #expect(line.hasSuffix("<Code>SignatureDoesNotMatch</Code>(hidden)"))
    }

    @Test func commandLinesKeepTheirSecrets() {
        let words = [
            "ctr", "--user", "me:pw", "--token=abc", "--password", "abc", "-c", "echo abc", "https://me:pw@a.test",
            "/x/y",
            "c2VjcmV0LXRoYXQtaXMtbG9uZzEyMzQ1Ng==",
        ]
        #expect(
            Secrets.hidden(inArguments: words).replacing(Secrets.mask, with: "*")
                == "ctr --user * --token=* --password * -c * https://* /x/y *"
        )
    }

    @Test(arguments: ["--user=me:hunter2", "--set-string=admin=hunter2", "PASSWORD=hunter2"])
    func aValueInTheSameWordIsHiddenToo(word: String) {
        #expect(!Secrets.hidden(inArguments: ["ctr", "images", "pull", word]).contains("hunter2"))
    }

    @Test func aKeyIsHiddenWhereverItHasItsSlashes() {
        let text = "ZONE_RESOURCE_POOL_EXHAUSTED InvalidParameterCombination projects/demo/zones/us-central1-a/disks/a"
        #expect(Secrets.hidden(in: "\(text) q8Zr+Kd93mXw/LpT4vBn7Ys+Hc2eGu/Wf5aJi1oN0xA=") == "\(text) (hidden)")
    }

    @Test(.tier(.integration)) func realRequestsAreTracedWithTheirRetries() async throws {
        let lines = Lines()
        try await Trace.$current.withValue(lines.trace(1)) {
            try await TestServer.run { _ = try await CurlClient().send(HTTPRequest(url: $0.url + "/echo")) }
            for _ in 0..<3 { _ = try? await CurlClient().send(HTTPRequest(url: "http://127.0.0.1:1/")) }
        }
        let all = lines.all
        try #require(all.count == 4)
        #expect(all[0].contains("/echo: status 200, ") && all[1].contains(": connection-refused, "))
        #expect(all.map { $0.contains("retry") } == [false, false, true, true] && all[3].hasSuffix("retry 2"))
    }
}
