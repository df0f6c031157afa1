// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Core
import FoundationEssentials
import HTTP
import Yams

/// The operator's way into a cloud, from an entry of `clouds.yaml` and from the variables `OS_*`.
///
/// - Source: "Configuring OpenStack SDK Applications" in openstacksdk's documentation.
struct Profile: Sendable {
    /// By the names in `clouds.yaml`, with those below `auth` at the top.
    private let values: [String: String]

    var url: String {
        let url = (values["auth_url"] ?? "").replacing("{region_name}", with: region ?? "").replacing(/\/+$/, with: "")
        return url.hasSuffix("/v3") ? url : url + "/v3"
    }
    var region: String? { values["region_name"] ?? values["regions"] }
    /// Older files say `publicURL` where the catalogue says `public`.
    var interface: String { (values["interface"] ?? values["endpoint_type"] ?? "public").replacing("URL", with: "") }

    /// The address that takes the place of the catalogue's for a type of service.
    func endpoint(of type: String) -> String? { values["\(type.replacing("-", with: "_"))_endpoint_override"] }

    init(environment: [String: String]) throws {
        var values: [String: String] = [:]
        for (name, value) in environment where name.hasPrefix("OS_") && !value.isEmpty {
            values[name.dropFirst(3).lowercased()] = value
        }
        if let cloud = values["cloud"] {
            let open = try Self.entry(cloud, in: "clouds", named: values["client_config_file"], environment)
            let secret = try Self.entry(cloud, in: "secure", named: values["client_secure_file"], environment)
            guard let open else {
                throw Failure.cloudDenied(
                    "OS_CLOUD: there is no clouds.yaml",
                    hint: "put the file into ~/.config/openstack, or name it in OS_CLIENT_CONFIG_FILE"
                )
            }
            let inherited = try (open["profile"] ?? open["cloud"]).map {
                try Self.profile($0, of: open, named: values["client_vendor_file"], environment)
            }
            // Variables that were exported for another cloud must not mix with the entry.
            let chosen = values.filter { ["region_name", "interface", "cacert"].contains($0.key) }
            values = values.filter { $0.key == "password" }.merging(inherited ?? [:]) { $1 }.merging(open) { $1 }
                .merging(secret ?? [:]) { $1 }.merging(
                    chosen
                ) { $1 }
        }
        for name in ["cacert", "cert", "key"] {
            if let home = environment["HOME"] { values[name] = values[name]?.replacing(/^~(?=\/)/, with: home) }
        }
        self.values = values
        guard values["auth_url"] != nil,
            values["username"] ?? values["user_id"] ?? values["application_credential_id"] ?? values["token"] != nil,
            values["application_credential_secret"] ?? values["password"] ?? values["token"] != nil
        else {
            throw Failure.cloudDenied(
                "there are no credentials for OpenStack",
                hint:
                    "name an entry of clouds.yaml in OS_CLOUD, or set OS_AUTH_URL with OS_APPLICATION_CREDENTIAL_ID and OS_APPLICATION_CREDENTIAL_SECRET, or with OS_USERNAME and OS_PASSWORD"
            )
        }
    }

    /// The body of the request for a token.
    var login: JSONValue {
        var user = identifier("user", name: values["username"])
        // An application credential has its project already, and Keystone refuses a scope beside it.
        if let secret = values["application_credential_secret"] {
            var credential = identifier("application_credential", name: values["application_credential_name"])
            credential["domain"] = nil
            credential["secret"] = .string(secret)
            if credential["id"] == nil { credential["user"] = user }
            return [
                "auth": ["identity": ["methods": ["application_credential"], "application_credential": credential]]
            ]
        }
        user["password"] = values["password"].map(JSONValue.string)
        let identity: JSONValue =
            values["password"] == nil
            ? ["methods": ["token"], "token": ["id": .string(values["token"] ?? "")]]
            : ["methods": ["password"], "password": ["user": user]]
        let project =
            values["project_id"] == nil ? values["tenant_id"].map { JSONValue.object(["id": .string($0)]) } : nil
        return [
            "auth": [
                "identity": identity,
                "scope": [
                    "project": project ?? identifier("project", name: values["project_name"] ?? values["tenant_name"])
                ],
            ]
        ]
    }

    /// Whom to trust; `nil` for the system's authorities.
    func trust(skippingVerification: Bool) throws -> TLSIdentity? {
        var identity = TLSIdentity(authorities: try values["cacert"].map(Self.text) ?? "")
        identity.certificate = try values["cert"].map(Self.text)
        identity.privateKey = try (values["key"] ?? values["cert"]).map(Self.text)
        identity.usesSystemAuthorities = values["cacert"] == nil
        identity.skipsVerification =
            skippingVerification || values["verify"]?.lowercased() == "false"
            || ["true", "1"].contains(values["insecure"]?.lowercased())
        return identity.usesSystemAuthorities && !identity.skipsVerification && identity.certificate == nil
            ? nil : identity
    }

    /// A user, a project or a credential by its ID, or else by its name in a domain.
    private func identifier(_ kind: String, name: String?) -> JSONValue {
        if let id = values["\(kind)_id"] { return ["id": .string(id)] }
        let names = [
            "\(kind)_domain_id", "\(kind)_domain_name", "domain_id", "domain_name", "user_domain_id",
            "user_domain_name",
        ]
        let domain = names.first { values[$0] != nil }.map {
            JSONValue.object([$0.hasSuffix("id") ? "id" : "name": .string(values[$0] ?? "")])
        }
        return [
            "name": .string(name ?? ""), "domain": domain ?? ["id": .string(values["default_domain"] ?? "default")],
        ]
    }

    /// The settings that an entry takes from `clouds-public.yaml`; those that are built into openstacksdk are not known here.
    private static func profile(
        _ name: String,
        of entry: [String: String],
        named: String?,
        _ environment: [String: String]
    ) throws -> [String: String] {
        if let found = try Self.entry(name, in: "clouds-public", named: named, environment) { return found }
        guard entry["auth_url"] == nil else { return [:] }
        throw Failure.cloudDenied(
            "clouds.yaml names the profile \(name), which no clouds-public.yaml has",
            hint: "put that file beside it, or add the cloud's auth_url to the entry"
        )
    }

    /// A cloud's entry in the first file of that name, in openstacksdk's order; `nil` if there is no such file.
    private static func entry(
        _ cloud: String,
        in file: String,
        named: String?,
        _ environment: [String: String]
    ) throws -> [String: String]? {
        let folders = [
            ".",
            (environment["XDG_CONFIG_HOME"] ?? environment["HOME"].map { "\($0)/.config" }).map { "\($0)/openstack" },
            "/etc/openstack",
        ].compactMap(\.self)
        let paths = folders.flatMap { folder in ["yaml", "yml", "json"].map { "\(folder)/\(file).\($0)" } }
        guard let path = named ?? paths.first(where: FileManager.default.fileExists) else { return nil }
        let text = try text(at: path)
        // The parser's message would quote a line, and with it a password.
        guard let root = try? Yams.compose(yaml: text.withoutByteOrderMark) else {
            throw Failure.cloudDenied(
                "\(path) is not valid YAML",
                hint: "check it with openstack --os-cloud \(cloud) token issue"
            )
        }
        let found = root[file == "clouds-public" ? "public-clouds" : "clouds"]?[cloud]
        guard found == nil, file == "clouds" else { return found.map(flattened) }
        let names = root["clouds"]?.mapping?.compactMap { $0.key.scalar?.string } ?? []
        throw Failure.cloudDenied(
            "OS_CLOUD: \(path) has no cloud \(cloud)",
            hint: "use one of \(names.joined(separator: ", "))"
        )
    }

    /// Every value stays text, since a password may look like a number.
    private static func flattened(_ node: Node) -> [String: String] {
        var own: [String: String] = [:]
        var inherited: [String: String] = [:]
        for (key, value) in node.mapping ?? [:] {
            let name = (key.scalar?.string ?? "").replacing("-", with: "_")
            if let text = value.scalar?.string, !text.isEmpty { own[name] = text }
            // The first region is the default.
            if name == "regions", let first = value.sequence?.first {
                own[name] = (first["name"] ?? first).scalar?.string
            }
            if name == "auth" { own.merge(flattened(value)) { $1 } }
            // YAML's merge key, with which several entries share settings.
            if name == "<<" {
                for part in value.sequence.map(Array.init) ?? [value] {
                    inherited.merge(flattened(part)) { first, _ in first }
                }
            }
        }
        return inherited.merging(own) { $1 }
    }

    private static func text(at path: String) throws -> String {
        guard let data = FileManager.default.contents(atPath: path) else {
            throw Failure.cloudDenied("\(path) cannot be read", hint: "correct clouds.yaml, or the variables OS_*")
        }
        return String(decoding: data, as: UTF8.self)
    }
}
