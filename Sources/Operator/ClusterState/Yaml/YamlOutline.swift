// SPDX-License-Identifier: Apache-2.0
import CYaml
import ClusterAPI

/// Checks the size and the keys of a YAML text, event by event, before a tree is built from it.
///
/// Yams has no limits: it recurses as deep as the text is nested, and hashes a key however far its aliases expand.
struct YamlOutline {
    static let depthLimit = 100
    /// The values of one object, with those that its aliases stand for.
    static let valueLimit = 50_000
    /// The largest definitions, such as Argo CD's, have a tenth of these.
    static let manifestValueLimit = 500_000
    static let documentLimit = 10_000

    /// What a node amounts to once its aliases are expanded.
    private struct Size {
        var values = 1
        var bytes = 1
        var depth = 0
        /// The text of a scalar.
        var text: String?
    }

    /// A map or a list that has not ended yet.
    private struct Level {
        let isMap: Bool
        let anchor: String?
        var size = Size()
        var children = 0
        /// The number of each key, and where each begins.
        var keys: [String: Int] = [:]
        var starts: [RepeatedKey.Position] = []
        var key = ""

        var awaitsKey: Bool { isMap && children.isMultiple(of: 2) }
    }

    private let file: String
    private let byteLimit: Int
    private let valueLimit: Int
    private var open: [Level] = []
    private var anchors: [String: Size] = [:]
    private var (line, documents, values, bytes) = (1, 0, 0, 0)
    private var column = 0

    /// Throws ``CommandFailure`` with the line and the limit; errors of syntax are left to the parser.
    static func check(_ text: String, file: String, isManifest: Bool = false) throws {
        if let key = try firstRepeatedKey(in: text, file: file, isManifest: isManifest) { throw key.refusal }
    }

    /// The same, but returns a repeated key whose earlier entry could be left out.
    static func firstRepeatedKey(in text: String, file: String, isManifest: Bool) throws -> RepeatedKey? {
        do {
            try read(text, file: file, valueLimit: isManifest ? manifestValueLimit : valueLimit)
            return nil
        } catch let key as RepeatedKey {
            return key
        }
    }

    private static func read(_ text: String, file: String, valueLimit: Int) throws {
        var outline = Self(file: file, byteLimit: 2 * text.utf8.count + (1 << 20), valueLimit: valueLimit)
        // The parser keeps pointers to itself and to its input.
        let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
        yaml_parser_initialize(parser)
        defer {
            yaml_parser_delete(parser)
            parser.deallocate()
        }
        try (Array(text.utf8) + [0]).withUnsafeBufferPointer { input in
            yaml_parser_set_input_string(parser, input.baseAddress, input.count - 1)
            var event = yaml_event_t()
            while yaml_parser_parse(parser, &event) == 1, event.type != YAML_STREAM_END_EVENT {
                defer { yaml_event_delete(&event) }
                try outline.take(event)
            }
        }
    }

    private init(file: String, byteLimit: Int, valueLimit: Int) {
        self.file = file
        self.byteLimit = byteLimit
        self.valueLimit = valueLimit
    }

    private mutating func take(_ event: yaml_event_t) throws {
        line = event.start_mark.line + 1
        column = event.start_mark.column
        switch event.type {
        case YAML_DOCUMENT_START_EVENT: try beginDocument()
        case YAML_MAPPING_START_EVENT:
            // `get -o json` prints several objects as a list.
            if open.count == 1, !open[0].isMap { try beginDocument() }
            try begin(Level(isMap: true, anchor: Self.name(event.data.mapping_start.anchor)))
        case YAML_SEQUENCE_START_EVENT:
            try begin(Level(isMap: false, anchor: Self.name(event.data.sequence_start.anchor)))
        case YAML_MAPPING_END_EVENT, YAML_SEQUENCE_END_EVENT:
            let level = open.removeLast()
            try end(level.size, anchor: level.anchor)
        case YAML_SCALAR_EVENT:
            let scalar = event.data.scalar
            let text = String(decoding: UnsafeBufferPointer(start: scalar.value, count: scalar.length), as: UTF8.self)
            let size = Size(bytes: 1 + scalar.length, text: text)
            try count(size)
            try end(size, anchor: Self.name(scalar.anchor))
        case YAML_ALIAS_EVENT:
            let size = Self.name(event.data.alias.anchor).flatMap { anchors[$0] } ?? Size(text: "")
            try count(size)
            try end(size, anchor: nil)
        default: break
        }
    }

    private mutating func beginDocument() throws {
        (documents, values) = (documents + (open.first?.children == 0 ? 0 : 1), 0)
        if documents > Self.documentLimit {
            throw refusal("has more than \(Self.documentLimit) documents", "split the file")
        }
    }

    private mutating func begin(_ level: Level) throws {
        try count(Size(depth: 1))
        open.append(level)
    }

    private mutating func count(_ size: Size) throws {
        let isKey = open.last?.awaitsKey == true
        if isKey, size.text == nil { throw refusal("a key must be text, not a list or a map", nil) }
        (values, bytes) = (values + (isKey ? 0 : size.values), bytes + size.bytes)
        if open.count + size.depth > Self.depthLimit {
            throw refusal("the document is nested deeper than \(Self.depthLimit) levels", nil)
        }
        if values > valueLimit {
            throw refusal(
                "the document is too large: it has more than \(valueLimit) values",
                "split it, or use fewer aliases"
            )
        }
        if bytes > byteLimit {
            throw refusal(
                "the file is too large: its aliases expand to more than twice its size plus 1 MiB",
                "use fewer aliases"
            )
        }
    }

    /// Adds a complete node to the map or list around it.
    private mutating func end(_ size: Size, anchor: String?) throws {
        var size = size
        if size.text == nil { size.depth = max(size.depth, 1) }
        if let anchor { anchors[anchor] = size }
        guard let last = open.indices.last else { return }
        if open[last].awaitsKey, let key = size.text {
            open[last].key = key
            let number = open[last].starts.count
            open[last].starts.append(RepeatedKey.Position(line: line - 1, column: column))
            if let earlier = open[last].keys.updateValue(number, forKey: key) {
                throw duplicate(key, from: open[last].starts[earlier], to: open[last].starts[earlier + 1])
            }
        } else {
            open[last].size.values += size.values
        }
        open[last].size.bytes += size.bytes
        open[last].size.depth = max(open[last].size.depth, size.depth + 1)
        open[last].children += 1
    }

    private func duplicate(_ key: String, from start: RepeatedKey.Position, to end: RepeatedKey.Position) -> any Error {
        let path = SpecPath(open.map { $0.isMap ? .key($0.key) : .index($0.children) })
        let isSecondObject = open.count == 1 && ["apiVersion", "kind"].contains(key)
        let failure = refusal(
            "\(path): is given twice",
            isSecondObject ? "put a line with --- before each further object" : "keep one"
        )
        // Leaving out the earlier one would lose a whole object, or what is merged.
        if isSecondObject || key == "<<" { return failure }
        return RepeatedKey(
            message: "\(file):\(line): \(path): is given twice",
            refusal: failure,
            start: start,
            end: end
        )
    }

    private func refusal(_ reason: String, _ remedy: String?) -> CommandFailure {
        CommandFailure("\(file):\(line): \(reason)", remedy: remedy)
    }

    private static func name(_ anchor: UnsafeMutablePointer<UInt8>?) -> String? { anchor.map { String(cString: $0) } }
}
