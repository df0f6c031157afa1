// SPDX-License-Identifier: Apache-2.0
// The first process of a pod: it holds the namespaces, and ends when it is told to.
#include <signal.h>

int main(void) {
    // The kernel then reaps the orphans of a pod that shares its process namespace.
    signal(SIGCHLD, SIG_IGN);
    sigset_t ends;
    sigemptyset(&ends);
    sigaddset(&ends, SIGINT);
    sigaddset(&ends, SIGTERM);
    sigprocmask(SIG_BLOCK, &ends, 0);
    int received;
    return sigwait(&ends, &received);
}
