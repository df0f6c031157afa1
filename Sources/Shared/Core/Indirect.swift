// SPDX-License-Identifier: Apache-2.0

/// Keeps a large value on the heap, where copies of its owner share it until one of them changes it.
///
/// The compiler writes several functions that copy a struct member by member, and writes them again for each struct that
/// contains it. For a spec or a node's configuration, those would be a quarter of all code.
@propertyWrapper
package struct Indirect<Value> {
    private var box: [Value]

    package init(wrappedValue: Value) { box = [wrappedValue] }

    package var wrappedValue: Value {
        _read { yield box[0] }
        _modify { yield &box[0] }
    }
}

extension Indirect: Sendable where Value: Sendable {}

extension Indirect: Equatable where Value: Equatable {}

extension Indirect: Codable where Value: Codable {
    package init(from decoder: any Decoder) throws { self.init(wrappedValue: try Value(from: decoder)) }
    package func encode(to encoder: any Encoder) throws { try wrappedValue.encode(to: encoder) }
}
