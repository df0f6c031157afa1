// SPDX-License-Identifier: Apache-2.0

/// A part of a rolling update that never blocks, so that one loop can take several machines through their turns.
struct RolloutStep {
    /// Goes as far as it can, and returns what it waits for; `nil` once it is done.
    let advance: () async throws -> String?

    /// A step that is done at the first attempt.
    static func action(_ body: @escaping () async throws -> Void) -> RolloutStep {
        RolloutStep {
            try await body()
            return nil
        }
    }

    /// A step that is made when it is reached, since it depends on those before.
    static func deferred(_ make: @escaping () -> RolloutStep) -> RolloutStep {
        var step: RolloutStep?
        return RolloutStep {
            step = step ?? make()
            return try await step?.advance()
        }
    }

    /// Steps that follow each other.
    static func sequence(_ steps: [RolloutStep]) -> RolloutStep {
        var left = steps[...]
        return RolloutStep {
            while let step = left.first {
                if let reason = try await step.advance() { return reason }
                left.removeFirst()
            }
            return nil
        }
    }

    /// Steps that run side by side, until all lanes are idle and there is none to start.
    ///
    /// - Parameters:
    ///   - count: The number of lanes.
    ///   - next: The next step for a lane, if any; it is told whether another lane is busy.
    /// - Returns: A step that waits for whatever its first busy lane does.
    static func lanes(
        _ count: Int,
        next: @escaping (_ lane: Int, _ hasCompany: Bool) async throws -> RolloutStep?
    ) -> RolloutStep {
        var lanes: [Int: RolloutStep] = [:]
        func advance(_ lane: Int) async throws -> String? {
            while true {
                if lanes[lane] == nil { lanes[lane] = try await next(lane, !lanes.isEmpty) }
                guard let step = lanes[lane] else { return nil }
                if let reason = try await step.advance() { return reason }
                lanes[lane] = nil
            }
        }
        return RolloutStep {
            var reasons: [String?] = []
            for lane in 0..<count { reasons.append(try await advance(lane)) }
            return reasons.compactMap(\.self).first
        }
    }
}
