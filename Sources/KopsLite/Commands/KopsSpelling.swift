// SPDX-License-Identifier: Apache-2.0

/// Rewrites what kops' parser accepts, but this program's does not.
enum KopsSpelling {
    /// kops takes these anywhere, also before the command.
    private static let movable: Set<Substring> = ["--name", "--state", "--keyring", "-o", "--output"]
    /// Flags that may be followed by `=true` or `=false`, with what stands for false.
    private static let flags: [Substring: [String]] = [
        "--yes": [], "--force": [], "--dry-run": [], "--edit": ["--no-edit"], "--cloudonly": [], "--interactive": [],
        "--bastion": [], "--full": [], "--list": [], "--detailed-exitcode": [],
        "--associate-public-ip": ["--no-associate-public-ip"], "--encrypt-etcd-storage": ["--no-encrypt-etcd-storage"],
    ]

    static func translate(_ arguments: [String]) -> [String] {
        let own = arguments.prefix { $0 != "--" }
        var rest = own.flatMap(words)[...]
        var (kept, moved) = ([String](), [String]())
        while let word = rest.popFirst() {
            if word == "-v" || word == "--v", rest.first.flatMap({ Int($0) }) != nil {
                rest.removeFirst()
            } else if movable.contains(word[...]), let value = rest.first, !value.hasPrefix("-") {
                moved += [word, rest.removeFirst()]
            } else if word.contains("="), movable.contains(word.prefix { $0 != "=" }) {
                moved.append(word)
            } else {
                kept.append(word)
            }
        }
        return kept + moved + Array(arguments[own.endIndex...])
    }

    private static func words(for word: String) -> [String] {
        // There are no levels of logging, and no kubeconfig is written without --admin.
        if word.wholeMatch(of: /--?v=?[0-9]+/) != nil || word == "--create-kube-config=false" { return [] }
        // kops takes an empty type for none that is chosen.
        if word == "--api-loadbalancer-type=" { return [] }
        if let match = word.wholeMatch(of: /-o=?(.+)/) { return ["-o", String(match.1)] }
        if let match = word.wholeMatch(of: /--admin=(.+)/) { return ["--admin", "--validity", String(match.1)] }
        guard let match = word.wholeMatch(of: /(.+)=(true|false)/), let opposite = flags[match.1] else { return [word] }
        return match.2 == "true" ? [String(match.1)] : opposite
    }
}
