// SPDX-License-Identifier: Apache-2.0

/// The fields of the container runtimes; ``Schema/Field`` has the notation.
enum RuntimeFields {
    static let rows = """
        containerd
            address text noop=/run/containerd/containerd.sock
            configAdditions map # Sets further values of config.toml, by their dotted keys.
            configOverride text = the file that nodeup writes # Replaces the whole text of config.toml.
            gvisor object
            installCriCtl bool noop=false harmless: only ctr is installed
            installNerdCtl bool noop=false harmless: only ctr is installed
            logLevel text shown = containerd's own # Sets the least severity that containerd logs.
            nri object = containerd's own # Configures the Node Resource Interface, through which plugins adjust containers.
            nvidiaGPU object
            packages object # Installs containerd from archives that you name.
            registryMirrors lists shown=url # Lists, by a registry's host, the URLs that are tried before it; * stands for all other registries.
            root text noop=/var/lib/containerd
            runc object # Chooses the runc that containerd uses.
            sandboxImage text shown = the pause image of the Kubernetes release # Names the image of the pods' sandboxes.
            selinuxEnabled bool = `false` # Gives containers SELinux labels.
            skipInstall bool = `false` # Uses the containerd and the unit that the machines' image already has.
            state text noop=/run/containerd
            useECRCredentialsForMirrors bool = `false` # Pulls from mirrors with the machine's credentials for its cloud's registry.
            version text shown = the distribution's # Sets the release of containerd.
        gvisor
            enabled bool
            platform text
        nri
            enabled bool = true once nri is set # Lets plugins connect to containerd.
            pluginRegistrationTimeout duration = containerd's own # Sets how long a plugin may take to register.
            pluginRequestTimeout duration = containerd's own # Sets how long a plugin may take to answer.
        nvidiaGPU
            dcgmExporter object
            enabled bool
            image text shown
            package text
        dcgmExporter
            enabled bool
        packages
            hashAmd64 text # Gives the SHA-256 of the file at urlAmd64.
            hashArm64 text # Gives the SHA-256 of the file at urlArm64.
            urlAmd64 text # Gives the URL from which amd64 machines download the program.
            urlArm64 text # Gives the URL from which arm64 machines download the program.
        runc
            packages object # Installs runc from files that you name.
            version text shown = the distribution's # Sets the release of runc.
        docker
            authorizationPlugins texts
            bridge text
            bridgeIP text
            dataRoot text
            defaultRuntime text
            defaultUlimit texts
            dns texts
            execOpt texts
            execRoot text
            experimental bool
            healthCheck bool
            hosts texts
            insecureRegistries texts
            insecureRegistry text
            ipMasq bool
            ipTables bool
            liveRestore bool
            logDriver text
            logLevel text shown
            logOpt texts
            maxConcurrentDownloads int
            maxConcurrentUploads int
            maxDownloadAttempts int
            metricsAddress text
            mtu int
            packages object
            registryMirrors texts shown=url
            runtimes texts
            selinuxEnabled bool
            skipInstall bool noop=true
            storage text
            storageOpts texts
            userNamespaceRemap text
            version text shown
        """
}
