// SPDX-License-Identifier: Apache-2.0
import Core

extension Protokube {
    /// A command's help shows the first three lines that begin with its name.
    static let examples = HelpExamples(
        """
        run
        etcd run --once
        addons diff --channel addons.yaml --kubeconfig admin.conf
        addons apply --channel addons.yaml --kubeconfig admin.conf
        discovery key machine.key
        discovery run --state file:///srv/store --name lab.example.com --machine a --address 192.168.1.11 --directory /var/lib/discovery --key machine.key
        etcd migrate --endpoints http://10.0.0.1:2379
        etcd start --without-store --yes
        """
    )
}
