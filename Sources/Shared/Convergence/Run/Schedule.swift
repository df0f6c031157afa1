// SPDX-License-Identifier: Apache-2.0
import HeapModule

/// Chooses the tasks to run next: those whose dependencies have converged and whose lane is free, in order.
struct Schedule {
    private var missing: [Int]
    private var isLost: [Bool]
    private let dependants: [[Int]]
    /// Ready tasks without a lane.
    private var free: Heap<Int>
    /// Ready tasks by lane.
    private var waiting: [String: Heap<Int>] = [:]
    private var busy: Set<String> = []
    /// The free tasks that have been in a wave.
    private var checked: Set<Int> = []
    /// The tasks that are held back until ``releaseDeferred()``.
    private var deferred: Set<Int> = []
    private let lanes: [String?]
    private let mergers: [ObjectIdentifier?]

    init(dependencies: [[Int]], lanes: [String?], mergers: [ObjectIdentifier?], deferring: [Bool]) {
        missing = dependencies.map(\.count)
        isLost = [Bool](repeating: false, count: dependencies.count)
        var dependants = [[Int]](repeating: [], count: dependencies.count)
        for (place, list) in dependencies.enumerated() {
            for dependency in list { dependants[dependency].append(place) }
        }
        self.dependants = dependants
        self.lanes = lanes
        self.mergers = mergers
        free = []
        // A task's dependants come after it.
        for place in dependencies.indices.reversed()
        where deferring[place] && deferred.isSuperset(of: dependants[place]) {
            deferred.insert(place)
            missing[place] += 1
        }
        for place in dependencies.indices where missing[place] == 0 { add(place) }
    }

    /// Lets the deferred tasks run; returns whether there were any.
    mutating func releaseDeferred() -> Bool {
        defer { deferred = [] }
        for place in deferred {
            missing[place] -= 1
            if missing[place] == 0 { add(place) }
        }
        return !deferred.isEmpty
    }

    private mutating func add(_ place: Int) {
        if let lane = lanes[place] {
            waiting[lane, default: []].insert(place)
        } else {
            free.insert(place)
        }
    }

    /// Takes the ready tasks without a lane that have not been in a wave yet, if there are so many.
    mutating func takeWave(ofAtLeast count: Int) -> [Int]? {
        guard free.count - checked.count >= count else { return nil }
        let wave = free.unordered.filter { !checked.contains($0) }.sorted()
        free = Heap(checked)
        return wave
    }

    /// Makes a task of a wave ready again, to be run alone.
    mutating func putBack(_ place: Int) {
        checked.insert(place)
        free.insert(place)
    }

    /// The first task whose lane is free, with all tasks that can be combined with it.
    mutating func next() -> [Int]? {
        let lane = waiting.filter { !busy.contains($0.key) && !$0.value.isEmpty }
            .min { ($0.value.min ?? .max) < ($1.value.min ?? .max) }
        if let first = free.min, lane.map({ first < $0.value.min ?? .max }) ?? true {
            checked.remove(first)
            return free.popMin().map { [$0] }
        }
        guard let lane, let first = lane.value.min else { return nil }
        busy.insert(lane.key)
        return take(from: lane.key, first)
    }

    private mutating func take(from lane: String, _ first: Int) -> [Int] {
        guard let merger = mergers[first] else {
            _ = waiting[lane]?.popMin()
            return [first]
        }
        let ready = (waiting[lane]?.unordered ?? []).sorted()
        waiting[lane] = Heap(ready.filter { mergers[$0] != merger })
        return ready.filter { mergers[$0] == merger }
    }

    /// Frees a task's lane and the tasks that depended on it; after a failure, returns the tasks that will not be
    /// reached.
    mutating func finish(_ place: Int, succeeded: Bool) -> [Int] {
        if let lane = lanes[place] { busy.remove(lane) }
        guard succeeded else { return lose(place) }
        for dependant in dependants[place] {
            missing[dependant] -= 1
            if missing[dependant] == 0, !isLost[dependant] { add(dependant) }
        }
        return []
    }

    /// Marks the dependants of a failed task; each is returned only once, even if several of its dependencies fail.
    private mutating func lose(_ place: Int) -> [Int] {
        var lost: [Int] = []
        var stack = dependants[place]
        while let next = stack.popLast() {
            guard !isLost[next] else { continue }
            isLost[next] = true
            lost.append(next)
            stack += dependants[next]
        }
        return lost.sorted()
    }
}
