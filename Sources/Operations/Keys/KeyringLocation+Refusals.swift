// SPDX-License-Identifier: Apache-2.0
import StateStore

/// The ways in which whoever writes to a store could choose an operator's keyring.
extension KeyringLocation {
    func refusalOfStoredKeyring() throws -> CommandFailure {
        CommandFailure(
            "\(store.url)/\(try layout.keyring()) is not used, since whoever can write to the store could have put it there",
            remedy:
                "pass the cluster's keyring with --keyring FILE; if an older release has kept it in the store, the next"
                + " update moves it here once a running control plane confirms it; to move it unconfirmed: kopslite toolbox"
                + " move-keyring \(layout.clusterName) --yes"
        )
    }

    /// A new keyring would sign whatever they say.
    var refusalOfPlainSpecs: CommandFailure {
        let name = layout.clusterName
        return CommandFailure(
            "the specs of \(name) were not written with a keyring, so anybody who can write to \(store.url) may have written them",
            remedy:
                "if an older release has declared the cluster, save what get all -o yaml prints, check it, delete the cluster,"
                + " and declare it again with create -f"
        )
    }

    func refusal(ofFormer path: String) -> CommandFailure {
        CommandFailure(
            "\(store.url) holds a copy of an earlier cluster named \(layout.clusterName), which was deleted or replaced",
            remedy: "check who can write to the store; if you have restored that cluster, pass --keyring \(path)"
        )
    }
}
