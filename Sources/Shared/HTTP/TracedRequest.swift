// SPDX-License-Identifier: Apache-2.0
import Core

/// A request as `-v` shows it: never with its headers or its body, and only with harmless values of its query.
struct TracedRequest {
    /// The parameters whose values tell requests apart, and hold no secret.
    private static let harmless: Set<Substring> = [
        "Action", "alt", "delimiter", "dryRun", "fieldManager", "fieldSelector", "filter", "labelSelector", "limit",
        "list-type", "name", "page", "partNumber", "per_page", "prefix", "resourceVersion", "tag_name", "tags", "watch",
    ]
    /// Of an error's body, in characters.
    private static let longestAnswer = 2000

    let request: HTTPRequest
    let start = ContinuousClock.now

    func record(_ response: HTTPResponse, in trace: Trace) {
        var entry = entry("status \(response.status)")
        // Asking for what may be absent is no failure, and asking again is no retry.
        entry.hasFailed = response.status >= 400 && response.status != 404
        let names = ["request-id", "requestid", "audit-id", "uploadid"]
        let id = response.headers.first { header in names.contains(where: header.name.hasSuffix) }
        entry.requestID = id.map { String($0.value.prefix(200)) }
        trace.record(entry) {
            let text = String(decoding: response.body.prefix(1 << 16), as: UTF8.self)
            return String(Secrets.hidden(in: text, knowing: secrets).prefix(Self.longestAnswer))
        }
    }

    func record(_ error: any Error, in trace: Trace) {
        let failure = error as? FetchError
        var entry = entry(failure?.code ?? "cancelled")
        entry.hasFailed = failure != nil
        trace.record(entry) { failure?.message ?? "" }
    }

    private func entry(_ outcome: String) -> Trace.Entry {
        let shown = query.map { Self.harmless.contains($0.name) ? "\($0.name)=\($0.value)" : String($0.name) }
        var subject = "\(request.method) \(FetchError.shown(request.url))"
        if !shown.isEmpty { subject += "?" + shown.joined(separator: "&") }
        if let action { subject += " \(action)" }
        if let address = request.address { subject += " at \(address)" }
        var entry = Trace.Entry(subject, outcome, since: start)
        var hasher = Hasher()
        hasher.combine(subject)
        request.body.withUnsafeBytes { hasher.combine(bytes: $0) }
        entry.identity = hasher.finalize()
        return entry
    }

    private var query: [(name: Substring, value: Substring)] {
        Self.fields(in: request.url.drop { $0 != "?" }.dropFirst().prefix { $0 != "#" })
    }

    private func header(_ name: String) -> String {
        request.headers.first { $0.name.lowercased() == name }?.value ?? ""
    }

    private var isForm: Bool { header("content-type").hasPrefix("application/x-www-form-urlencoded") }
    private var isXML: Bool { request.body.first == UInt8(ascii: "<") }
    private var text: Substring { String(decoding: request.body, as: UTF8.self)[...] }

    /// What a call does if its URL does not say so: in a header, in a form, or as the first element of SOAP's body.
    private var action: String? {
        if !header("x-amz-target").isEmpty { return header("x-amz-target") }
        if isForm { return Self.fields(in: text).first { $0.name == "Action" }.map { String($0.value) } }
        guard isXML, request.method == "POST" else { return nil }
        let elements = text.split(separator: "<").drop { !$0.hasSuffix("Body>") }
        return elements.dropFirst().first.map { String($0.prefix { $0.isLetter || $0.isNumber || $0 == "_" }) }
    }

    /// What the request has that an error must not repeat.
    private var secrets: [String] {
        var values = query.filter { !Self.harmless.contains($0.name) }.map(\.value)
        for (name, value) in request.headers where Secrets.isName(name) {
            let words = value.split { " ,;".contains($0) }
            let assigned = words.map { $0.drop { $0 != "=" }.dropFirst().filter { $0 != "\"" }[...] }
            values += [value[...]] + (words + assigned).filter { $0.count > 6 }
        }
        if isForm {
            values += Self.fields(in: text).filter { Secrets.isName($0.name) }.map(\.value)
        } else if isXML {
            for element in text.split(separator: "<") where Secrets.isName(element.prefix { $0 != ">" }) {
                values.append(element.drop { $0 != ">" }.dropFirst())
            }
        } else if request.body.count <= 1 << 22, let json = try? JSONValue(parsing: request.body) {
            values += Self.secrets(in: json, isSecret: false)
        }
        return values.flatMap { [String($0), PercentEncoding.decode($0) ?? ""] }
    }

    private static func secrets(in json: JSONValue, isSecret: Bool) -> [Substring] {
        if let text = json.string { return isSecret ? [text[...]] : [] }
        if let items = json.array { return items.flatMap { secrets(in: $0, isSecret: isSecret) } }
        return (json.object ?? [:]).flatMap { name, value in
            // An error about an object needs its name, and a variable's value may be anything.
            let isNamedSecret = name != "metadata" && Secrets.isName(name) || name == "value"
            return secrets(in: value, isSecret: isSecret || isNamedSecret)
        }
    }

    private static func fields(in text: Substring) -> [(name: Substring, value: Substring)] {
        text.split(separator: "&").map { field in (field.prefix { $0 != "=" }, field.drop { $0 != "=" }.dropFirst()) }
    }
}
