"""Finds out whether a node works by using it, without kopslite."""
import json
import os
import shlex
import subprocess
import time
import uuid

CONTROL_PLANE = 'control-plane-local-a-1'
IMAGE = 'registry.k8s.io/e2e-test-images/busybox:1.36.1-1'
HOST_PORT = 18080
SERVE = 'echo here > /tmp/index.html; exec httpd -f -p 8080 -h /tmp'


def run(command, limit=60, text=''):
    environment = os.environ | {'KOPS_CLUSTER_NAME': os.environ['DEMO_NAME']}
    return subprocess.run(['timeout', str(limit), 'bash', '-c', command], input=text, capture_output=True, text=True, check=False, env=environment)


def inside(machine, script):
    container = f'^systemd-nspawn .*/{os.environ["DEMO_NAME"]}/machines/{machine}/rootfs'
    init = f'$(pgrep --parent "$(pgrep --oldest --full {shlex.quote(container)})")'
    return run(f'env --ignore-environment PATH=/usr/local/bin:/usr/sbin:/usr/bin nsenter --all --target "{init}" bash -ec {shlex.quote(script)}')


def seconds(limit, pause=8):
    """Yields the elapsed time until the limit."""
    start = time.monotonic()
    while (elapsed := int(time.monotonic() - start)) <= limit:
        yield elapsed
        time.sleep(pause)


def field(what, path):
    return run(f"kubectl get {what} --output 'jsonpath={{{path}}}'", limit=10).stdout


def workers():
    return field("nodes --selector '!node-role.kubernetes.io/control-plane'", '.items[*].metadata.name').split()


class Judge:
    def __init__(self, machine):
        self.machine = machine
        self.resident = f'resident-{machine}'
        self.declared = set()

    @staticmethod
    def dismiss_all():
        run('kubectl delete pods,services --selector judge --wait=false')

    def prepare(self):
        """Starts a pod with a host port and a Service, and takes the processes that run now for the declared ones."""
        run(f'kubectl delete pod {self.resident} --ignore-not-found')
        assert self.starts(self.resident, SERVE, [{'containerPort': 8080, 'hostPort': HOST_PORT}], limit=120), 'no pod starts'
        run(f'kubectl expose pod {self.resident} --port 8080')
        self.declared = self.processes()
        assert self.declared, 'no process runs'

    def starts(self, name, script, ports, limit):
        pod = {'apiVersion': 'v1', 'kind': 'Pod', 'metadata': {'name': name, 'labels': {'judge': name}}, 'spec': {
            'nodeName': self.machine, 'terminationGracePeriodSeconds': 1,
            'containers': [{'name': 'web', 'image': IMAGE, 'ports': ports, 'command': ['sh', '-c', script]}]}}
        run('kubectl create --validate=false --filename -', text=json.dumps(pod))
        return run(f'kubectl wait --for condition=Ready --timeout {limit}s pod/{name}', limit=limit + 10).returncode == 0

    def processes(self):
        """The command lines of the enabled services' main processes, and of the control plane."""
        script = r'''cd /etc/systemd/system/multi-user.target.wants
            for pid in $(systemctl show --value --property MainPID *.service) $(grep -lsE '^kube-(api|con|sch)' /proc/[0-9]*/comm | cut -d / -f 3); do
                [ "$pid" = 0 ] || xargs --null < /proc/$pid/cmdline || true
            done'''
        return {line for line in inside(self.machine, script).stdout.splitlines() if not line.endswith('--unattended')}

    def answers(self, address):
        other = workers()[0] if self.machine == CONTROL_PLANE else CONTROL_PLANE
        request = f'exec 3<> /dev/tcp/{address.replace(":", "/")}; printf "GET / HTTP/1.0\\n\\n" >&3; cat <&3'
        return 'here' in inside(other, f"timeout 5 bash -ec '{request}'").stdout

    def objection(self):
        """Why the node does not work; None if it does."""
        if missing := self.declared - self.processes():
            return f'this does not run: {min(missing)[:80]}'
        for path, port in (('.status.podIP', 8080), ('.status.hostIP', HOST_PORT)):
            if not (address := field(f'pod {self.resident}', path)) or not self.answers(f'{address}:{port}'):
                return f'a running pod is not reached at its {path}'
        name = f'visitor-{uuid.uuid4().hex[:8]}'
        service = field(f'service {self.resident}', '.spec.clusterIP')
        try:
            if not self.starts(name, f'timeout 3 wget -q -O - http://{service}:8080/; {SERVE}', [], limit=20):
                return 'a new pod does not start'
            if not self.answers(f'{field(f"pod {name}", ".status.podIP")}:8080'):
                return 'a new pod is not reached'
            if 'here' not in run(f'kubectl logs {name}', limit=10).stdout:
                return 'the log of a new pod does not show that it has reached a Service'
            return None
        finally:
            run(f'kubectl delete pod {name} --wait=false')
