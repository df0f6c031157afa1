"""What happens to running machines."""
from dataclasses import dataclass


@dataclass
class Harm:
    name: str
    script: str
    # Succeeds once the machine has got back what it has lost.
    restored: str = ''
    # Takes back what is not the product's to mend.
    undo: str = 'true'
    is_for_control_plane: bool = False
    is_outside: bool = False
    ends_pods: bool = False


CLIENT = '/var/lib/kubelet/pki/kubelet-client-current.pem'
SERVING = '/var/lib/kubelet/pki/kubelet-server-current.pem'
AUTHORITY = '/etc/kubernetes/pki/ca.crt'
MANIFEST = '/etc/kubernetes/manifests/kube-scheduler.json'
RESTART = 'systemctl restart kubelet'
IMAGES = 'ctr --namespace k8s.io images'
HAS_RULES = 'for chain in KUBE-SERVICES CNI-HOSTPORT-DNAT KOPSLITE-API; do iptables -t nat -S OUTPUT | grep $chain; done'

HARMS = [
    Harm('kubelet stopped', 'systemctl stop kubelet'),
    Harm('kubelet frozen', 'systemctl kill --kill-whom main --signal STOP kubelet'),
    Harm('kubelet killed once', 'systemctl kill --kill-whom main --signal KILL kubelet'),
    Harm('kubelet deleted', f'rm /usr/local/bin/kubelet; {RESTART}'),
    Harm('kubelet configuration damaged', f'echo "{{" > /var/lib/kubelet/config.json; {RESTART}'),
    Harm('kubelet flag edited', f'sed -i s/instance-type=nspawn/instance-type=edited/ /etc/systemd/system/kubelet.service; systemctl daemon-reload; {RESTART}'),
    Harm('checkpoint damaged', f'echo x > /var/lib/kubelet/cpu_manager_state; {RESTART}'),
    Harm('containerd masked', 'systemctl mask --now containerd'),
    Harm('containerd frozen', 'systemctl kill --kill-whom main --signal STOP containerd'),
    Harm('containerd configuration damaged', 'echo "[" > /etc/containerd/config.toml; systemctl restart containerd || true'),
    Harm('runc deleted', 'rm -f /usr/sbin/runc /usr/bin/runc'),
    Harm('image removed', f'{IMAGES} rm $({IMAGES} ls -q | grep kube-proxy)', f'{IMAGES} ls | grep "kube-proxy.*pinned"'),
    Harm('network service stopped', 'systemctl stop nodeup-network'),
    Harm('monitor stopped', 'systemctl stop nodeup-monitor'),
    Harm('client certificate emptied', f': > {CLIENT}; : > /var/lib/kubelet/join.pem; {RESTART}', f'test -s {CLIENT}'),
    Harm('certificate directory deleted', 'rm -r /var/lib/kubelet/pki', f'test -s {CLIENT} -a -s {SERVING}'),
    Harm('serving key lost', f'sed -i --follow-symlinks /PRIVATE/,/PRIVATE/d {SERVING}; {RESTART}', f'grep PRIVATE {SERVING}'),
    Harm('authority emptied', f': > {AUTHORITY}; {RESTART}', f'test -s {AUTHORITY}'),
    Harm('hosts rewritten', 'echo 127.0.0.1 localhost > /etc/hosts', 'grep api.internal /etc/hosts'),
    Harm('routes deleted', 'ip route flush proto 87', 'ip route show proto 87 | grep .'),
    Harm('firewall flushed', 'for table in filter nat mangle; do iptables -t $table -F; done', HAS_RULES),
    Harm('firewall reloaded', r'printf "*%s\nCOMMIT\n" filter nat mangle | iptables-restore', HAS_RULES),
    Harm('forwarding rejected', 'iptables -I FORWARD -j REJECT'),
    Harm('kubelet port closed', 'iptables -I INPUT -p tcp --dport 10250 -j DROP'),
    Harm('forwarding off', 'echo 0 > /proc/sys/net/ipv4/ip_forward'),
    Harm('bridge down', 'ip link set cni0 down', 'grep up /sys/class/net/cni0/operstate'),
    Harm('bridge deleted', 'ip link delete cni0', 'grep up /sys/class/net/cni0/operstate'),
    Harm('CNI plugin deleted', 'rm /opt/cni/bin/bridge', 'test -x /opt/cni/bin/bridge'),
    Harm('CNI configuration deleted', 'rm /etc/cni/net.d/*', 'ls /etc/cni/net.d/*'),
    Harm('Node deleted', 'kubectl delete node {machine}', is_outside=True, ends_pods=True),
    Harm('address changed', '. /etc/kopslite/local.env; ip address delete $ADDRESS dev host0; ip address add ${ADDRESS%.*}.201/24 dev host0;'
         ' ip route replace default via $GATEWAY', ends_pods=True),
    Harm('protokube stopped', 'systemctl stop protokube', is_for_control_plane=True),
    # An earlier manifest has another UID. With the same one, kubelet would run the copy only when the container next ends.
    Harm('manifest shadowed', f'sed -e s/--profiling=false/--profiling=true/ -e "/\\"uid\\"/y/0123456789/1234567890/" {MANIFEST} > {MANIFEST}.bak',
         undo=f'rm -f /root/*.bak {MANIFEST}.bak', is_for_control_plane=True),
    Harm('issued key emptied', ': > /etc/kubernetes/pki/kubelet/client.key', 'test -s /etc/kubernetes/pki/kubelet/client.key',
         is_for_control_plane=True),
]
