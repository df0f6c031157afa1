// SPDX-License-Identifier: Apache-2.0
import Core
import NodeAPI

/// A declared etcd cluster.
package struct EtcdClusterSpec: Sendable, Equatable {
    /// `main` or `events`; without `events`, `main` stores events too.
    package var name: String = ""
    /// The etcd release without a leading `v`.
    package var version: String?
    /// The members: 1, 3 or 5, each on its own machine.
    package var etcdMembers: [EtcdMemberSpec] = []
    package var backups: EtcdBackupSpec?
    /// The CPU time that each member gets when others compete for it, such as `200m`.
    package var cpuRequest: String?
    /// The schedule of backups.
    package var manager: EtcdManagerSpec?
    /// The memory that the kernel reclaims from each member last, such as `100Mi`.
    package var memoryRequest: String?

    package init() {}

    package init(name: String, version: String? = nil, members: [EtcdMemberSpec]) {
        self.name = name
        self.version = version
        self.etcdMembers = members
    }
}

extension EtcdClusterSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("backups", &backups)
        fields.field("cpuRequest", &cpuRequest)
        fields.field("etcdMembers", &etcdMembers)
        // protokube always manages etcd and always enables TLS, so these fields can only confirm it.
        fields.fixed("enableEtcdTLS", true)
        fields.fixed("enableTLSAuth", true)
        fields.field("manager", &manager)
        fields.field("memoryRequest", &memoryRequest)
        fields.required("name", &name)
        fields.fixed("provider", "Manager")
        fields.field("version", &version)
    }
}

/// The backup settings of an etcd cluster; backups cannot be disabled.
package struct EtcdBackupSpec: Sendable, Equatable {
    /// The location of the backups, which is always in the state store.
    package var backupStore: String?
    /// Whether backups are sealed to the operators and to control-plane machines, which test and restore them.
    ///
    /// Read access to the state store is then not enough to read a backup. The default is `true`.
    ///
    /// - Differs: kops has no such field.
    package var encrypted: Bool?

    package init() {}
}

extension EtcdBackupSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("backupStore", &backupStore)
        fields.field("encrypted", &encrypted)
        fields.remedy = "remove it, protokube takes the backups, not a container"
    }
}

/// A member of an etcd cluster, with a volume that outlives its machine.
package struct EtcdMemberSpec: Sendable, Equatable {
    /// The member's name, unique in the etcd cluster, such as `a`.
    package var name: String = ""
    /// The control-plane instance group whose machine runs it.
    package var instanceGroup: String = ""
    /// The volume's size in GiB.
    package var volumeSize: Int?
    /// The fields that depend on the cloud.
    package var cloudSettings = CloudSettings()

    package init() {}

    package init(name: String, instanceGroup: String, volumeSize: Int? = nil) {
        self.name = name
        self.instanceGroup = instanceGroup
        self.volumeSize = volumeSize
    }
}

extension EtcdMemberSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.required("instanceGroup", &instanceGroup)
        fields.required("name", &name)
        fields.field("volumeSize", &volumeSize)
        cloudSettings.walk(&fields, names: Schema.etcdMemberSettings)
    }
}
