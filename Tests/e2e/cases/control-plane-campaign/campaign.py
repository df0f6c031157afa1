#!/usr/bin/env python3
"""Applies each harm, and then seeded pairs, while a writer and a Deployment use the kubeconfig's address.

The law: while a majority of the machines is sound and has booted, writes resume within 30 s; none is lost; a change that fails
reaches one machine; and the remedy that validate prints works as printed. TEST_SEED repeats an order, HARMS is a pattern for the
names of the single harms, PAIRS their number, and PAIR names one pair, as in "fatal flag+power cut".
"""
import os
import random
import re
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

sys.dont_write_bytecode = True
from harms import HARMS, look
from machines import ADDRESSES, MACHINES, answers, holders, inside, must, run, wait

WRITER = f'{os.environ["E2E_ROOT"]}/Tests/e2e/writer'
LIMIT = 30
# Longer than a kernel keeps an address that nobody renews, so that a harm has shown.
SHORTEST = 12


def await_writes(log, since):
    """Returns the longest time without a write, once they flow again."""
    def moments():
        return [moment for line in Path(log).read_text().splitlines() if (moment := float(line.split()[0])) > since]
    wait('writes resume', 120, lambda: sum(moment > max(since + SHORTEST, time.time() - 3) for moment in moments()) >= 2)
    return float(must(run(f'{WRITER} gap {log} {since}')))


def require_deployment():
    """Only working controllers, a scheduler and a node can replace the pod."""
    restart = f"""kubectl patch deployment judge -p '{{"spec": {{"template": {{"metadata": {{"annotations": {{"at": "{time.time()}"}}}}}}}}}}'"""
    wait('the Deployment is changed', 30, lambda: run(restart).returncode == 0)
    wait('the Deployment rolls out', 180, lambda: run('kubectl rollout status deployment judge --timeout 20s').returncode == 0)


def require_sound():
    for machine, address in ADDRESSES.items():
        wait(f'{machine} serves again', 240, lambda address=address: answers(address))
    wait('one machine holds the address', 30, lambda: len(holders()) == 1)


def follow_advice(harm):
    def advice():
        done = run('kopslite validate cluster', limit=120)
        text = done.stdout + done.stderr
        return done.returncode and harm.named in text and re.search(r'run (kopslite revert .*? --yes|kubectl delete \w+ [\w.-]+)', text)
    remedy = wait(f'validate names {harm.named}', 300, advice)[1]
    must(run(remedy, limit=200))
    if harm.spreads:
        look()
        must(run('kopslite validate cluster --wait 4m', limit=300))


def watch_spread(harm, reached, done):
    while harm.spreads and not done.wait(2):
        reached.update(machine for machine in MACHINES if inside(machine, harm.spreads).returncode == 0)


def suffer(harms, log):
    """Returns the longest time without a write."""
    reached = set()
    done = threading.Event()
    threading.Thread(target=watch_spread, args=(harms[0], reached, done), daemon=True).start()
    applied = []
    since = time.time()
    try:
        for harm in harms:
            machine = wait('a machine holds the address', 30, holders)[0]
            # A change in its trial has made one machine unsound already.
            if applied and harms[0].spreads and not harm.reboots:
                machine = wait('the trial begins', 90, lambda: sorted(reached))[0]
            applied.append((harm, machine))
            harm.apply(machine)
            if harm.reboots:
                since = time.time()
        await_writes(log, since)
    finally:
        for harm, machine in reversed(applied):
            harm.undo(machine)
    if harms[0].named:
        follow_advice(harms[0])
    done.set()
    assert len(reached) <= 1, f'the change has reached {sorted(reached)}'
    require_sound()
    require_deployment()
    gap = float(must(run(f'{WRITER} gap {log} {since}')))
    assert gap <= LIMIT, f'no write was acknowledged for {gap} s'
    return gap


def choose(seed):
    chance = random.Random(seed)
    named = {harm.name: harm for harm in HARMS}
    if pair := os.environ.get('PAIR'):
        return [[named[name] for name in pair.split('+')]]
    singles = [[harm] for harm in HARMS if re.search(os.environ.get('HARMS', ''), harm.name)]
    chance.shuffle(singles)
    pairs = [[first, second] for first in HARMS if first.leads_pair for second in HARMS if second.follows_in_pair]
    return singles + chance.sample(pairs, int(os.environ.get('PAIRS', '4')))


def main():
    seed = int(os.environ.get('TEST_SEED', time.time()))
    print(f'measured: TEST_SEED={seed}', flush=True)
    pod = '{"spec": {"template": {"spec": {"terminationGracePeriodSeconds": 0}}}}'
    run(f"kubectl delete namespace writer; kubectl create deployment judge --image kopslite/page:1; kubectl patch deployment judge -p '{pod}'", limit=200)
    faults = 0
    with tempfile.NamedTemporaryFile() as log, subprocess.Popen([WRITER, 'run', log.name], stdin=subprocess.PIPE, stderr=subprocess.DEVNULL) as writer:
        require_deployment()
        for harms in choose(seed):
            name = ' + '.join(harm.name for harm in harms)
            start = time.monotonic()
            try:
                gap = suffer(harms, log.name)
                print(f'measured: {name}: longest gap {gap} s, mended after {time.monotonic() - start:.0f} s', flush=True)
            except AssertionError as error:
                print(f'FAULT: {name}: {error}', flush=True)
                faults += 1
                must(run('kopslite validate cluster --wait 4m', limit=300))
        # A write that came after the listing would pass for lost.
        writer.communicate()
        print(f'measured: {must(run(f"{WRITER} account {log.name}"))}')
    must(run('kopslite validate cluster --wait 4m', limit=300))
    sys.exit(f'{faults} faults' if faults else 0)


main()
