// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials

extension JSONDecoder {
    /// Decodes a document that somebody else may have written, so that counting on from its numbers cannot overflow.
    ///
    /// Unsigned numbers are identifiers, and may have any value.
    ///
    /// - Throws: `DecodingError`, also for a count or a time beyond 2^48.
    package func decodeBounded<Value: Decodable>(_ type: Value.Type, from bytes: [UInt8]) throws -> Value {
        let value = try decode(type, from: Data(bytes))
        guard Self.isBounded(value) else {
            throw DecodingError.dataCorrupted(.init(codingPath: [], debugDescription: "a number is out of range"))
        }
        return value
    }

    private static func isBounded(_ value: Any) -> Bool {
        switch value {
        case is String: true
        case let number as Double: number.magnitude <= 0x1p48
        case let number as Int: isBounded(Double(number))
        case let number as Int64: isBounded(Double(number))
        case let time as Date: isBounded(time.timeIntervalSince1970)
        default: Mirror(reflecting: value).children.allSatisfy { isBounded($0.value) }
        }
    }
}
