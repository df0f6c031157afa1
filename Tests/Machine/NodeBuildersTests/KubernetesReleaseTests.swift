// SPDX-License-Identifier: Apache-2.0
import Core
import NodeBuilders
import Testing

@Suite struct KubernetesReleaseTests {
    @Test(arguments: KubernetesVersion.supportedMinors)
    func everySupportedMinorIsInTheTable(minor: Int) throws {
        let release = try KubernetesRelease("v1.\(minor).3")
        #expect(release.version.description == "1.\(minor).3")
        #expect(release.minor == minor)
        #expect(release.pauseImage.hasPrefix(release.imageRegistry + "/pause:3."))
        #expect(release.coreDNSImage.hasPrefix(release.imageRegistry + "/coredns"))
    }

    @Test(arguments: ["", "1", "v1.20", "2.20.1", "1.x.1", "1..1", "1.20.1.1", "-1.20.1", "1.²0.1", "1.30.0-rc"])
    func whatIsNoVersionIsRefused(text: String) {
        #expect(code { try KubernetesRelease(text) } == "kubernetes-version-invalid")
    }

    @Test func aPrereleaseHasItsOwnImagesAndTheRulesOfItsMinor() throws {
        let release = try KubernetesRelease("v1.35.0-alpha.1")
        #expect(release.image(of: "kube-proxy") == "registry.k8s.io/kube-proxy:v1.35.0-alpha.1")
        #expect(release.archiveImage(of: "kube-proxy") == "registry.k8s.io/kube-proxy-amd64:v1.35.0-alpha.1")
        #expect(!release.hasPodInfraContainerImageFlag)
    }

    @Test(arguments: ["1.19.16", "1.39.0", "1.0.0"])
    func otherMinorsAreRefused(text: String) {
        #expect(code { try KubernetesRelease(text) } == "kubernetes-version-unsupported")
    }

    /// A feature that was removed does not come back in a later minor version.
    @Test func changesHappenOnce() throws {
        let releases = try KubernetesVersion.supportedMinors.map { try KubernetesRelease("1.\($0).0") }
        let properties: [@Sendable (KubernetesRelease) -> Bool] = [
            \.hasDockershim, \.needsRemoteRuntimeFlag, \.hasPodInfraContainerImageFlag, \.hasInsecureComponentPort,
            { !$0.configuresRuntimeEndpoint }, { !$0.configuresTaints }, { !$0.configuresFailCgroupV1 },
            { $0.disruptionBudgetAPI == "policy/v1beta1" }, { $0.imageRegistry == "k8s.gcr.io" },
        ]
        for property in properties {
            let values = releases.map(property)
            #expect(values.first == true && values.last == false)
            #expect(values == values.sorted { $0 && !$1 })
        }
    }
}

/// The code of the ``Failure`` that `body` throws.
func code(_ body: () throws -> some Any) -> String? {
    do {
        _ = try body()
        return nil
    } catch {
        return (error as? Failure)?.code
    }
}
