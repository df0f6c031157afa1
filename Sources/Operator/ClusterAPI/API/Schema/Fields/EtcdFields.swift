// SPDX-License-Identifier: Apache-2.0

/// The fields of etcd's clusters and members; ``Schema/Field`` has the notation.
enum EtcdFields {
    static let rows = """
        etcdCluster
            backups object # Says where backups go and whether they are encrypted.
            cpuRequest quantity # Sets the share of CPU time that each member gets when others compete for it.
            enableEtcdTLS bool always=true = `true` # States that etcd uses TLS, which cannot be turned off.
            enableTLSAuth bool always=true = `true` # States that etcd's clients need certificates, which cannot be turned off.
            etcdMembers list:etcdMember = required # Lists the members, each on a control plane of its own.
            heartbeatInterval duration harmless: etcd keeps its default
            image text shown harmless: protokube runs etcd, not a container
            leaderElectionTimeout duration harmless: etcd keeps its default
            manager object # Sets the schedule of backups, and tunes etcd.
            memoryRequest quantity # Sets the memory that the kernel takes from each member last.
            name text shown = required # Names the etcd cluster, which is main or events.
            provider text shown = `Manager` # States that etcd is managed for you, which protokube always does.
            version text shown = the release that suits kubernetesVersion # Sets the release of etcd.
        backups
            backupStore text shown=url = the state store alone # Names a second store, which gets a copy of the backups.
            encrypted bool = `true` # Encrypts backups, so that access to the store is not enough to read them.
            image text shown harmless: protokube takes the backups, not a container
        etcdMember
            encryptedVolume bool for=cloud = `true` # Encrypts the member's volume.
            instanceGroup text shown = required # Names the control-plane group whose machine runs the member.
            kmsKeyId text for=cloud shown = the account's default key # Names the key that encrypts the member's volume.
            name text shown = required # Names the member within its etcd cluster.
            volumeIops int for=cloud = the least that the type has # Sets the operations per second of the member's volume.
            volumeSize int = 20 in a cloud, and \(Cluster.standardVolumeSize) for local machines # Sets the size of the member's volume in GiB.
            volumeThroughput int for=cloud = 125 for gp3 # Sets the throughput of the member's volume in MiB/s.
            volumeType text for=cloud shown = gp3 or pd-ssd where the cloud has it, or else the cloud's own # Chooses the type of the member's volume.
        manager
            backupInterval duration = `15m` # Sets the time between two backups.
            backupRetentionDays int = backups of 168 hours, 90 days and 12 months # Keeps a backup of each of so many days, and deletes older ones.
            discoveryPollInterval duration harmless: protokube manages etcd, not a container
            env list # Sets etcd's variables for tuning, such as ETCD_QUOTA_BACKEND_BYTES.
            image text shown # Is accepted from kops' files and changes nothing, because protokube manages etcd.
            listenClientHTTPURLs texts
            listenMetricsURLs texts shown=url # Lists the URLs at which each member serves its metrics and its health.
            logLevel int # Is accepted from kops' files and changes nothing, because protokube manages etcd.
        """
}
