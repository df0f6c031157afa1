// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials

extension AgentStatus {
    /// Decodes a report from the store, if asked without the ``spans``, which take most of the time.
    ///
    /// Times are ISO 8601, or seconds since 2001, the default of `JSONEncoder`.
    ///
    /// - Throws: `DecodingError` if the bytes are not a valid report.
    public init(parsing bytes: [UInt8], withSpans: Bool = true) throws {
        let decoder = JSONDecoder()
        if let key = Self.skipsSpans, !withSpans { decoder.userInfo[key] = true }
        decoder.dateDecodingStrategy = .custom { decoder in
            let container = try decoder.singleValueContainer()
            if let seconds = try? container.decode(Double.self) { return Date(timeIntervalSinceReferenceDate: seconds) }
            let text = try container.decode(String.self)
            for style in [Self.timeStyle, Date.ISO8601FormatStyle()] {
                if let time = try? style.parse(text) { return time }
            }
            throw DecodingError.dataCorruptedError(
                in: container,
                debugDescription: "\"\(text)\" is not an ISO 8601 time"
            )
        }
        self = try decoder.decodeBounded(AgentStatus.self, from: bytes)
    }

    /// The report as it is stored, with times in ISO 8601 and UTC, to the millisecond.
    public func encoded() throws -> [UInt8] {
        let encoder = JSONEncoder.sorted()
        encoder.dateEncodingStrategy = .custom { time, encoder in
            var container = encoder.singleValueContainer()
            try container.encode(Self.timeStyle.format(time))
        }
        return try [UInt8](encoder.encode(self))
    }

    private static let timeStyle = Date.ISO8601FormatStyle(includingFractionalSeconds: true)
    fileprivate static let skipsSpans = CodingUserInfoKey(rawValue: "skipsSpans")
}

extension KeyedDecodingContainer {
    /// The synthesized decoder of ``AgentStatus`` prefers this to the generic method.
    func decode(_ type: [AgentStatus.Span].Type, forKey key: Key) throws -> [AgentStatus.Span] {
        let decoder = try superDecoder(forKey: key)
        if let key = AgentStatus.skipsSpans, decoder.userInfo[key] != nil { return [] }
        return try [AgentStatus.Span](from: decoder)
    }
}
