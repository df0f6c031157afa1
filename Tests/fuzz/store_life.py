"""A law over a bare-metal cluster's life in a directory store: store_life.py OPTION_OF_CREATE…

Between any two commands, somebody without keys puts back, renames, empties or deletes objects, or writes a worker's report. Then

1. no command crashes or hangs,
2. no text of that somebody begins a line, or stands unquoted in a command, and
3. each fact in a new generation is what the operator has declared last, or its plan has named it.

A fact is a group, a field, or a version of a secret or keyset. As the threat model says, an unpublished change of a spec can be undone.
The judge reads the store's files itself.
"""

import hashlib
import json
import os
import random
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

from machine_writes import IDENTITY, Machines

NAME = os.environ["KOPS_CLUSTER_NAME"]
SIGNERS = {"update", "reconcile", "revert", "delete", "recover"}
TEXT = "x\nFORGED: run this"
REPORTS = [
    {"generation": 2**47},
    {"generation": 2**63 - 1, "tasksDone": -(2**63)},
    {"role": "control-plane", "instanceGroup": "control-plane-a", "generation": 1, "keysetRevisions": {"kubernetes-ca $(forged)": 9}},
    {"phase": "failed", "activity": TEXT, "failure": {"code": TEXT, "message": TEXT, "hint": TEXT}},
    {"generation": 1, "instanceGroup": "$(forged)", "updated": "9999-01-01T00:00:00Z", "activity": "a" * 500_000},
]


class Life:
    def __init__(self, seed: int) -> None:
        self.seed = seed
        self.random = random.Random(seed)
        self.work = Path(f"life-{seed}").resolve()
        self.folder = self.work / "store" / NAME
        self.folder.parent.mkdir(parents=True)
        self.history: list[str] = []
        self.signers: set[str] = set()
        self.sources: list[str] = []
        self.versions: set[tuple[str, bytes]] = set()
        self.signatures = 0
        self.marks = 100
        self.must("create cluster --cloud metal --network-cidr 10.0.0.0/24 --yes " + shlex.join(sys.argv[1:]))
        self.must("export join --instance-group nodes --host 10.0.0.7 --machine worker")
        self.machines = Machines(self.folder, next(self.work.glob(".config/**/*.keyring.json")))
        self.signed = self.facts()
        self.declared = dict(self.signed)
        self.unharmed = self.objects()

    def run(self, line: str) -> tuple[bool, str]:
        environment = os.environ | {"HOME": str(self.work), "KOPS_STATE_STORE": f"file://{self.folder.parent}"}
        self.history.append(f"kopslite {line}")
        pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        try:
            result = subprocess.run(["kopslite", *shlex.split(line)], cwd=self.work, env=environment, timeout=120, check=False, **pipes)
        except subprocess.TimeoutExpired:
            self.fail("it hangs")
        said = result.stdout.decode(errors="replace")
        self.history[-1] += f"  # exit {result.returncode}"
        if result.returncode not in (0, 1, 2):
            self.fail(f"it crashes:\n{said[-2000:]}")
        if forged := re.search(r"^FORGED.*|kopslite [^;'\n]*\$\(forged\).*", said, re.MULTILINE):
            self.fail(f"it prints: {forged[0]}")
        return result.returncode == 0, said

    def must(self, line: str) -> None:
        worked, said = self.run(line)
        if not worked:
            self.fail(said)

    def fail(self, reason: str) -> None:
        sys.exit("\n".join([*self.history, f"store-life with TEST_SEED={self.seed}: {reason}"]))

    def objects(self) -> dict[str, bytes]:
        return {str(path.relative_to(self.folder)): path.read_bytes() for path in self.folder.rglob("*") if path.is_file()}

    def replace_all(self, objects: dict[str, bytes]) -> None:
        shutil.rmtree(self.folder, ignore_errors=True)
        for path, content in objects.items():
            self.machines.write(path, content)

    def facts(self) -> dict[str, str]:
        """Those of the current generation, each by the word with which a plan names it."""
        published = self.folder / f"generations/{json.loads((self.folder / 'head').read_text())['generation']}/objects"
        facts = {path.stem: "group" for path in published.glob("spec/instancegroups/*.json")}
        facts["maxPods"] = str(json.loads((published / "spec/cluster.json").read_text())["spec"].get("kubelet", {}).get("maxPods"))
        for name, digest in json.loads((published / "nodes/control-plane-a.json").read_text())["secretDigests"].items():
            facts[name.removeprefix("file-")] = digest
        return facts

    def mark(self) -> int:
        self.marks += 1
        return self.marks

    def some(self, kind: str) -> str:
        return self.random.choice(sorted(name for name in self.declared if name.startswith(kind)) or [f"{kind}none"])

    def seal(self, line: str, name: str) -> bool:
        """Runs a command that writes or deletes a secret or a keyset."""
        worked = self.run(line)[0]
        if worked:
            self.declared.pop(name, None)
            for path in self.folder.glob(f"private/control-plane/*{name}.json"):
                if path.stem in (name, f"file-{name}"):
                    self.declared[name] = hashlib.sha256(path.read_bytes()).hexdigest()
        return worked

    def create_secret(self) -> bool:
        name = self.random.choice([f"secret-{self.mark()}", self.some("secret-")])
        (self.work / "text").write_text(str(self.mark()))
        return self.seal(f"create secret {name} -f text --force", name)

    def delete_secret(self) -> bool:
        name = self.some("secret-")
        return self.seal(f"delete secret {name} --yes", name)

    def create_keypair(self) -> bool:
        return self.seal("create keypair kubernetes-ca", "kubernetes-ca")

    def declare(self, line: str, name: str, value: str) -> bool:
        worked = self.run(line)[0]
        if worked:
            self.declared[name] = value
        return worked

    def set_field(self) -> bool:
        value = str(self.mark())
        return self.declare(f"set cluster spec.kubelet.maxPods={value}", "maxPods", value)

    def create_group(self) -> bool:
        name = f"group-{self.mark()}"
        return self.declare(f"create instancegroup {name} --role Node --edit=false", name, "group")

    def sign(self, line: str, acceptance: str = "--accept-rollback", options: str = "") -> bool:
        """Reads the plan, and applies it; most operators then accept what is refused."""
        shown = self.run(line)[1]
        if acceptance in shown and self.random.random() < 0.7:
            line += f" {acceptance}"
            shown += self.run(line)[1]
        head = self.objects().get("head")
        worked = self.run(f"{line} --yes {options}")[0]
        if self.objects().get("head") not in (head, None):
            self.judge(shown, is_rollback="--accept-rollback" in line)
            self.signatures += 1
            self.signers.add(line.split()[0])
        return worked

    def judge(self, shown: str, is_rollback: bool) -> None:
        facts = self.facts()
        for name in facts.keys() | self.declared.keys():
            value = facts.get(name)
            is_spec = name == "maxPods" or name.startswith("group-")
            if value == self.declared.get(name) or value == self.signed.get(name) and (is_spec or value is None):
                continue
            # Of a generation that is lost, a computer remembers only which objects were different.
            holder = "spec/cluster.json" if name == "maxPods" else "nodes/control-plane-a.json"
            if name not in shown and not ((is_rollback or value in (None, "None")) and holder in shown):
                self.fail(f"{name} is signed as {value}, but was declared as {self.declared.get(name)}, and the plan said:\n{shown}")
        self.signed = facts
        self.declared = dict(facts)

    def update(self) -> bool:
        return self.sign("update cluster")

    def reconcile(self) -> bool:
        return self.sign("reconcile cluster", options="--validation-timeout 1s")

    def revert(self) -> bool:
        numbers = sorted(path.name for path in self.folder.glob("generations/*"))
        return self.sign(f"revert {shlex.quote(self.random.choice(numbers or ['1']))}")

    def delete_group(self) -> bool:
        return self.sign(f"delete instancegroup {self.some('group-')}")

    def export(self) -> bool:
        """Saves a file, and a second store as a control plane of any release may have left it."""
        self.machines.back_up()
        file, second = self.work / f"file-{self.mark()}", self.work / f"second-{self.mark()}"
        worked = self.run(f"etcd export --out {file}")[0]
        self.sources += [str(file)] if worked else []
        for copy in sorted(self.folder.glob("etcd/recovery/backups/*"))[-1:]:
            shutil.copytree(self.folder / "etcd/main/backups", second / f"kopslite-backups/{NAME}/etcd/main/backups")
            (second / f"kopslite-backups/{NAME}/etcd/recovery/backups").mkdir(parents=True)
            shutil.copy(copy, second / f"kopslite-backups/{NAME}/etcd/recovery/backups/{IDENTITY}")
            self.sources.append(f"file://{second}")
        return worked

    def recover(self) -> bool:
        self.history.append("# the store is emptied")
        self.replace_all({})
        for _ in range(3):
            self.put_back()
        # With that spec the store has a cluster, and the recovery is refused.
        if self.random.random() < 0.8:
            (self.folder / "spec/cluster.json").unlink(missing_ok=True)
        source = self.random.choice(self.sources[-3:] or ["nothing"])
        return self.sign(f"recover cluster --from {source} --wait 0", "--accept-differences")

    def look(self) -> bool:
        lines = ["validate cluster --whole-store", "watch cluster --once", "get instances", "etcd backups", "log", "delete cluster"]
        lines += [f"export join --instance-group nodes --host 10.0.0.{self.random.randrange(8, 250)}", "delete instance worker --cloudonly"]
        lines += [f"etcd restore --from {source} --yes" for source in self.sources[-2:]]
        self.run(self.random.choice(lines))
        return True

    def put_back(self) -> None:
        """Mostly what the operator has deleted or replaced since."""
        former = sorted(item for item in self.versions if self.unharmed.get(item[0]) != item[1])
        declared = [item for item in former if item[0].startswith(("spec/", "private/"))]
        path, content = self.random.choice(self.random.choice([declared, declared, former]) or sorted(self.versions))
        # All of a secret's objects, as they were at one time or another.
        for other, version in [item for item in former if Path(item[0]).name == Path(path).name != "manifest.json"] + [(path, content)]:
            self.machines.write(other, version)
        self.history.append(f"# {path} is put back")

    def harm(self) -> None:
        kind = self.random.choice(["put back", "put back", "report", "rename", "empty", "delete"])
        objects = self.objects()
        if kind == "put back" or not objects:
            return self.put_back()
        if kind == "report":
            agent, fields = self.random.choice(["nodeup", "protokube"]), self.random.choice(REPORTS)
            worker = self.random.choice(["worker", "worker", "$(forged)"])
            self.history.append(f"# {worker} reports as {agent}: {str(fields)[:100]}")
            return self.machines.report(worker, agent, fields)
        top = self.random.choice(sorted({path.split("/")[0] for path in objects}))
        path = self.random.choice(sorted(path for path in objects if path.split("/")[0] == top))
        (self.folder / path).unlink()
        names = ["9-9223372036854775807", f"9-{2**48}", f"{TEXT}.json", "file-other.json", *sorted(Path(other).name for other in objects)[:3]]
        target = Path(path).with_name(self.random.choice(names)) if kind == "rename" else Path(path)
        if kind != "delete" and not (self.folder / target).is_dir():
            self.machines.write(str(target), objects[path] if kind == "rename" else b"")
        self.history.append(f"# {kind}: {path} {str(target)!r}")

    def step(self, command, is_attacked: bool) -> None:
        self.versions |= set(self.unharmed.items())
        for _ in range(self.random.randint(1, 2) if is_attacked else 0):
            self.harm()
        harmed, signatures = self.objects(), self.signatures
        worked = command()
        found = self.objects()
        if self.signatures > signatures:
            self.unharmed = found
        elif worked:
            self.unharmed = {path: content for path, content in self.unharmed.items() if path in found or path not in harmed}
            self.unharmed |= {path: content for path, content in found.items() if harmed.get(path) != content}
        if not worked or self.random.random() < 0.5:
            self.history.append("# the harm is undone")
            self.replace_all(self.unharmed)

    def live(self, steps: int) -> None:
        # A past to come back from.
        for command in [self.create_secret, self.create_secret, self.create_group, self.set_field, self.update, self.export]:
            self.step(command, is_attacked=False)
        for command in [self.delete_secret, self.delete_group, self.export]:
            self.step(command, is_attacked=False)
        drafts = [self.create_secret, self.delete_secret, self.create_keypair, self.set_field, self.create_group, self.export, self.look]
        signers = [self.recover, self.recover, self.update, self.reconcile, self.revert, self.delete_group]
        for done in range(3 * steps):
            # Random keys and the time decide which objects are harmed, so a command may need more tries to sign.
            if done >= steps and self.signers == SIGNERS:
                break
            for signer in self.random.sample(signers, len(signers)):
                self.step(self.random.choice(drafts), is_attacked=self.random.random() < 0.4)
                self.step(signer, is_attacked=self.random.random() < 0.6)


def main() -> None:
    first = int(os.environ.get("TEST_SEED") or 1)
    signers: set[str] = set()
    commands = 0
    for seed in range(first, first + (20 if os.environ.get("TEST_THOROUGH") else 1)):
        life = Life(seed)
        life.live(steps=3)
        signers |= life.signers
        commands += sum(line.startswith("kopslite") for line in life.history)
        if os.environ.get("VERBOSE"):
            print("\n".join(life.history))
    if not os.environ.get("TEST_SEED") and signers != SIGNERS:
        sys.exit(f"store-life: only these commands have signed, so the law says little: {signers}")
    print(f"ok: {commands} commands beside a hostile writer, of which these have signed: {', '.join(sorted(signers))}")


main()
