"""The programs on the machines of a local cluster, and waiting for them."""
import os
import re
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path


class Process:
    """A program on one of the cluster's machines, seen from the host."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.id = folder, int(folder.name)

    @staticmethod
    def running(cluster: str, *command: str) -> list['Process']:
        found = []
        for folder in Path('/proc').glob('[0-9]*'):
            try:
                program, *words = (folder / 'cmdline').read_text().split('\0')
                if (Path(program).name, *words[:len(command) - 1]) == command and cluster in (folder / 'root/etc/hosts').read_text():
                    found.append(Process(folder))
            except OSError:
                continue
        return found

    def seconds(self) -> float:
        """Its processor time, with that of the programs that it has run."""
        return sum(map(int, (self.folder / 'stat').read_text().rpartition(')')[2].split()[11:15])) / os.sysconf('SC_CLK_TCK')

    def megabytes(self) -> float:
        """Its resident memory at the peak."""
        return int((self.folder / 'status').read_text().partition('VmHWM:')[2].split()[0]) * 1024 / 1e6

    def routes(self) -> str:
        return (self.folder / 'net/route').read_text()

    def received(self) -> dict[str, int]:
        """The bytes that each of its connections has received."""
        table = subprocess.run(['nsenter', '--target', str(self.id), '--net', 'ss', '-HOtinp'], check=True, capture_output=True, text=True).stdout
        return {line.split()[3]: int(found[1]) for line in table.splitlines()
                if f'pid={self.id},' in line and (found := re.search(r'bytes_received:(\d+)', line))}


def until(is_done: Callable[[], bool], pause: float = 0.02) -> None:
    deadline = time.monotonic() + 600
    while not is_done():
        if time.monotonic() > deadline:
            sys.exit('bench: gave up after ten minutes')
        time.sleep(pause)
