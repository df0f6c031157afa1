// SPDX-License-Identifier: Apache-2.0

import Core
import HTTP
package import NodeAPI
package import NodeProtocols
import ObjectStores
package import Platform

/// Google Compute Engine, where a machine is named after its instance.
package struct GCEPlatform: MachinePlatform {
    package let name = "gce"

    package init() {}

    package func identity(of boot: BootFile, on node: any NodeReader) async throws -> MachineIdentity {
        let server = MetadataServer(context: .live)
        let name = try await server.ask("instance/name")
        let project = try await server.ask("project/project-id")
        let zone = try await server.ask("instance/zone").resourceName
        let placement = MachinePlacement(
            providerID: "gce://\(project)/\(zone)/\(name)",
            project: project,
            region: GCENames.region(ofZone: zone),
            zone: zone,
            instanceType: try await server.ask("instance/machine-type").resourceName
        )
        return MachineIdentity(
            name: name,
            address: try await server.ask("instance/network-interfaces/0/ip"),
            placement: placement
        )
    }

    package func services(for boot: BootConfig) -> CloudServices {
        let machine = GCEMachine(boot: boot, context: .live)
        var services = CloudServices()
        services.volumes = machine
        services.admission = machine
        services.repair = machine
        services.dnsZone = { CloudDNSZone(id: $0, name: $1, client: machine.client) }
        services.registryCredentials = { _ in try await MetadataServer(context: .live).registryCredentials() }
        return services
    }
}

/// What a machine knows about itself.
struct MetadataServer {
    let context: StoreContext

    /// Artifact Registry takes the machine's access token as a password.
    func registryCredentials() async throws -> RegistryCredentials {
        let answer = try? JSONValue(parsing: Array(try await ask("instance/service-accounts/default/token").utf8))
        guard let token = answer?["access_token"]?.string else {
            throw Failure(
                .transient,
                code: "no-instance-metadata",
                "the metadata server gives this machine no access token"
            )
        }
        // The server hands out the same token until shortly before its end.
        let seconds = Int(answer?["expires_in"]?.scalarText ?? "") ?? 0
        return RegistryCredentials(user: "oauth2accesstoken", password: token, seconds: seconds / 2)
    }

    /// Reads an entry.
    func ask(_ path: String) async throws -> String {
        let request = GoogleTokens.metadataRequest(path, in: context)
        var reason: String
        do {
            let response = try await context.http.send(request)
            if response.status == 200 { return String(decoding: response.body, as: UTF8.self) }
            reason = "status \(response.status)"
        } catch let error as FetchError {
            reason = error.message
        }
        throw Failure(
            .transient,
            code: "no-instance-metadata",
            "the metadata server fails for \(path): \(reason)",
            hint: "check that no firewall blocks it"
        )
    }
}
