// SPDX-License-Identifier: Apache-2.0
import HTTP
import Synchronization

@testable import CommandTesting

/// The faults that the runs of one command meet, each at most once.
final class AWSFaultSchedule: Sendable, CustomStringConvertible {
    private struct State {
        var pending: [AWSFault]
        var struck: [AWSFault] = []
        var struckInRun: [AWSFault] = []
        /// Without the reads of earlier runs.
        var calls: [AWSCall] = []
        /// The requests that are the same call when they are sent again: writes, and reads that have just failed.
        var known: [String: AWSCall] = [:]
        var isRunOver = false

        mutating func call(of request: HTTPRequest) -> AWSCall {
            if exchange(&isRunOver, with: false) {
                calls.removeAll { !$0.isWrite }
                known = known.filter(\.value.isWrite)
            }
            if let call = known.removeValue(forKey: AWSFaultSchedule.identity(of: request)) { return call }
            let scope = request.headers.first { $0.name.lowercased() == "authorization" }?.value.split(separator: "/")
            let (service, action) = (String(scope?.dropFirst(3).first ?? ""), AWSWire.action(of: request))
            let number = calls.count { $0.service == service && $0.action == action } + 1
            calls.append(AWSCall(service: service, action: action, number: number))
            return calls[calls.count - 1]
        }
    }

    private let state: Mutex<State>
    /// Whether faults go on in a run that one of them has doomed, so that no concurrent call gets past its own.
    private let sparesNone: Bool

    init(_ faults: some Sequence<AWSFault>, sparesNone: Bool = false) {
        state = Mutex(State(pending: Array(faults)))
        self.sparesNone = sparesNone
    }

    var pending: [AWSFault] { state.withLock { $0.pending } }
    var calls: [AWSCall] { state.withLock { $0.calls } }

    var description: String {
        let struck = state.withLock { $0.struck }
        guard let last = struck.last else { return "no fault" }
        return struck.count == 1 ? "\(last)" : "\(struck.count) faults up to \(last)"
    }

    /// Counts a request, and says how it fails, if it does.
    func fault(for request: HTTPRequest) -> AWSFault? {
        state.withLock { state in
            let call = state.call(of: request)
            let isEnding = !sparesNone && state.struckInRun.contains(where: \.kind.endsTheRun)
            let fault = isEnding ? nil : state.pending.first { $0.call == call }
            if call.isWrite || fault != nil { state.known[Self.identity(of: request)] = call }
            guard let fault else { return nil }
            state.pending.removeAll { $0 == fault }
            state.struck.append(fault)
            state.struckInRun.append(fault)
            return fault
        }
    }

    /// Returns the faults of the run that has just ended.
    func endRun() -> [AWSFault] {
        state.withLock { state in
            state.isRunOver = true
            return exchange(&state.struckInRun, with: [])
        }
    }

    private static func identity(of request: HTTPRequest) -> String {
        let text = request.url + AWSWire.action(of: request) + String(decoding: request.body, as: UTF8.self)
        return text.replacing(/Client(Request)?Token(=|":")[^&"]*/, with: "")
    }
}
