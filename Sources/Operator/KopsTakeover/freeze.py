# SPDX-License-Identifier: Apache-2.0
"""Stops the API server of one of kops' control planes, and takes a snapshot of its etcd, as the orders in a bucket say.

It runs as a transient unit, whose ExecStopPost puts the API server back unless the file `fence` exists. So however this program ends,
by an order, an error or the alarm that each new order postpones, the cluster serves again.
"""
import base64
import contextlib
import errno
import glob
import hashlib
import json
import os
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import types
from typing import Any

SETTINGS = json.loads(base64.b64decode(sys.argv[-1]))
CLIENT = '/srv/kubernetes/kube-apiserver'
PIECE = 16 << 20

module = types.ModuleType('store')
exec(SETTINGS['module'], module.__dict__)  # noqa: S102 - the cloud's half of this program
folder = module.Folder(*SETTINGS['arguments'])
status: 'dict[str, Any]' = {}


def processes(name: str) -> 'list[str]':
    """The folders below /proc of the processes with a name, in containers too."""
    found = []
    for path in glob.glob('/proc/[0-9]*'):
        try:
            with open(f'{path}/comm') as file:
                if file.read().strip() == name:
                    found.append(path)
        except OSError:
            continue
    return found


def etcdctl(*arguments: str) -> str:
    """Runs the client that lies beside the running etcd."""
    programs = [f"{path}/root{os.path.dirname(os.readlink(f'{path}/exe'))}/etcdctl" for path in processes('etcd')]
    program = next((each for each in programs if os.access(each, os.X_OK)), None)
    if not program:
        raise OSError('no etcd runs here that has an etcdctl beside it')
    done = subprocess.run(
        [program, '--endpoints=https://127.0.0.1:4001', f'--cacert={CLIENT}/etcd-ca.crt', f'--cert={CLIENT}/etcd-client.crt',
         f'--key={CLIENT}/etcd-client.key', '--write-out=json', *arguments], capture_output=True, text=True, timeout=900, check=False)
    if done.returncode:
        raise OSError(f'etcdctl {arguments[0]} failed: {done.stderr.strip()[-300:]}')
    return done.stdout


def revision() -> int:
    """Reads with the quorum's consent, after which this member has every write that was ever acknowledged."""
    return int(json.loads(etcdctl('get', 'health'))['header']['revision'])


def upload(name: str, data: bytes) -> None:
    for pause in (1, 2, 4):
        try:
            folder.put(name, data)
            return
        except OSError:
            time.sleep(pause)
    folder.put(name, data)


def take_snapshot() -> None:
    try:
        least, digest, count = revision(), hashlib.sha256(), 0
        with tempfile.TemporaryDirectory(dir='/var/tmp') as directory:
            etcdctl('snapshot', 'save', f'{directory}/snapshot')
            with open(f'{directory}/snapshot', 'rb') as file:
                while piece := file.read(PIECE):
                    upload(f"{SETTINGS['attempt']}/snapshot/{count}", piece)
                    digest.update(piece)
                    count += 1
        status['snapshot'] = {'revision': least, 'sha256': digest.hexdigest(), 'pieces': count}
    except (OSError, ValueError, KeyError, subprocess.SubprocessError) as error:
        status['error'] = str(error)


def hasten(servers: 'list[str]') -> None:
    """Kills an API server that has closed its port, and would now wait half a minute for its clients' watches."""
    with socket.socket() as probe:
        probe.settimeout(1)
        if probe.connect_ex(('127.0.0.1', 443)) != errno.ECONNREFUSED:
            return
    for path in servers:
        with contextlib.suppress(ProcessLookupError):
            os.kill(int(os.path.basename(path)), signal.SIGKILL)


def follow(order: 'dict[str, Any]', snapshot: threading.Thread) -> None:
    if order['action'] == 'prepare':
        os.stat(SETTINGS['manifest'])
        revision()
    else:
        if not os.path.exists(SETTINGS['aside']):
            os.rename(SETTINGS['manifest'], SETTINGS['aside'])
        # Somebody has run kops' nodeup, so writes may have been accepted since.
        if os.path.exists(SETTINGS['manifest']):
            raise OSError(f"{SETTINGS['manifest']} has come back")
        if servers := processes('kube-apiserver'):
            hasten(servers)
            return
    if order['action'] == 'snapshot' and order['machine'] == SETTINGS['machine'] and not snapshot.ident:
        snapshot.start()
    if order['action'] == 'fence':
        signal.alarm(0)
        open(SETTINGS['fence'], 'w').close()
        status['fenced'] = True
    status['serial'] = order['serial']


def main() -> None:
    told: dict[str, Any] = {}
    serial, snapshot = None, threading.Thread(target=take_snapshot, daemon=True)
    signal.alarm(SETTINGS['patience'])
    while True:
        try:
            order = json.loads(folder.get('order.json'))
            if order['attempt'] != SETTINGS['attempt'] or order['action'] == 'thaw':
                break
            if order['serial'] != serial and not os.path.exists(SETTINGS['fence']):
                signal.alarm(SETTINGS['patience'])
            serial = order['serial']
            try:
                if status.get('serial') != serial and 'error' not in status:
                    follow(order, snapshot)
            except (OSError, ValueError, KeyError, subprocess.SubprocessError) as error:
                status['error'] = str(error)
            if (now := dict(status)) != told:
                folder.put(f"{SETTINGS['attempt']}/{SETTINGS['machine']}.json", json.dumps(now).encode())
                told = now
        except Exception as error:  # noqa: BLE001 - no fault of the bucket or the network may end a freeze that an operator relies on
            print(f'kopslite: {error}', file=sys.stderr)
        time.sleep(0.25)
    if os.path.exists(SETTINGS['fence']):
        os.remove(SETTINGS['fence'])
        upload(f"{SETTINGS['attempt']}/{SETTINGS['machine']}.json", b'{}')


main()
