// SPDX-License-Identifier: Apache-2.0
import StateStore

extension StoreKey {
    /// The key of an object in a bucket; `nil` if it belongs to someone else, being outside the prefix or no valid key.
    init?(objectName name: String, below prefix: [String]) {
        let names = name.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
        guard names.starts(with: prefix), names.count > prefix.count,
            let key = try? StoreKey(parts: Array(names.dropFirst(prefix.count)))
        else { return nil }
        self = key
    }
}

extension StoreChildren {
    /// From the names in a bucket's listing with a delimiter, in which those of folders end in a slash.
    init(names: [String], after start: String) {
        self.init()
        for name in names where name.utf8.starts(with: start.utf8) {
            let rest = name.utf8.dropFirst(start.utf8.count)
            let isFolder = rest.last == UInt8(ascii: "/")
            let part = String(decoding: rest.dropLast(isFolder ? 1 : 0), as: UTF8.self)
            guard (try? StoreKey(parts: [part])) != nil else { continue }
            if isFolder { folders.insert(part) } else { objects.insert(part) }
        }
    }
}
