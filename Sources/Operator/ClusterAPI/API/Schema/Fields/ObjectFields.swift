// SPDX-License-Identifier: Apache-2.0

/// The fields that surround the spec of every object; ``Schema/Field`` has the notation.
enum ObjectFields {
    static let rows = """
        Cluster InstanceGroup SSHCredential
            apiVersion text = required # Names the API of the file, which is \(APIObject.versions[0]).
            kind text = required # Says whether the object is a Cluster, an InstanceGroup or an SSHCredential.
            metadata object:objectMeta = required # Holds the name of the object, and the label that ties it to its cluster.
        Cluster
            spec object:cluster = required # Declares what the object should be.
        InstanceGroup
            spec object:instanceGroup = required # Declares what the object should be.
        SSHCredential
            spec object:sshCredential = required # Declares what the object should be.
        objectMeta
            annotations map # Holds notes, and the few settings that the guides name.
            creationTimestamp text # Records when kops created the object, and is kept as it is.
            generation int # Records how often kops changed the object, and is kept as it is.
            labels map # Labels the object; a group or a key names its cluster in \(ObjectMeta.clusterLabel).
            name text = required # Names the object; the name of a cluster is a DNS name with a dot.
            resourceVersion text # Makes replace refuse the file if the object has changed since it was exported.
        """
}
