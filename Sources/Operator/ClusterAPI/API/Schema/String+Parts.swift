// SPDX-License-Identifier: Apache-2.0
import Glibc

/// Every command reads the tables of fields at its start, and the standard library's `split` is too slow for that.
extension String {
    /// The texts before and after the first separator; without one, there is nothing after it.
    func cut(at separator: StaticString) -> (head: String, tail: String?) {
        withCString { start in
            guard let found = separator.place(in: start) else { return (self, nil) }
            return (String(from: start, to: found), String(cString: found + separator.utf8CodeUnitCount))
        }
    }

    /// The texts between the separators, without empty ones.
    func parts(between separator: StaticString) -> [String] {
        withCString { start in
            var parts: [String] = []
            var rest = start
            while let found = separator.place(in: rest) {
                if found != rest { parts.append(String(from: rest, to: found)) }
                rest = found + separator.utf8CodeUnitCount
            }
            if rest.pointee != 0 { parts.append(String(cString: rest)) }
            return parts
        }
    }

    private init(from start: UnsafePointer<CChar>, to end: UnsafePointer<CChar>) {
        self.init(decoding: UnsafeRawBufferPointer(start: start, count: end - start), as: UTF8.self)
    }
}

extension StaticString {
    fileprivate func place(in text: UnsafePointer<CChar>) -> UnsafePointer<CChar>? {
        UnsafePointer(strstr(text, UnsafeRawPointer(utf8Start).assumingMemoryBound(to: CChar.self)))
    }
}
