// SPDX-License-Identifier: Apache-2.0
import Core
import Synchronization
import SystemPackage
import Testing

@testable import NodeOS
@testable import NodeProtocols

@Suite struct SystemdTests {
    @Test func onlyDeprecationsOfCtrAreLeftOutOfAFailure() {
        let start = "time=\"2026-01-01T00:00:00Z\" level=warning msg="
        #expect(UnitJournal.isNoise(start + "\"DEPRECATION: The support for cgroup v1 is deprecated\""))
        for line in [start + "\"cannot mount\"", "ctr: image not found", "DEPRECATION: this hook has ended"] {
            #expect(!UnitJournal.isNoise(line))
        }
    }

    @Test func aUnitsPropertiesBecomeItsStatus() async throws {
        var script = FakeSystemd.Script()
        let unit = "my_2dapp_40one_2eservice"
        script.strings = [
            "\(unit) LoadState": "loaded", "\(unit) ActiveState": "active", "\(unit) Id": "my-app@1.service",
            "\(unit) NeedDaemonReload": "1", "\(unit) ActiveEnterTimestampMonotonic": "18446744073709551615",
            "\(unit) FragmentPath": "/lib/systemd/system/my-app@.service",
        ]
        script.fileStates = ["my-app@1.service": "enabled"]
        try await FakeSystemd(script).serve { systemd in
            let status = try await systemd.status(of: "my-app@one.service")
            #expect(
                status
                    == UnitStatus(
                        load: "loaded",
                        active: "active",
                        file: "enabled",
                        needsReload: true,
                        activeSince: .max,
                        fragment: "/lib/systemd/system/my-app@.service",
                        isAlias: true
                    )
            )
        }
    }

    /// An alias whose unit is gone, a link that leads back to itself, and a file that cannot be parsed.
    @Test(arguments: [
        ("System.Error.ENOLINK", ""), ("System.Error.ELOOP", "bad"),
        ("org.freedesktop.DBus.Error.InconsistentMessage", "bad"),
    ])
    func aUnitFileThatCannotBeReadHasAState(error: String, state: String) async throws {
        var script = FakeSystemd.Script()
        script.refusals = ["GetUnitFileState": error]
        try await FakeSystemd(script).serve { systemd in
            let status = try await systemd.status(of: "a.service")
            #expect(status.file == state)
        }
    }

    @Test func aTemplateIsOnlyAFile() async throws {
        var script = FakeSystemd.Script()
        script.fileStates = ["a@.service": "enabled"]
        let fake = FakeSystemd(script)
        try await fake.serve { systemd in
            let template = try await systemd.status(of: "a@.service")
            #expect(template == UnitStatus(load: "loaded", active: "inactive", file: "enabled"))
            let missing = try await systemd.status(of: "b@.service")
            #expect(missing == .absent)
            try await systemd.set("a@.service", enabled: false)
        }
        #expect(fake.calls == ["DisableUnitFiles a@.service no", "DisableUnitFiles a@.service yes", "Reload"])
    }

    @Test(
        "a oneshot service has run if it was started in this boot and has ended",
        arguments: ["", "Type", "RemainAfterExit", "start"]
    )
    func jobs(without missing: String) async throws {
        var script = FakeSystemd.Script()
        script.strings = ["a_2eservice ActiveState": "inactive", "a_2eservice LoadState": "loaded"]
        script.strings["a_2eservice Type"] = missing == "Type" ? "simple" : "oneshot"
        script.strings["a_2eservice RemainAfterExit"] = missing == "RemainAfterExit" ? "1" : "0"
        script.strings["a_2eservice InactiveExitTimestampMonotonic"] = missing == "start" ? "0" : "7"
        try await FakeSystemd(script).serve { systemd in
            let status = try await systemd.status(of: "a.service")
            #expect(status.isOneshot == ["", "start"].contains(missing) && status.hasRun == missing.isEmpty)
            #expect(status.file.isEmpty && status.fragment == nil)
        }
    }

    @Test func restartsAreSystemdsOwnCount() async throws {
        var script = FakeSystemd.Script()
        script.strings = ["nodeup_2eservice NRestarts": "7"]
        try await FakeSystemd(script).serve { systemd in
            let count = try await systemd.restarts(of: "nodeup.service")
            #expect(count == 7)
        }
    }

    @Test(arguments: [UnitChange.start, .stop, .restart])
    func aJobIsStartedAndItsEndAwaited(_ change: UnitChange) async throws {
        let fake = FakeSystemd()
        try await fake.serve { try await $0.change("a.service", change) }
        let method = ["start": "StartUnit", "stop": "StopUnit", "restart": "RestartUnit"][change.rawValue] ?? ""
        let calls = ["ResetFailedUnit a.service", "\(method) a.service replace"]
        // What was stopped on purpose has not failed.
        #expect(fake.calls == (change == .stop ? calls.reversed() : calls))
    }

    @Test func aUnitWhoseConditionIsNotMetHasNotStarted() async throws {
        var script = FakeSystemd.Script()
        script.strings = ["a_2eservice ConditionTimestampMonotonic": "7"]
        let failure = await #expect(throws: Failure.self) {
            try await FakeSystemd(script).serve { try await $0.change("a.service", .start) }
        }
        #expect(failure?.code == "unit-condition")
    }

    /// systemd refuses to start a socket while its service is running, and stops a service that excludes the socket.
    @Test(arguments: ["", "Conflicts", "ConflictedBy"]) func aServiceMakesWayForItsSocket(
        exclusion: String
    ) async throws {
        var script = FakeSystemd.Script()
        script.strings = [
            "a_2esocket Triggers": "a.service", "a_2esocket ActiveState": "inactive",
            "a_2eservice ActiveState": "active", "a_2eservice LoadState": "loaded",
            "a_2esocket \(exclusion)": "a.service",
        ]
        let fake = FakeSystemd(script)
        try await fake.serve { try await $0.change("a.socket", .start) }
        let jobs = fake.calls.filter { !$0.hasPrefix("Reset") }
        let around = ["StopUnit a.service replace", "StartUnit a.socket replace", "StartUnit a.service replace"]
        #expect(jobs == (exclusion.isEmpty ? around : ["StartUnit a.socket replace"]))
    }

    @Test func aFailedJobTellsWhy() async throws {
        var script = FakeSystemd.Script()
        script.jobResult = "failed"
        script.strings = ["a_2eservice Result": "exit-code", "a_2eservice ExecMainStatus": "203"]
        try await FakeSystemd(script).serve { systemd in
            let failure = await failure { try await systemd.change("a.service", .start) }
            #expect(failure?.code == "unit-failed" && failure?.kind == .transient)
            #expect(
                failure?.message.hasPrefix("cannot start a.service: job result \"failed\", exit-code, status 203")
                    == true
            )
            #expect(failure?.hint == "see `journalctl -u a.service`")
        }
    }

    @Test func enablingForcesNothingAndReadsUnitsAgain() async throws {
        let fake = FakeSystemd()
        try await fake.serve { systemd in
            try await systemd.set("a.service", enabled: true)
            try await systemd.set("a.service", enabled: false)
        }
        #expect(
            fake.calls == [
                "EnableUnitFiles a.service no no", "Reload", "DisableUnitFiles a.service no",
                "DisableUnitFiles a.service yes", "Reload",
            ]
        )
    }

    @Test func aUnitWithoutAnInstallSectionCannotBeEnabled() async throws {
        var script = FakeSystemd.Script()
        script.carriesInstallInformation = false
        try await FakeSystemd(script).serve { systemd in
            #expect(await code { try await systemd.set("a.service", enabled: true) } == "unit-not-installable")
        }
    }

    @Test func refusalsAreTold() async throws {
        var script = FakeSystemd.Script()
        script.refusals = [
            "StartUnit": "org.freedesktop.systemd1.UnitMasked", "StopUnit": "org.freedesktop.systemd1.NoSuchUnit",
            "RestartUnit": "org.freedesktop.DBus.Error.NoReply", "DisableUnitFiles": "System.Error.ENOENT",
            "EnableUnitFiles": "org.freedesktop.systemd1.NoSuchUnit",
        ]
        let fake = FakeSystemd(script)
        try await fake.serve { systemd in
            let masked = await failure { try await systemd.change("a.service", .start) }
            #expect(masked?.code == "unit-masked" && masked?.kind == .permanent)
            #expect(masked?.message == "cannot start a.service: refused by the script")
            let silent = await failure { try await systemd.change("a.service", .restart) }
            #expect(silent?.code == "systemd-call-failed" && silent?.kind == .transient)
            #expect(await code { try await systemd.set("a.service", enabled: true) } == "unit-not-found")
            // A unit that does not exist is neither running nor enabled.
            try await systemd.change("a.service", .stop)
            try await systemd.set("a.service", enabled: false)
        }
    }

    @Test func whereNobodyListensItSaysSo() async {
        let systemd = SystemdManager(address: "unix:path=/nonexistent/socket")
        #expect(await code { _ = try await systemd.status(of: "a.service") } == "systemd-unreachable")
    }

    @Test func noStatusCanForgeAnotherVariable() {
        let sent = Mutex<[String]>([])
        let notifier = Notifier { text in sent.withLock { $0.append(text) } }
        notifier.ready("3 of 3\nREADY=0")
        notifier.status("a\r\nWATCHDOG=1")
        notifier.alive()
        notifier.stopping()
        let expected = [
            "READY=1\nSTATUS=3 of 3 READY=0", "STATUS=a WATCHDOG=1", "WATCHDOG=1", "STOPPING=1",
        ]
        #expect(sent.withLock { $0 } == expected)
    }
}
