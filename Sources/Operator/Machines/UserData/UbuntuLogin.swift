// SPDX-License-Identifier: Apache-2.0

/// The user `ubuntu` of kops' images, on an image whose user is Debian's `admin`.
enum UbuntuLogin {
    /// cloud-init has given `admin` the cloud's key before it runs scripts; a failure does not stop the script.
    private static let lines = """
        if [ -s /home/admin/.ssh/authorized_keys ] && [ ! -e /home/ubuntu/.ssh/authorized_keys ]; then
            { id ubuntu > /dev/null 2>&1 || useradd -m -U -G adm -p '*' -s /bin/bash ubuntu; } &&
                (umask 227 && echo 'ubuntu ALL=(ALL) NOPASSWD:ALL' > /etc/sudoers.d/90-kopslite-ubuntu) &&
                install -d -m 0700 -o ubuntu /home/ubuntu/.ssh &&
                install -m 0600 -o ubuntu /home/admin/.ssh/authorized_keys /home/ubuntu/.ssh ||
                echo 'kopslite: cannot add the user ubuntu; log in as admin' >&2
        fi

        """

    /// A script that first adds the user, so that a machine whose download hangs can be entered.
    static func adding(to script: String) -> String {
        let step = "\ninstall -d -m 0755 /etc/kopslite "
        return script.contains(step)
            ? script.replacing(step, with: "\n" + lines + step, maxReplacements: 1) : script + lines
    }
}
