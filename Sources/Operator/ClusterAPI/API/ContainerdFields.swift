// SPDX-License-Identifier: Apache-2.0
import NodeAPI

extension ContainerdSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("configAdditions", &configAdditions)
        fields.field("configOverride", &configOverride)
        fields.field("logLevel", &logLevel)
        fields.field("registryMirrors", &registryMirrors)
        fields.field("sandboxImage", &sandboxImage)
        fields.field("selinuxEnabled", &selinuxEnabled)
        var own = release ?? ProgramRelease()
        own.walk(&fields)
        release = own == ProgramRelease() ? nil : own
        fields.field("nri", &nri)
        fields.field("runc", &runc)
        fields.field("skipInstall", &skipInstall)
        fields.field("useECRCredentialsForMirrors", &sendsCloudCredentialsToMirrors)
        fields.refuse("address", "root", "state", remedy: "keep containerd's default paths, which nodeup relies on")
    }
}

extension NRISpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("enabled", &enabled)
        fields.field("pluginRegistrationTimeout", &pluginRegistrationTimeout)
        fields.field("pluginRequestTimeout", &pluginRequestTimeout)
    }
}

extension ProgramRelease: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("packages", &packages)
        fields.field("version", &version)
    }
}

extension ProgramRelease.Files: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("hashAmd64", &hashAmd64)
        fields.field("hashArm64", &hashArm64)
        fields.field("urlAmd64", &urlAmd64)
        fields.field("urlArm64", &urlArm64)
    }
}
