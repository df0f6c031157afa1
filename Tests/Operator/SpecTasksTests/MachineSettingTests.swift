// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import NodeBuilders

/// What the fields that shape a machine do to its files and units.
struct MachineSettingTests {
    struct Effect: CustomTestStringConvertible {
        var fields = ""
        var workers = ""
        var cloud = "local"
        var role = InstanceRole.node
        /// How the ID of a task ends, and what its text then has, white space aside.
        let task: String
        var text = ""

        var testDescription: String { "\(fields)\(workers) → \(task) \(text)" }
    }

    private static let pem = "fileAssets: [{name: a, path: /srv/a.pem, content: x}]"
    private static let effects = [
        Effect(
            fields: "kubelet: {extraArgs: {--pods-per-core: 7}}",
            task: "/kubelet.service",
            text: "--pods-per-core=7"
        ),
        Effect(workers: "kubelet: {extraArgs: {a: 'b $c %d'}}", task: "/kubelet.service", text: #""--a=b$$c%%d""#),
        Effect(
            fields: "kubelet: {extraConfig: {logging: {verbosity: 3, flushFrequency: 9s}}}",
            workers: "kubelet: {extraConfig: {logging: {verbosity: 5}}}",
            task: "kubelet/config.json",
            text: #"{"flushFrequency":"9s","verbosity":5}"#
        ),
        Effect(
            fields: "kubelet: {shutdownGracePeriod: 90s}",
            task: "logind.conf.d/zz-kopslite.conf",
            text: "InhibitDelayMaxSec=90"
        ),
        Effect(fields: "kubelet: {nodeLabels: {a: b}}", task: "/kubelet.service", text: "a=b"),
        Effect(fields: "kubelet: {podInfraContainerImage: a.io/b:1}", task: "config.toml", text: "a.io/b:1"),
        Effect(
            fields:
                "\(pem), kubeAPIServer: {oidcIssuerURL: 'https://a', oidcClientID: a, oidcCAFile: /srv/a.pem, anonymousAuth: true}",
            role: .controlPlane,
            task: "/kube-apiserver.json",
            text: #""mountPath":"/srv/a.pem""#
        ),
        Effect(
            fields: "\(pem), kubeScheduler: {extraArgs: {config: /srv/a.pem}}",
            role: .controlPlane,
            task: "/kube-scheduler.json",
            text: #""mountPath":"/srv/a.pem""#
        ),
        Effect(
            fields: "kubeAPIServer: {tokenAuthFile: /srv/b}",
            role: .controlPlane,
            task: "spec.kubeAPIServer.tokenAuthFile:/srv/b"
        ),
        Effect(
            fields: "kubeAPIServer: {anonymousAuth: false}",
            role: .controlPlane,
            task: "/kube-apiserver.json",
            text: "tcpSocket"
        ),
        Effect(
            fields: "kubeAPIServer: {env: [{name: GOGC, value: 80}]}",
            role: .controlPlane,
            task: "/kube-apiserver.json",
            text: "GOGC"
        ),
        Effect(
            fields: "kubeScheduler: {maxPersistentVolumes: 9}",
            role: .controlPlane,
            task: "/kube-scheduler.json",
            text: "KUBE_MAX_PD_VOLS"
        ),
        Effect(
            fields: "authentication: {aws: {}}",
            cloud: "aws",
            role: .controlPlane,
            task: "token-webhook.json",
            text: "127.0.0.1:21362"
        ),
        Effect(
            fields: "iam: {allowContainerRegistry: true}",
            cloud: "aws",
            task: "providers/config.json",
            text: "*.dkr.ecr.*.amazonaws.com"
        ),
        Effect(
            fields: "iam: {allowContainerRegistry: true}",
            cloud: "gce",
            task: "providers/config.json",
            text: "*.pkg.dev"
        ),
        Effect(
            fields:
                "iam: {allowContainerRegistry: true}, assets: {containerRegistry: 1.dkr.ecr.eu-west-1.amazonaws.com}",
            cloud: "aws",
            task: "nodeup-sandbox.service",
            text: "1.dkr.ecr.eu-west-1.amazonaws.com/pause:"
        ),
        Effect(
            fields:
                "iam: {allowContainerRegistry: true}, containerd: {useECRCredentialsForMirrors: true, registryMirrors: {quay.io: ['https://a']}}",
            cloud: "aws",
            task: "providers/config.json",
            text: "quay.io"
        ),
        Effect(
            fields: "ntp: {managed: true}",
            cloud: "aws",
            task: "timesyncd.conf.d/kopslite.conf",
            text: "NTP=169.254.169.123"
        ),
        Effect(
            fields: "ntp: {managed: true}",
            cloud: "gce",
            task: "timesyncd.conf.d/kopslite.conf",
            text: "NTP=169.254.169.254"
        ),
        Effect(fields: "ntp: {managed: true}", task: "service:systemd-timesyncd.service"),
        Effect(fields: "updatePolicy: automatic", task: "92kopslite-updates", text: #""^containerd$";"#),
        Effect(fields: "updatePolicy: automatic", task: "package:unattended-upgrades"),
        Effect(
            fields: "updatePolicy: automatic",
            workers: "updatePolicy: external",
            task: "92kopslite-updates",
            text: #"Upgrade"0""#
        ),
        Effect(
            fields: "containerd: {nri: {pluginRequestTimeout: 2s}}",
            task: "config.toml",
            text: #"plugin_request_timeout="2s""#
        ),
        Effect(
            fields: "kubelet: {shutdownGracePeriodCriticalPods: 5s}",
            task: "kubelet/config.json",
            text: #""shutdownGracePeriod":"30s""#
        ),
        Effect(
            fields:
                "hooks: [{name: a, before: [kubelet], requires: [docker.service], roles: [Node, Bastion], manifest: ExecStart=/a}]",
            task: "service:a.service",
            text: "After=containerd.serviceBefore=kubelet.service"
        ),
        Effect(
            fields: "containerd: {version: 2.1.4}",
            task: "20-kopslite-release.conf",
            text: "/opt/containerd-release/bin/containerd"
        ),
        Effect(workers: "containerd: {runc: {version: 1.3.0}}", task: "/usr/local/bin/runc"),
        Effect(fields: "assets: {containerRegistry: a.io}", task: "config.toml", text: "a.io/pause:"),
        Effect(
            fields: "assets: {containerProxy: a.io/k}",
            role: .controlPlane,
            task: "config.toml",
            text: "a.io/k/pause:"
        ),
        Effect(
            workers:
                "volumeMounts: [{device: /dev/xvdd, filesystem: xfs, path: /srv/my-data, mountOptions: [noatime]}]",
            task: #"srv-my\x2ddata.mount"#,
            text: "What=/dev/xvddWhere=/srv/my-dataType=xfsOptions=noatime"
        ),
        Effect(
            fields: "hooks: [{manifest: ExecStart=/bin/true}]",
            task: "kops-hook-0.service",
            text: "ExecStart=/bin/true"
        ),
        Effect(
            fields: #"hooks: [{name: a.timer, useRawManifest: true, manifest: "[Timer]\nOnBootSec=1"}]"#,
            task: "a.timer",
            text: "[Timer]"
        ),
        Effect(
            fields: #"hooks: [{name: a, manifest: "Type=oneshot\nExecStart=/bin/true"}]"#,
            task: "timeout.conf",
            text: "TimeoutStartSec=5min"
        ),
        Effect(
            fields:
                #"hooks: [{name: a, execContainer: {image: busybox, command: [sh, -c, "echo $A %h\nb"]}}], assets: {containerProxy: a.io}"#,
            task: "service:a.service",
            text: #"sh-c"echo$$A%%h\nb""#
        ),
    ]

    private static func has(_ effect: Effect, fields: String, workers: String) throws -> Bool {
        let texts = try SampleNode(effect.role, of: SampleSpecs.resolved(fields, workers: workers, in: effect.cloud))
            .texts()
        return texts.contains { name, text in
            name.hasSuffix(effect.task)
                && (effect.text.isEmpty
                    || text.replacing("\\\n", with: "").filter { !$0.isWhitespace }.contains(effect.text))
        }
    }

    @Test(.tier(.integration), arguments: effects) func aFieldHasItsEffect(effect: Effect) throws {
        #expect(try Self.has(effect, fields: effect.fields, workers: effect.workers))
        #expect(try !Self.has(effect, fields: "", workers: ""))
    }

    @Test func onlyANewClusterGetsTheDefaults() throws {
        func added(_ fields: String) throws -> Set<String> {
            let cluster = try SampleSpecs.resolved(fields, in: "aws")
            return try Set(SampleNode(.node, of: cluster, isNew: true).texts().keys).subtracting(
                SampleNode(.node, of: cluster).texts().keys
            )
        }
        let names = [
            "service:systemd-timesyncd.service", "package:unattended-upgrades", "file:\(ShutdownBuilder.path)",
        ]
        #expect(try added("").isSuperset(of: names))
        #expect(try added("ntp: {managed: false}, updatePolicy: external, kubelet: {shutdownGracePeriod: 0s}") == [])
    }

    @Test func aMachineKeepsTheClockServiceThatItHas() throws {
        var node = try SampleNode(.node, of: SampleSpecs.resolved("ntp: {managed: true}", in: "aws"))
        node.inputs.facts.timeService = .chrony
        #expect(try node.texts()["file:\(TimeBuilder.chrony)"] == "server 169.254.169.123 prefer iburst\n")
        node.inputs.facts.timeService = .other
        #expect(try !node.texts().keys.contains { $0.contains("chrony") || $0.contains("timesyncd") })
    }

    @Test func anotherContainerdWaitsForADrain() throws {
        let configs = try ["", "containerd: {version: 2.1.4}"].map {
            try SampleNode(.node, of: SampleSpecs.resolved($0)).inputs.config
        }
        #expect(
            DisruptiveChange(from: configs[0], to: configs[1])
                == .drain("containerd changes from the distribution's to 2.1.4")
        )
    }

    @Test(arguments: [
        ("kubelet: {imagePullProgressDeadline: 1m}", "imagePullProgressDeadline: is not supported by kubelet 1.34.3"),
        ("kubelet: {extraArgs: {node-labels: a=b}}", "set nodeLabels in the instance group"),
        ("kubelet: {extraArgs: {max-pods: many}}", "extraArgs.max-pods: must be"),
        ("kubelet: {maxPods: 9, extraArgs: {max-pods: 10}}", "contradicts spec.kubelet.maxPods"),
        ("kubelet: {extraConfig: {cgroupDriver: cgroupfs}}", "extraConfig.cgroupDriver: is not supported"),
        (#"kubelet: {extraArgs: {a: "b\nc"}}"#, "control character"),
        ("kubeProxy: {extraArgs: {ipvs-strict-arb: true}}", "did you mean ipvs-strict-arp?"),
        ("kubeAPIServer: {authorizationMode: Webhook}", "needs authorizationWebhookConfigFile"),
        (#"kubeDNS: {externalCoreFile: ". {\n forwrd . a\n}"}"#, "did you mean forward?"),
        (#"kubeDNS: {externalCoreFile: ". {\n whoami\n"}"#, "is not closed"),
        ("kubeDNS: {stubDomains: {'a.example }': [10.0.0.2]}}", "is not a domain"),
        ("kubeDNS: {stubDomains: {a.example: ['10.0.0.2 }']}}", "is not the address of a name server"),
        ("containerd: {version: latest}", "is not a release"), ("containerd: {version: 1.5.9}", "is too old"),
        ("containerd: {packages: {urlAmd64: 'https://a/b'}}", "hashAmd64: must be a SHA-256"),
        ("assets: {containerRegistry: 'https://a.io'}", "is not a registry"),
        (
            "tasks: [{file: {path: /etc/kubernetes/pki/a, contents: b}}]",
            "spec.tasks[0]: /etc/kubernetes/pki/a is managed by nodeup"
        ),
        ("tasks: [{directory: {path: /etc, ensure: absent}}]", "is managed by nodeup"),
        ("tasks: [{sysctl: {key: net/ipv4/ip_forward, value: '0'}}]", "set it in spec.sysctlParameters"),
        ("tasks: [{fiel: {path: /a}}]", "spec.tasks[0]: "),
        ("tasks: [{directory: {path: /a}, before: [kubelet], after: [kubelet]}]", "cycle"),
        ("tasks: [{directory: {path: /a}, after: [kublet]}]", "did you mean kubelet?"),
        ("tasks: [{directory: {path: /a}}, {directory: {path: /a}}]", "a second time"),
        ("hooks: [{name: kubelet, manifest: ExecStart=/bin/true}]", "kubelet.service is managed by nodeup"),
        (
            "hooks: [{name: a, before: [b], manifest: ExecStart=/a}, {name: b, before: [a], manifest: ExecStart=/a}]",
            "cycle"
        ),
        ("kubelet: {maxPods: 9, extraConfig: {maxPods: 10}}", "extraConfig.maxPods: contradicts spec.kubelet.maxPods"),
        ("kubelet: {extraConfig: {shutdownGracePeriodCriticalPods: 60s}}", "shutdownGracePeriod must be at least"),
        ("hooks: [{name: a, manifest: echo hi}]", "without ExecStart"),
        (
            "hooks: [{name: a, before: [containerd], execContainer: {image: a}}]",
            "cannot run its container before containerd"
        ),
        (
            "containerd: {registryMirrors: {a.io: []}}, tasks: [{directory: {path: /etc/containerd/certs.d/a.io}}]",
            "is managed by nodeup"
        ),
        ("hooks: [{name: a}]", "must have either a manifest or an execContainer"),
        ("hooks: [{name: ../a, manifest: ExecStart=/a}]", "spec.hooks[0]: "),
    ])
    func badInputIsRefusedByItsName(fields: String, words: String) {
        let error = #expect(throws: (any Error).self) { try SampleSpecs.resolved(fields) }
        let said = error.map { CommandFailure.lines(of: $0).joined() } ?? ""
        #expect(said.contains(words), "\(said)")
    }
}
