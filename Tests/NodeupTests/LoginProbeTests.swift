// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import NodeAPI
import NodeBuilders
import NodeTesting
import Testing

@testable import Nodeup

struct LoginProbeTests {
    /// containerd, which repeats what a registry has said; without words, it does not answer.
    private struct Runtime: HTTPClient {
        let words: String?

        func send(_ request: HTTPRequest) throws -> HTTPResponse {
            guard let words else { throw FetchError(.transient, code: "connection-refused", "connection refused") }
            #expect(request.body.contains(":kopslite-login-probe".utf8) && request.socket == NodePaths.runtimeSocket)
            return HTTPResponse(status: 200, headers: [("grpc-status", "2"), ("grpc-message", words)])
        }
    }

    private static func refusal(
        for host: String,
        after former: String = "old",
        saying words: String?
    ) async throws -> Failure? {
        func inputs(_ password: String) -> NodeInputs {
            var inputs = Fixture.inputs("nodes-1", "10.0.0.20")
            inputs.config.containerRuntime = .containerd
            inputs.config.containerd = ContainerdSpec()
            inputs.config.containerd?.registryMirrors = ["r.example": ["https://mirror.example"]]
            inputs.secrets["dockerconfig"] = Array(
                #"{"auths": {"\#(host)": {"username": "a", "password": "\#(password)"}}}"#.utf8
            )
            return inputs
        }
        var machine = FakeMachine()
        machine.images["containerd"] = ["r.example/pause:3", "sha256:0a"]
        let pull = ImagePull(inputs: inputs("new"), node: FakeNode(machine), http: Runtime(words: words))
        return try await LoginProbe(pull: pull, former: inputs(former)).refusal()
    }

    @Test(arguments: ["r.example", "mirror.example"]) func aRefusalCondemnsTheLogin(host: String) async throws {
        #expect(
            try await Self.refusal(for: host, saying: "HEAD request: 401 Unauthorized")?.code
                == "registry-login-refused"
        )
    }

    @Test(arguments: ["not found", "503 Service Unavailable", "dial tcp: i/o timeout", nil])
    func noOtherAnswerDoes(words: String?) async throws {
        #expect(try await Self.refusal(for: "r.example", saying: words) == nil)
    }

    @Test func onlyANewLoginThatTheMachineUsesIsTried() async throws {
        #expect(try await Self.refusal(for: "r.example", after: "new", saying: "401 Unauthorized") == nil)
        #expect(try await Self.refusal(for: "other.example", saying: "401 Unauthorized") == nil)
    }
}
