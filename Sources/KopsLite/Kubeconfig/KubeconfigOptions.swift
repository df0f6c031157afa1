// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import Operations

/// Whether a command writes an administrator's kubeconfig, and where.
struct KubeconfigOptions: ParsableArguments {
    @Flag(help: "Write a kubeconfig with an administrator's client certificate.")
    var admin = false
    @Option(help: "How long the certificate is valid, such as 1h; defaults to 18h.")
    var validity: DurationArgument?
    @Option(help: "The kubeconfig file to update; defaults to $KUBECONFIG or ~/.kube/config.")
    var kubeconfig: String?

    func validate() throws {
        if let validity, validity.duration <= .zero {
            throw ValidationError("--validity must be more than zero, such as 1h")
        }
    }

    /// What is asked for; `nil` without `--admin`.
    func export(in context: CommandContext) throws -> KubeconfigExport? {
        guard admin else { return nil }
        guard
            let file = kubeconfig.map(Kubeconfig.File.init(path:))
                ?? Kubeconfig.File(environment: context.world.environment)
        else {
            throw CommandFailure(
                "cannot tell where to write the kubeconfig",
                remedy: "pass --kubeconfig FILE, or set HOME"
            )
        }
        return KubeconfigExport(file: file, lifetime: validity?.duration ?? .seconds(18 * 3600))
    }
}
