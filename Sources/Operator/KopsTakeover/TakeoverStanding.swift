// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState

/// Where a takeover stands, and which commands may come next.
struct TakeoverStanding {
    enum Advice {
        case goOn, giveBack, finishGivingBack, bringAPIBack, check, commit, finishCommit, replaceWorkers
    }

    private let name: String
    private let situation: String
    private var advice: [Advice]

    init(of record: TakeoverRecord, named name: String) {
        self.name = name
        switch record.progress {
        case _ where record.abandonment != nil:
            situation = "\(name) is being given back to kops"
            advice = [.finishGivingBack]
        case .planned, .imported, .holding:
            situation = "kops' control planes of \(name) serve as before"
            advice = [.goOn, .giveBack]
        case .held, .freezing:
            let thaw =
                record.progress.attempt == nil
                ? "" : "; stopped API servers come back after \(Freeze.patience / 60) minutes"
            situation = "kops' control planes still run \(name), but its groups launch no machines of kops\(thaw)"
            advice = [.goOn, .giveBack]
        case .switching(_, let cutover):
            let api = cutover.outage == nil ? "may have no API until you go on" : "its API has come back"
            situation = "\(name) is in the middle of its switch, after the step \"\(record.step)\", and \(api)"
            advice = [.goOn, .giveBack]
        case .switched(let cutover):
            situation =
                "kopslite runs the control plane of \(name)"
                + (cutover.outage.map { "; its API was away for \($0) s" } ?? "")
            advice = [.check, .commit, .giveBack]
        case .committing:
            situation = "the commit of \(name) is not finished"
            advice = [.finishCommit]
        case .committed:
            situation = "\(name) is committed"
            advice = [.replaceWorkers]
        case .finished:
            situation = "\(name) has been taken over from kops"
            advice = []
        }
    }

    var lines: [String] { [situation] + commands }

    var commands: [String] { advice.map(line) }

    /// The lines that end a failure; without an API, only the way back needs nothing of what has just failed.
    func lines(after error: any Error, hasAPI: Bool?) -> [String] {
        var standing = self
        if error is TakeoverObstacle { standing.advice.removeAll { $0 == .goOn } }
        guard let hasAPI else { return standing.lines }
        if !hasAPI, !advice.contains(.commit), advice.contains(.giveBack) || advice == [.finishGivingBack] {
            standing.advice = standing.advice.filter { $0 == .goOn } + [.bringAPIBack]
        }
        return [situation, hasAPI ? "its API answers" : "its API does not answer"] + standing.commands
    }

    private func line(_ advice: Advice) -> String {
        let adopt = "kopslite adopt cluster \(name)"
        return switch advice {
        case .goOn: "to go on: \(adopt) --yes"
        case .giveBack: "to give it back to kops: \(adopt) --abandon"
        case .finishGivingBack: "to finish that: \(adopt) --abandon --yes"
        case .bringAPIBack: "to bring kops' API back: \(adopt) --abandon --yes"
        case .check: "to check it: kopslite validate cluster \(name) --wait 10m"
        case .commit: "to keep it: \(adopt) --commit"
        case .finishCommit: "to finish it: \(adopt) --commit --yes"
        case .replaceWorkers: "to replace kops' workers: \(Takeover.Stage.committed.nextCommand(for: name))"
        }
    }
}
