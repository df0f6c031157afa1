"""The three control planes, as seen and handled without kopslite."""
import os
import re
import sys
import time

sys.path.insert(0, f'{os.environ["E2E_ROOT"]}/Tests/e2e')
from judge import inside, run

MACHINES = [f'control-plane-local-{zone}-1' for zone in 'abc']


def must(done):
    assert done.returncode == 0, f'this has failed: {done.args[-1][-200:]}: {(done.stderr or done.stdout)[-400:]}'
    return done.stdout.strip()


def wait(what, limit, condition):
    """Returns the first true result."""
    end = time.monotonic() + limit
    while not (result := condition()):
        assert time.monotonic() < end, f'not within {limit} s: {what}'
        time.sleep(1)
    return result


SHARED = re.search(r'https://([\d.]+)', must(run('kubectl config view --minify')))[1]
ADDRESSES = {machine: must(inside(machine, '. /etc/kopslite/local.env; echo ${ADDRESS%/*}')) for machine in MACHINES}


def answers(address, path='/readyz', limit=5):
    return run(f'kubectl --server https://{address} --request-timeout {limit}s get --raw {path}', limit=limit + 5).returncode == 0


def holders():
    return [machine for machine in MACHINES if inside(machine, f'ip -oneline address show to {SHARED}').stdout]


def boot_id(machine):
    return inside(machine, 'systemctl show --property UserspaceTimestampMonotonic').stdout


def cut_power(machine, action='reboot'):
    """In a container, this only kills the container's processes."""
    must(inside(machine, f'systemd-run --quiet --no-block -p ConditionVirtualization=container systemctl {action} --force --force'))


def has_booted(machine):
    return inside(machine, 'systemctl is-active protokube kubelet | grep -cx active').stdout.strip() == '2'


def reboot(machines):
    before = {machine: boot_id(machine) for machine in machines}
    for machine in machines:
        cut_power(machine)
    for machine in machines:
        wait(f'{machine} boots', 120, lambda machine=machine: boot_id(machine) not in ('', before[machine]) and has_booted(machine))


def journal(machine, since):
    return inside(machine, f'journalctl --unit protokube --output cat --since @{int(since)}').stdout


def control_groups(machine):
    container = f'^systemd-nspawn .*/{os.environ["DEMO_NAME"]}/machines/{machine}/rootfs'
    return must(run(f"cat /proc/$(pgrep --oldest --full '{container}')/cgroup"))
