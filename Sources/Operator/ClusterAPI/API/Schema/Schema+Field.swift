// SPDX-License-Identifier: Apache-2.0
import Core

extension Schema {
    /// All that is declared about a field, which is one row of a table in the folder `Fields`.
    ///
    /// ```
    /// kubelet = kubelet's own
    ///     maxPods int --max-pods alsoConfig # Limits the pods on a node.
    ///     readOnlyPort int --read-only-port range=0...65535 = `0` # Serves kubelet's state at this port.
    /// ```
    ///
    /// A line that is not indented names the types that have the rows below it, and after `=` the default of those that
    /// state none. A row is `NAME KIND WORD… = DEFAULT # SENTENCE`, and needs only its name and its ``Kind``. A field has a
    /// sentence if it takes effect somewhere. An `object` or a `list` has the type of its own name, or says which, as in
    /// `list:hook`. A word that ends in a colon comes last, and is followed by a phrase.
    ///
    /// | Word | Meaning |
    /// |---|---|
    /// | `shown`, `shown=FORM` | Dumps show the text, as ``Shown`` says. Otherwise they withhold it. |
    /// | `for=cloud`, `for=addon` | It is one of the ``CloudSettings``, whose meaning a cloud or the catalogue knows. |
    /// | `noop=VALUE` | This value asks for what is the case anyway, so it counts as not set. |
    /// | `harmless: REASON` | It has no effect here, and is left out with a warning. |
    /// | `unread` | It is harmless, because kops ignores it too. |
    /// | `always=VALUE` | It is unread, except that this value is true here, stays and needs no warning. |
    ///
    /// ``ComponentSetting`` has the further words for the fields of Kubernetes' components, such as their flags and rules.
    package struct Field: Sendable {
        /// The form of a value that dumps may show.
        package enum Shown: String {
            /// A name, a number, an address, a path or a choice, which is what `shown` alone means.
            case word
            case url, sysctl, tasks, patches
        }

        /// Who gives the field its meaning, if this module does not.
        enum Reader: String {
            case cloud, addon
        }

        struct UnknownWord: Error, Equatable {
            let word: String
        }

        package let kind: Kind
        /// The type of the object, or of the list's elements.
        package let type: String
        package private(set) var shown: Shown?
        private(set) var reader: Reader?
        private(set) var noop, always: JSONValue?
        /// Why the field has no effect.
        private(set) var harmlessReason: String?
        /// `nil` for a field that is supported nowhere.
        private(set) var description: FieldDescription?
        private(set) var setting: ComponentSetting?

        init(kind: Kind, type: String = "") {
            self.kind = kind
            self.type = type
        }
    }
}

extension Schema.Field {
    /// Reads a row; `standard` is the default unless it states one.
    static func parsed(_ row: String, standard: String) throws(UnknownWord) -> (name: String, field: Self) {
        let (declaration, sentence) = row.cut(at: " # ")
        let (attributes, stated) = declaration.cut(at: " = ")
        let (name, afterName) = attributes.cut(at: " ")
        let (shape, words) = (afterName ?? "").cut(at: " ")
        let (kindName, type) = shape.cut(at: ":")
        guard let kind = Schema.Kind(rawValue: kindName) else { throw UnknownWord(word: kindName) }
        var field = Self(kind: kind, type: kind == .object || kind == .list ? type ?? name : "")
        if let sentence { field.description = FieldDescription(sentence: sentence, standard: stated ?? standard) }
        if let words { try field.read(words) }
        return (name, field)
    }

    private mutating func read(_ text: String) throws(UnknownWord) {
        var rest: String? = text
        while let (word, following) = rest?.cut(at: " ") {
            let hasPhrase = word.hasSuffix(":")
            let (key, value) = hasPhrase ? (word, following) : word.cut(at: "=")
            rest = hasPhrase ? nil : following
            if take(key, value) { continue }
            var own = setting ?? ComponentSetting(kind: kind)
            guard own.take(key, value) else { throw UnknownWord(word: word) }
            setting = own
        }
    }

    /// Returns whether the word is one of those that any field can have.
    private mutating func take(_ word: String, _ value: String?) -> Bool {
        switch (word, value) {
        case ("shown", nil): shown = .word
        case ("shown", let form?) where Shown(rawValue: form) != nil: shown = Shown(rawValue: form)
        case ("for", let name?) where Reader(rawValue: name) != nil: reader = Reader(rawValue: name)
        case ("noop", let text?): noop = Self.value(text)
        case ("always", let text?): always = Self.value(text)
        case ("unread", nil): harmlessReason = HarmlessFields.unread
        case ("harmless:", let reason?): harmlessReason = reason
        default: return false
        }
        return true
    }

    private static func value(_ text: String) -> JSONValue {
        switch text {
        case "true", "false": .bool(text == "true")
        case "[]": .array([])
        case "{}": .object([:])
        case "\"\"": .string("")
        default: .string(text)
        }
    }
}

/// What a supported field does, and what holds while it is not set.
package struct FieldDescription: Sendable, Equatable {
    package let sentence: String
    /// A value in backticks, a phrase, `none` or `required`.
    package let standard: String

    /// The default, if it is one value.
    package var literal: String? {
        standard.hasPrefix("`") && standard.hasSuffix("`") ? String(standard.dropFirst().dropLast()) : nil
    }
}
