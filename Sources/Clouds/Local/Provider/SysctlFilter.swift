// SPDX-License-Identifier: Apache-2.0
import CLinux
import Core
import Glibc
import Processes
import SystemPackage

/// Keeps the processes of a control group from writing any sysctl with `bpf` in its name.
///
/// Those are the host's, and `kernel.unprivileged_bpf_disabled`, which Cilium and Calico set, lasts until it reboots.
/// A privileged pod mounts a `/proc` of its own, so no mount in the machine holds it back.
///
/// - Source: Linux' `Documentation/bpf/prog_cgroup_sysctl.rst` and `standardization/instruction-set.rst`.
enum SysctlFilter {
    /// More than the longest such name.
    private static let nameLength: Int16 = 48

    /// Attaches the filter for the life of a group of version 2; a kernel without such programs is left as it is.
    static func attach(to group: FilePath) throws {
        let program = instructions.withUnsafeBufferPointer { code in
            "Apache-2.0".withCString { licence in
                var load = bpf_attr()
                load.prog_type = BPF_PROG_TYPE_CGROUP_SYSCTL.rawValue
                load.expected_attach_type = BPF_CGROUP_SYSCTL.rawValue
                (load.insns, load.insn_cnt) = (UInt64(UInt(bitPattern: code.baseAddress)), UInt32(code.count))
                load.license = UInt64(UInt(bitPattern: licence))
                return kopslite_bpf(BPF_PROG_LOAD, &load)
            }
        }
        guard program >= 0 else {
            if errno == EINVAL || errno == ENOSYS { return }
            throw Failure.system(errno, "cannot load the filter of sysctls for", group)
        }
        defer { close(program) }
        let directory = try FileDescriptor.open(group, .readOnly, options: [.directory, .closeOnExec])
        try directory.closeAfter {
            var attach = bpf_attr()
            (attach.target_fd, attach.attach_bpf_fd) = (UInt32(directory.rawValue), UInt32(program))
            (attach.attach_type, attach.attach_flags) = (BPF_CGROUP_SYSCTL.rawValue, UInt32(BPF_F_ALLOW_MULTI))
            guard kopslite_bpf(BPF_PROG_ATTACH, &attach) == 0 else {
                throw Failure.system(errno, "cannot attach the filter of sysctls to", group)
            }
        }
    }

    /// Register 1 points to the request and register 10 to the stack; register 0 allows the access unless it is zero.
    private static var instructions: [bpf_insn] {
        func make(
            _ code: Int32,
            _ target: UInt8 = 0,
            _ source: UInt8 = 0,
            at offset: Int16 = 0,
            _ value: Int32 = 0
        ) -> bpf_insn {
            bpf_insn(code: UInt8(code), dst_reg: target, src_reg: source, off: offset, imm: value)
        }
        func set(_ register: UInt8, to value: Int32) -> bpf_insn { make(BPF_ALU64 | BPF_MOV, register, 0, value) }
        func answer(_ value: Int32) -> [bpf_insn] { [set(0, to: value), make(BPF_JMP | BPF_EXIT)] }

        let allowReading =
            [make(BPF_LDX | BPF_MEM | BPF_W, 0, 1), make(BPF_JMP | BPF_JNE, 0, at: 2, 0)] + answer(1)
        let clearName = stride(from: -nameLength, to: 0, by: 8).map { make(BPF_ST | BPF_MEM | BPF_DW, 10, at: $0) }
        let readName = [
            make(BPF_ALU64 | BPF_MOV | BPF_X, 2, 10), make(BPF_ALU64 | BPF_ADD, 2, 0, Int32(-nameLength)),
            set(3, to: Int32(nameLength)), set(4, to: 0),
            make(BPF_JMP | BPF_CALL, 0, 0, Int32(BPF_FUNC_sysctl_get_name.rawValue)),
        ]
        let search = (-nameLength ... -3).flatMap { (start: Int16) -> [bpf_insn] in
            // A letter that differs skips the other letters and the refusal.
            let letters = zip(Int16(0)..., "bpf".utf8).flatMap { (index: Int16, letter: UInt8) -> [bpf_insn] in
                [
                    make(BPF_LDX | BPF_MEM | BPF_B, 0, 10, at: start + index),
                    make(BPF_JMP | BPF_JNE, 0, at: 6 - 2 * index, Int32(letter)),
                ]
            }
            return letters + answer(0)
        }
        return allowReading + clearName + readName + search + answer(1)
    }
}
