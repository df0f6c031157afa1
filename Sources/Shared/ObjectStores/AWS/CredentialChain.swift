// SPDX-License-Identifier: Apache-2.0
import StateStore

/// The credentials of this process, from the first provider that has any; cached until shortly before they expire.
///
/// - Source: The order of "Standardized credential providers" in the AWS SDKs and Tools Reference Guide. The variables
///   of kops and this project's file are placed where they cannot be confused with others.
actor CredentialChain {
    private let context: StoreContext
    private var cached: AWSCredentials?
    private var refresh: Task<AWSCredentials, any Error>?

    init(_ context: StoreContext) { self.context = context }

    /// Valid credentials; concurrent callers wait for the same renewal.
    ///
    /// - Throws: ``StoreError/refused(_:)`` `credentials-missing` with all providers that were tried.
    func current(for store: String, region: String) async throws -> AWSCredentials {
        if let cached, !cached.isEnding(at: context.now()) { return cached }
        if let refresh { return try await refresh.value }
        let context = context
        let task = Task { try await Self.find(context, store: store, region: region) }
        refresh = task
        defer { refresh = nil }
        let found = try await task.value
        cached = found
        return found
    }

    private static func find(_ context: StoreContext, store: String, region: String) async throws -> AWSCredentials {
        let providers: [any CredentialProvider] = [
            EnvironmentCredentials(), MachineCredentialFile(in: context), ProfileCredentials(region: region),
            ContainerCredentials(),
            InstanceCredentials(),
        ]
        var tried: [String] = []
        for provider in providers {
            do {
                if let found = try await provider.find(context) { return found }
                tried.append(provider.name)
            } catch let error as CredentialFailure {
                // If configured credentials do not work, do not fall back to those of another provider.
                throw StoreError.refused(
                    StoreRefusal(
                        code: "credentials-unusable",
                        url: store,
                        reason: "\(provider.name): \(error.reason)",
                        hint: error.hint
                    )
                )
            }
        }
        throw StoreError.refused(
            StoreRefusal(
                code: "credentials-missing",
                url: store,
                reason: "no credentials found in: \(tried.joined(separator: "; "))",
                hint: "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE, or assign a role to the machine"
            )
        )
    }
}

protocol CredentialProvider: Sendable {
    /// The name for messages.
    var name: String { get }
    /// The credentials; `nil` if the provider is not configured.
    ///
    /// - Throws: ``CredentialFailure`` if it is configured but does not work.
    func find(_ context: StoreContext) async throws -> AWSCredentials?
}

/// Why a configured provider does not work.
struct CredentialFailure: Error, Equatable {
    let reason: String
    let hint: String

    init(_ reason: String, hint: String) {
        self.reason = reason
        self.hint = hint
    }
}

/// The environment variables of AWS, and those of kops for other S3 services.
struct EnvironmentCredentials: CredentialProvider {
    let name = "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"

    func find(_ context: StoreContext) throws -> AWSCredentials? {
        if let key = context.variable("AWS_ACCESS_KEY_ID") {
            guard let secret = context.variable("AWS_SECRET_ACCESS_KEY") else {
                throw CredentialFailure("only the first is set", hint: "set both, or neither")
            }
            return AWSCredentials(
                accessKey: key,
                secretKey: secret,
                sessionToken: context.variable("AWS_SESSION_TOKEN", "AWS_SECURITY_TOKEN")
            )
        }
        guard let key = context.variable("S3_ACCESS_KEY_ID"), let secret = context.variable("S3_SECRET_ACCESS_KEY")
        else {
            return nil
        }
        return AWSCredentials(accessKey: key, secretKey: secret)
    }
}
