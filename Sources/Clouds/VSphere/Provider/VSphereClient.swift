// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Core
import FoundationEssentials
import HTTP
import ObjectStores

/// Calls a vCenter by SOAP.
///
/// - Source: the vSphere Web Services API, in the version of vCenter 6.5.
struct VSphereClient: Sendable {
    struct Session: Sendable {
        let cookie: String
        let services: XMLElement
    }

    let host: String
    private let url, user, password: String
    private let trust: TLSIdentity?
    private let rest: RESTClient
    private let sessions: Memo<Session>

    var calls: CloudClient { rest.calls }

    /// The variables are those of govc.
    init(_ context: StoreContext, server: String?, sessions: Memo<Session>) throws {
        let stated = context.variable("GOVC_URL") ?? server ?? ""
        guard let parts = stated.wholeMatch(of: /(https?:\/\/)?(?:([^:]*)(?::(.*))?@)?([^\/@]+)(?:\/.*)?/),
            let user = context.variable("GOVC_USERNAME") ?? parts.2.flatMap({ PercentEncoding.decode($0) }),
            let password = context.variable("GOVC_PASSWORD") ?? parts.3.flatMap({ PercentEncoding.decode($0) })
        else {
            throw Failure.cloudDenied(
                "there are no credentials for vSphere",
                hint: "set GOVC_URL, GOVC_USERNAME and GOVC_PASSWORD"
            )
        }
        host = String(parts.4)
        url = "\(parts.1 ?? "https://")\(parts.4)/sdk"
        self.user = user
        self.password = password
        self.sessions = sessions
        let authorities = try context.variable("GOVC_TLS_CA_CERTS")?.split(separator: ":").map { path in
            guard let data = FileManager.default.contents(atPath: String(path)) else {
                throw Failure.cloudDenied("\(path) cannot be read", hint: "correct GOVC_TLS_CA_CERTS")
            }
            return String(decoding: data, as: UTF8.self)
        }
        var identity = TLSIdentity(authorities: authorities?.joined(separator: "\n") ?? "")
        identity.skipsVerification = ["1", "true"].contains(context.variable("GOVC_INSECURE")?.lowercased())
        trust = authorities != nil || identity.skipsVerification ? identity : nil
        rest = RESTClient(
            http: context.http,
            clock: context.clock,
            trustHint: "name the certificate of its CA in GOVC_TLS_CA_CERTS"
        )
    }

    /// One of the members of `ServiceContent`, such as `fileManager`.
    func service(_ name: String) async throws -> ManagedObject {
        guard let service = ManagedObject(try await session().services.first(name)) else {
            throw Failure.cloudRefused("\(host) has no \(name)", hint: "name a vCenter in GOVC_URL")
        }
        return service
    }

    /// Calls a method that may be repeated, and returns its result.
    @discardableResult
    func call(
        _ method: String,
        on object: ManagedObject,
        _ arguments: [Element?],
        isRepeatable: Bool = true
    ) async throws -> XMLElement? {
        func attempt() async throws -> XMLElement? {
            try await send(method, on: object, arguments, cookie: session().cookie, isRepeatable: isRepeatable).body
                .first("returnval")
        }
        // vCenter ends a session that has been idle, as it is during a long drain.
        do { return try await attempt() } catch let failure as Failure
            where failure.message.contains("(NotAuthenticated)")
        {
            await sessions.forget()
            return try await attempt()
        }
    }

    /// Starts a task, and returns its result once it has ended.
    @discardableResult
    func run(
        _ method: String,
        on object: ManagedObject,
        _ arguments: [Element?] = [],
        isRepeatable: Bool = false
    ) async throws -> XMLElement? {
        guard let task = ManagedObject(try await call(method, on: object, arguments, isRepeatable: isRepeatable)) else {
            throw Failure.cloudUnavailable("\(method) has started no task")
        }
        let info = try await calls.wait(upTo: .seconds(3600), because: "until the task \(method) has ended") {
            let info = try await properties(["info.state", "info.error", "info.result"], of: [task]).first?.values
            return ["success", "error"].contains(info?["info.state"]?.text) ? info : nil
        }
        guard let info else {
            throw Failure.cloudRefused(
                "\(method) has not ended in an hour",
                hint: "look at the task \(task.id) in vCenter"
            )
        }
        guard let error = info["info.error"] else { return info["info.result"] }
        throw Self.failure(of: method, error.first("fault")?.schemaType, error["localizedMessage"])
    }

    /// Some properties of objects of one type, or of those in a view, from all pages.
    func properties(
        _ paths: [String],
        of objects: [ManagedObject],
        viewing viewed: String = "VirtualMachine"
    ) async throws -> [(object: ManagedObject, values: [String: XMLElement])] {
        guard let type = objects.first?.type else { return [] }
        let isView = type == "ContainerView"
        // A view is not read itself, but followed to its machines.
        let inside = [
            Element("skip", "true"),
            Element("selectSet", type: "TraversalSpec", [Element("type", type), Element("path", "view")]),
        ]
        let filter = Element(
            "specSet",
            [
                Element(
                    "propSet",
                    [Element("type", isView ? viewed : type)] + paths.map { Element("pathSet", $0) }
                )
            ]
                + objects.map { Element("objectSet", [Element("obj", $0)] + (isView ? inside : [])) }
        )
        let collector = try await service("propertyCollector")
        var found: [XMLElement] = []
        // A token works once.
        try await calls.repeating {
            found = try await calls.list { token in
                let page =
                    if let token {
                        try await call(
                            "ContinueRetrievePropertiesEx",
                            on: collector,
                            [Element("token", token)],
                            isRepeatable: false
                        )
                    } else {
                        try await call("RetrievePropertiesEx", on: collector, [filter, Element("options", [])])
                    }
                return (page?.all("objects") ?? [], page?["token"] ?? "")
            }
        }
        return found.compactMap { content in
            let values = content.all("propSet").compactMap { property in
                property.all("val").first.map { (property["name"] ?? "", $0) }
            }
            return ManagedObject(content.all("obj").first).map { ($0, Dictionary(values) { $1 }) }
        }
    }

    /// Logs in at the first call; the cookie then stands for the user.
    func session() async throws -> Session {
        try await sessions.value {
            let answer = try await send(
                "RetrieveServiceContent",
                on: ManagedObject("ServiceInstance", "ServiceInstance"),
                []
            ).body
            guard let services = answer.first("returnval"),
                let manager = ManagedObject(services.first("sessionManager"))
            else { throw Failure.cloudRefused("\(url) is no vCenter", hint: "correct GOVC_URL") }
            let login = try await send(
                "Login",
                on: manager,
                [Element("userName", user), Element("password", password)]
            ).response
            let cookie = login.headers.filter { $0.name == "set-cookie" }.map { $0.value.prefix { $0 != ";" } }.joined(
                separator: "; "
            )
            return Session(cookie: cookie, services: services)
        }
    }

    private func send(
        _ method: String,
        on object: ManagedObject,
        _ arguments: [Element?],
        cookie: String? = nil,
        isRepeatable: Bool = true
    ) async throws -> (body: XMLElement, response: HTTPResponse) {
        let envelope = """
            <?xml version="1.0" encoding="UTF-8"?>
            <Envelope xmlns="http://schemas.xmlsoap.org/soap/envelope/" xmlns:xsd="http://www.w3.org/2001/XMLSchema" \
            xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"><Body><\(method) xmlns="urn:vim25">\
            \(([Element("_this", object)] + arguments).compactMap { $0?.xml }.joined())</\(method)></Body></Envelope>
            """
        let headers =
            [("Content-Type", "text/xml; charset=utf-8"), ("SOAPAction", "\"urn:vim25/6.5\"")]
            + (cookie.map { [("Cookie", $0)] } ?? [])
        let response = try await rest.send(
            HTTPRequest(method: "POST", url: url, headers: headers, body: Array(envelope.utf8), identity: trust),
            isRepeatable: isRepeatable
        )
        guard let body = XMLElement(parsing: response.body),
            body.first("\(method)Response") ?? body.first("faultstring") != nil
        else {
            throw Failure.cloudRefused(
                "\(url) has answered \(method) with status \(response.status), and not in SOAP",
                hint: "correct GOVC_URL"
            )
        }
        guard let reason = body.first("faultstring") else { return (body, response) }
        let fault = body.first("detail")?.children.first
        throw Self.failure(of: method, fault?.schemaType ?? fault?.name.replacing(/Fault$/, with: ""), reason.text)
    }

    private static func failure(of method: String, _ fault: String?, _ reason: String?) -> Failure {
        let message = "\(method) failed (\(fault ?? "unknown")): \(reason ?? "")"
        return switch fault {
        case "InvalidLogin", "NotAuthenticated": .cloudRefused(message, hint: "check GOVC_USERNAME and GOVC_PASSWORD")
        case "NoPermission": .cloudDenied(message, hint: "give the user that privilege")
        case "ManagedObjectNotFound", "FileNotFound": .cloudNotFound(message)
        case "DuplicateName", "FileAlreadyExists": .cloudConflict(message)
        case "FileLocked", "TaskInProgress", "ConcurrentAccess": .cloudInUse(message)
        default: .cloudRefused(message)
        }
    }
}
