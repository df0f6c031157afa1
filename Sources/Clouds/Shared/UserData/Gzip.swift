// SPDX-License-Identifier: Apache-2.0

/// Compresses small texts in the format of gzip (RFC 1952), as one block with fixed codes (RFC 1951).
///
/// zlib's output differs between its builds, and each operator would then plan another launch template.
package struct Gzip {
    /// Deflate, without a name or a time, from an unknown system.
    private var output: [UInt8] = [0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 0xFF]
    /// How many bits of the last byte are used; 0 if all are.
    private var used = 0

    package static func compress(_ input: [UInt8]) -> [UInt8] {
        var gzip = Gzip()
        gzip.put(0b011, bits: 3)
        gzip.deflate(input)
        gzip.put(symbol: 256)
        gzip.used = 0
        gzip.put(Int(checksum(of: input)), bits: 32)
        gzip.put(input.count, bits: 32)
        return gzip.output
    }

    /// Replaces what has occurred before with its length and distance.
    private mutating func deflate(_ input: [UInt8]) {
        var places: [ArraySlice<UInt8>: [Int]] = [:]
        var here = 0
        while here < input.count {
            var length = 1
            var distance = 0
            for place in places[input[here...].prefix(3), default: []].suffix(32) where here - place <= 32768 {
                let common = zip(input[place...], input[here...].prefix(257)).prefix { $0 == $1 }.count
                if common >= max(3, length) { (length, distance) = (common, here - place) }
            }
            if distance == 0 { put(symbol: Int(input[here])) } else { put(length: length, distance: distance) }
            for place in here..<here + length { places[input[place...].prefix(3), default: []].append(place) }
            here += length
        }
    }

    private mutating func put(length: Int, distance: Int) {
        let long = Self.split(length - 3, keeping: 3)
        let far = Self.split(distance - 1, keeping: 2)
        put(symbol: 257 + long.code)
        put(length - 3, bits: long.extraBits)
        put(code: far.code, bits: 5)
        put(distance - 1, bits: far.extraBits)
    }

    /// A number's leading bits and its size make up its code; the other bits follow as they are.
    private static func split(_ number: Int, keeping bits: Int) -> (code: Int, extraBits: Int) {
        let extra = max(0, number.bitWidth - number.leadingZeroBitCount - bits)
        return ((extra << (bits - 1)) + (number >> extra), extra)
    }

    private mutating func put(symbol: Int) {
        switch symbol {
        case ..<144: put(code: 0x30 + symbol, bits: 8)
        case ..<256: put(code: 0x190 + symbol - 144, bits: 9)
        case ..<280: put(code: symbol - 256, bits: 7)
        default: put(code: 0xC0 + symbol - 280, bits: 8)
        }
    }

    /// Codes start with their highest bit, numbers with their lowest.
    private mutating func put(code: Int, bits: Int) {
        for bit in (0..<bits).reversed() { put(code >> bit, bits: 1) }
    }

    private mutating func put(_ number: Int, bits: Int) {
        for bit in 0..<bits {
            if used == 0 { output.append(0) }
            output[output.count - 1] |= UInt8((number >> bit) & 1) << UInt8(used)
            used = (used + 1) % 8
        }
    }

    /// CRC-32.
    private static func checksum(of input: [UInt8]) -> UInt32 {
        var sum = UInt32.max
        for byte in input {
            sum ^= UInt32(byte)
            for _ in 0..<8 { sum = (sum >> 1) ^ ((sum & 1) * 0xEDB8_8320) }
        }
        return ~sum
    }
}
