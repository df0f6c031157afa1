"""What happens to three control planes. Each harm gets the machine that holds the kubeconfig's address."""
import json
import os
import re
import time
from collections.abc import Callable
from dataclasses import dataclass

from machines import (
    ADDRESSES,
    MACHINES,
    SHARED,
    cut_power,
    inside,
    journal,
    must,
    reboot,
    run,
    wait,
)


@dataclass
class Harm:
    name: str
    apply: Callable
    # Takes back what is not the product's to mend.
    undo: Callable = lambda machine: None
    # What validate has to name, with a command that mends it.
    named: str = ''
    # A change that must stop at one machine: the file that would have it, and its text.
    spreads: str = ''
    # Whether it takes a majority down, which has booted again when `apply` returns.
    reboots: bool = False
    # Whether it leaves every machine sound, so that a second harm may follow.
    leads_pair: bool = False
    follows_in_pair: bool = False


def script(text):
    return lambda machine: must(inside(machine, text))


def command(text):
    return lambda machine: must(run(text, limit=300))


def signal(name, program):
    return script(f'pkill -{name} --full "^(/[^ ]*/)?{program}" || test {name} = CONT')


def firewall(action, rules):
    return lambda machine: must(inside(machine, '; '.join(f'iptables {action} {rule} -j DROP' for rule in rules(machine))))


def closed(name, rules):
    return Harm(name, firewall('-I', rules), firewall('-D', rules), follows_in_pair=True)


def peers(machine):
    others = [address for name, address in ADDRESSES.items() if name != machine]
    return [rule for address in others for rule in (f'INPUT -s {address}', f'OUTPUT -d {address}')]


def start(machine):
    must(run(f'kopslite toolbox start {machine}', limit=200))


def look():
    for machine in [*MACHINES, 'nodes-1']:
        inside(machine, 'systemctl start --no-block nodeup-follow.service')


def occupy_port():
    for machine in MACHINES:
        must(inside(machine, r"""cd /etc/systemd/system; printf '[Service]\nExecStart=true\n' > busy.service
            printf '[Socket]\nListenStream=0.0.0.0:9555\n[Install]\nWantedBy=sockets.target\n' > busy.socket; systemctl enable --now busy.socket"""))


def change(name, edit, text, where, prepare=lambda: None):
    def apply(machine):
        prepare()
        must(run(f"kopslite get cluster -o json | jq '{edit}' | kopslite replace -f - && kopslite update cluster --target store --skip-preflight --yes"))
        look()
        for each in MACHINES:
            wait(f'{each} has the change', 120, lambda each=each: inside(each, f'grep -rqe {text} /var/lib/kopslite/*.json').returncode == 0)
    return Harm(name, apply, named='-rolled-back]', spreads=f'grep -qe {text} {where}', leads_pair=True)


def damage(text):
    return script(f'systemctl stop protokube etcd-main; cd /mnt/kopslite/etcd-main/data/member; {text}; systemctl start protokube')


WEBHOOK = json.dumps({
    'apiVersion': 'admissionregistration.k8s.io/v1', 'kind': 'ValidatingWebhookConfiguration', 'metadata': {'name': 'policy'},
    'webhooks': [{
        'name': 'check.policy.example.com', 'admissionReviewVersions': ['v1'], 'sideEffects': 'None', 'timeoutSeconds': 2,
        'clientConfig': {'service': {'name': 'policy', 'namespace': 'default'}},
        'namespaceSelector': {'matchExpressions': [{'key': 'kubernetes.io/metadata.name', 'operator': 'NotIn', 'values': ['writer']}]},
        'rules': [{'apiGroups': ['*'], 'apiVersions': ['*'], 'operations': ['CREATE', 'UPDATE'], 'resources': ['*']}],
    }],
})


def install_webhook(machine):
    must(run('kubectl create -f -', text=WEBHOOK))
    wait('the webhook refuses', 20, lambda: run('kubectl create configmap refused --dry-run=server').returncode)


STORE = os.environ['KOPS_STATE_STORE'].removeprefix('file://')
UNIT = '/etc/systemd/system/store-away.service'


def hide_store(machine):
    """An empty file system hides it, also after a boot."""
    for each in MACHINES:
        must(inside(each, f"""printf '%s\\n' [Unit] DefaultDependencies=no Before=sysinit.target [Service] Type=oneshot \\
            'ExecStart=mount -t tmpfs -o ro away {STORE}' [Install] WantedBy=sysinit.target > {UNIT}; systemctl enable --now store-away"""))


def return_store(machine):
    for each in MACHINES:
        must(inside(each, f'systemctl disable store-away; rm {UNIT}; umount {STORE}'))


def cut_power_but_lose(machine):
    """The two others wait, and print the command that starts them."""
    hide_store(machine)
    others = [each for each in MACHINES if each != machine]
    cut_power(machine, 'poweroff')
    since = time.time()
    reboot(others)
    advice = wait('the command is printed', 90, lambda: re.search(r'starts them all: ([^;]+);.*lost', journal(others[0], since)))
    assert not any(inside(each, 'systemctl is-active etcd-main').returncode == 0 for each in others), 'a member has not waited'
    must(inside(others[0], advice[1]))


def both(*steps):
    return lambda machine: [step(machine) for step in steps]


def die(machine):
    cut_power(machine, 'poweroff')


def cut_all(machine):
    reboot(MACHINES)


LEASE = 'kubectl --namespace kube-system {} lease kopslite-api-address'
MANIFESTS = '/etc/kubernetes/manifests'
ETCD = 'etcd --name=. --data-dir=/mnt/kopslite/etcd-main'
ZEROS = 'dd if=/dev/zero conv=notrunc status=none bs=4096'

HARMS = [
    Harm('holder dies', die, start, follows_in_pair=True),
    closed('holder partitioned from its peers', peers),
    closed('holder unplugged', lambda machine: ['INPUT -i host0', 'OUTPUT -o host0']),
    closed('peer port closed', lambda machine: [f'{chain} -p tcp --dport 2380' for chain in ('INPUT', 'OUTPUT')]),
    Harm('API server killed', signal('KILL', 'kube-apiserver'), follows_in_pair=True),
    Harm('API server frozen', signal('STOP', 'kube-apiserver'), signal('CONT', 'kube-apiserver')),
    Harm('etcd killed', signal('KILL', ETCD), follows_in_pair=True),
    Harm('etcd frozen', signal('STOP', ETCD), signal('CONT', ETCD)),
    Harm('protokube killed', signal('KILL', 'protokube run'), follows_in_pair=True),
    Harm('protokube frozen', signal('STOP', 'protokube run'), signal('CONT', 'protokube run')),
    Harm('address removed', script(f'ip address delete {SHARED}/32 dev host0')),
    Harm('Lease deleted', command(LEASE.format('delete'))),
    Harm('Lease names a stranger', command(LEASE.format('patch') + """ -p '{"spec": {"holderIdentity": "gone"}}'""")),
    Harm('database damaged', damage(f'{ZEROS} of=snap/db count=64')),
    Harm('log damaged', damage('for log in wal/*.wal; do printf damage | dd of=$log bs=1 seek=3000 conv=notrunc status=none; done')),
    Harm('webhook without pods', install_webhook, named='check.policy.example.com', leads_pair=True),
    Harm('holder dies under the webhook', both(install_webhook, die), start, named='check.policy.example.com'),
    Harm('store away', hide_store, return_store, leads_pair=True),
    Harm('power cut', cut_all, reboots=True, follows_in_pair=True),
    Harm('power cut without the store', both(hide_store, cut_all), return_store, reboots=True),
    Harm('power cut without the store and a machine', cut_power_but_lose, both(start, return_store), reboots=True),
    change('fatal flag', '.spec.kubeAPIServer.extraArgs = {"no-such-flag": "1"}', 'no-such-flag', f'{MANIFESTS}/*'),
    change('controller that fails as the leader', '.spec.kubeControllerManager.extraArgs = {"node-cidr-mask-size-ipv6": "64"}',
           'mask-size-ipv6', f'{MANIFESTS}/*'),
    change('fatal setting of etcd', '.spec.etcdClusters[0].manager.listenMetricsURLs = ["http://0.0.0.0:9555"]',
           '0.0.0.0:9555', '/etc/systemd/system/etcd-main.service', occupy_port),
]
