// SPDX-License-Identifier: Apache-2.0
#ifndef KOPSLITE_CLINUX_H
#define KOPSLITE_CLINUX_H

// What of Linux's files is not in Swift's module of the C library: extended attributes, and kinds of file system.
#include <sys/vfs.h>
#include <sys/xattr.h>

// <sys/mman.h> declares this only for _GNU_SOURCE.
int memfd_create(const char *name, unsigned int flags);

// <stdio.h> declares this only for _GNU_SOURCE.
int renameat2(int fromDirectory, const char *from, int toDirectory, const char *to, unsigned int flags);

// The C library has no wrapper for bpf(2), and Swift cannot call syscall(2).
#include <linux/bpf.h>
#include <sys/syscall.h>
#include <unistd.h>
static inline int kopslite_bpf(enum bpf_cmd command, union bpf_attr *attributes) {
    return (int)syscall(SYS_bpf, command, attributes, sizeof *attributes);
}

// <sched.h> declares unshare(2) only for _GNU_SOURCE.
#include <linux/sched.h>
static inline int kopslite_unshare_network(void) { return (int)syscall(SYS_unshare, CLONE_NEWNET); }

#endif
