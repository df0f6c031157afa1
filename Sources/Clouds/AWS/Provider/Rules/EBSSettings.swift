// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// The kind of an EBS volume, with the defaults filled in.
struct EBSSettings: Sendable, Equatable {
    /// What the fields are called, which differs with the volume's use.
    struct Fields: Sendable {
        let type, iops, throughput, encryption, key: String

        static let root = Self(
            type: "rootVolumeType",
            iops: "rootVolumeIops",
            throughput: "rootVolumeThroughput",
            encryption: "rootVolumeEncryption",
            key: "rootVolumeEncryptionKey"
        )
        static let additional = Self(
            type: "type",
            iops: "iops",
            throughput: "throughput",
            encryption: "encrypted",
            key: "key"
        )
        static let etcd = Self(
            type: "volumeType",
            iops: "volumeIops",
            throughput: "volumeThroughput",
            encryption: "encryptedVolume",
            key: "kmsKeyId"
        )
    }

    let type: String
    /// `nil` for a type whose IOPS cannot be chosen.
    let iops: Int?
    /// In MiB/s; `nil` for a type whose throughput cannot be chosen.
    let throughput: Int?
    var isEncrypted: Bool
    /// The ARN of a key in KMS; `nil` for the account's default.
    let key: String?

    /// The IOPS that can be chosen, and how many of them for each GiB, by type.
    private static let provisioned: [String: (range: ClosedRange<Int>, perGiB: Int)] = [
        "gp3": (3000...80_000, 500), "io1": (100...64_000, 50), "io2": (100...256_000, 1000),
    ]
    private static let leastSizes = ["io1": 4, "io2": 4, "st1": 125, "sc1": 125]

    /// Drops the numbers that cannot be chosen for the type, which EC2 reports all the same.
    init(type: String, iops: Int?, throughput: Int?, isEncrypted: Bool, key: String?) {
        self.type = type
        self.iops = Self.provisioned[type].map { iops ?? $0.range.lowerBound }
        self.throughput = type == "gp3" ? throughput ?? 125 : nil
        self.isEncrypted = isEncrypted
        self.key = key
    }

    init(_ settings: CloudSettings, _ fields: Fields) {
        self.init(
            type: settings.text(fields.type) ?? "gp3",
            iops: settings.number(fields.iops),
            throughput: settings.number(fields.throughput),
            isEncrypted: settings.flag(fields.encryption) ?? true,
            key: settings.text(fields.key)
        )
    }

    /// What EBS does not allow for a volume of a size, in GiB.
    static func problems(of settings: CloudSettings, _ fields: Fields, size: Int, at path: SpecPath) -> [SpecProblem] {
        let volume = Self(settings, fields)
        var problems: [SpecProblem] = []
        func check(_ field: String, within range: ClosedRange<Int>?, for limit: String) {
            guard let number = settings.number(field), range?.contains(number) != true else { return }
            guard let range else {
                return problems.append(SpecProblem(path.key(field), "cannot be chosen for \(volume.type)"))
            }
            let expected = "between \(range.lowerBound) and \(range.upperBound) for \(limit)"
            problems.append(SpecProblem(path.key(field), mustBe: expected, found: "\(number)"))
        }
        let allowed = provisioned[volume.type].map { range, perGiB in
            range.lowerBound...max(range.lowerBound, min(range.upperBound, max(0, min(size, 16_384)) * perGiB))
        }
        check(fields.iops, within: allowed, for: "\(size) GiB of \(volume.type)")
        let iops = volume.iops ?? 0
        check(
            fields.throughput,
            within: volume.throughput.map { _ in 125...max(125, min(2000, iops / 4)) },
            for: "\(iops) IOPS"
        )
        if let least = leastSizes[volume.type], size < least {
            problems.append(SpecProblem(path.key(fields.type), "\(volume.type) needs \(least) GiB, found \(size)"))
        }
        if volume.key != nil, !volume.isEncrypted {
            problems.append(SpecProblem(path.key(fields.key), "has no effect while \(fields.encryption) is false"))
        }
        return problems
    }
}
