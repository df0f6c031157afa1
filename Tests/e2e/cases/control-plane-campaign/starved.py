#!/usr/bin/env python3
"""Holds each control plane to a fifth of a core for ten minutes, or for SECONDS_STARVED.

No agent may stop or withdraw anything, and the shared address has to answer as often as a machine's own.
"""
import os
import re
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.dont_write_bytecode = True
from machines import (
    ADDRESSES,
    MACHINES,
    SHARED,
    answers,
    control_groups,
    inside,
    journal,
    must,
    run,
)

STARTS = 'systemctl show --property ExecMainStartTimestampMonotonic etcd-main etcd-events kubelet containerd protokube'


def limit(machine, microseconds):
    """Sets the time that a machine gets of every 100 ms; `None` for all of it."""
    name = re.search(r'kopslite-[\w-]+', control_groups(machine))[0]
    groups = [Path(root, name) for root in ('/sys/fs/cgroup', '/sys/fs/cgroup/cpu')]
    files = {(group / name).resolve() for group in groups for name in ('cpu.max', 'cpu.cfs_quota_us') if (group / name).exists()}
    assert len(files) == 1, f'{machine} has no control group of its own: {files}'
    file = files.pop()
    file.write_text(str(microseconds or ('max' if file.name == 'cpu.max' else -1)))


def main():
    since = time.time()
    starts = [must(inside(machine, STARTS)) for machine in MACHINES]
    places = {'shared': SHARED} | ADDRESSES
    answered = dict.fromkeys(places, 0)
    rounds = 0
    try:
        for machine in MACHINES:
            limit(machine, 20000)
        with ThreadPoolExecutor(len(places)) as pool:
            while time.time() < since + int(os.environ.get('SECONDS_STARVED', '600')):
                results = pool.map(lambda address: answers(address, '/api/v1/namespaces/default', limit=15), places.values())
                for name, result in zip(places, results, strict=True):
                    answered[name] += result
                rounds += 1
                time.sleep(2)
    finally:
        for machine in MACHINES:
            limit(machine, None)
    print(f'measured: answers in {rounds} rounds on a fifth of a core: {answered}')
    deeds = [line for machine in MACHINES for line in journal(machine, since).splitlines() if re.search('released|withdrew|handed|restarting|going back', line)]
    assert not deeds, deeds
    assert starts == [must(inside(machine, STARTS)) for machine in MACHINES], 'a service has been restarted'
    assert answered['shared'] >= max(1, min(answered[machine] for machine in MACHINES))
    must(run('kopslite validate cluster --wait 4m', limit=300))


main()
