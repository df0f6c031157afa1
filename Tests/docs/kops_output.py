"""Compares the tags, the DNS records and the add-ons' arguments of nine clusters with kops', by docs/reference/kops-output.md."""
import fnmatch
import hashlib
import json
import os
import re
import subprocess
import sys
import urllib.request
from pathlib import Path

import boto3
import yaml

ROOT, CORPUS = Path(__file__).resolve().parents[2], Path(os.environ['KOPS_CORPUS']).parent
# kops' names for containers, where their projects have others.
CONTAINERS = {'controller': 'aws-load-balancer-controller', 'cert-manager': 'cert-manager-controller'}
# What kopslite refuses, or what exists only in kops' own fakes.
LEFT_OUT = ['authentication', 'kubeAPIServer', 'kubeControllerManager', 'kubeScheduler', 'serviceOIDCProvider', 'target']
s3 = boto3.client('s3')


def mirror():
    """Lays out the add-ons' files that are at hand, and returns the names of the add-ons that have none."""
    files = [path for folder in (CORPUS / 'manifests', os.environ.get('ADDON_FILES')) if folder for path in Path(folder).rglob('*') if path.is_file()]
    at_hand = {hashlib.sha256(path.read_bytes()).hexdigest(): path for path in files} | {path.name: path for path in files}
    lacking = []
    for entry in (yaml.safe_load(path.read_text()) for path in (ROOT / 'Sources/Operator/Catalogue/Entries').glob('*.yaml')):
        has_one = False
        for release in (entry | own for own in entry['releases']):
            listed = release['files'] if isinstance(release['files'], dict) else {name: name for name in release['files']}
            if all(key in at_hand for key in listed.values()):
                has_one = True
                for name, key in listed.items():
                    link = Path('files/addons', entry['name'], str(release['version']), Path(name).name)
                    link.parent.mkdir(parents=True, exist_ok=True)
                    link.symlink_to(at_hand[key])
        lacking += [] if has_one else [entry['name']]
    return lacking


def real(path):
    """kops' tests have a region, a partition and stores of their own, and two on GCE have one name."""
    text = path.read_text().replace('minimal-gce', 'without-dns' if 'dns-none' in path.parent.name else 'minimal-gce')
    for old, new in [('us-test-1', 'us-east-1'), ('aws-test', 'aws'), ('memfs:', 's3:'), ('us-test1', 'us-central1'), ('testproject', 'demo-project'),
                     (' 10.1.', ' 172.21.'), (' 10.2.', ' 172.22.'), ('a=b:c', 'a=b:NoSchedule')]:
        text = text.replace(old, new)
    return text


def build(folder, number, lacking):
    """Writes a cluster's Terraform, and returns its add-ons' objects."""
    text = re.sub(r'\n *egress: tgw-\d+', '', real(folder / 'in-v1alpha2.yaml'))
    if is_aws := 'cloudProvider: aws' in text:
        text = re.sub(r'machineType: \S+', 'machineType: t3.medium', re.sub(r'(?m)^  image: \S+', '  image: 136693071363/debian-13-amd64-*', text))
    documents = [each for each in yaml.safe_load_all(text) if each]
    cluster = next(each for each in documents if each['kind'] == 'Cluster')
    name, spec = cluster['metadata']['name'], cluster['spec']
    for field in [*LEFT_OUT, 'configBase']:
        spec.pop(field, None)
    own = [each for each in lacking if is_aws and each in ('aws-load-balancer-controller', 'amazon-vpc', 'cert-manager', 'cilium', 'snapshot-controller')]
    spec |= {'kubernetesVersion': '1.33.7', 'assets': {'fileRepository': os.environ['KOPSLITE_RELEASES']}, 'addonOverrides': [{'name': each, 'managed': False} for each in own]}
    if 'serviceAccountIssuerDiscovery' in spec:
        spec['serviceAccountIssuerDiscovery']['discoveryStore'] = f's3://second/{number}'
    Path('cluster.yaml').write_text(yaml.safe_dump_all(documents))
    for words in ['create', '-f', 'cluster.yaml'], ['update', 'cluster', name, '--target', 'terraform', '--out', f'out{number}', '--yes']:
        done = subprocess.run(['kopslite', *words, '--state', f'{"s3" if is_aws else "gs"}://state/{number}'], capture_output=True, text=True, check=False,
                              env=os.environ | {'HOME': f'{os.environ["HOME"]}{number}'})
        if done.returncode:
            sys.exit(f'kops-corpus: {folder.name}: {done.stderr}')
    keys = [each['Key'] for each in s3.list_objects_v2(Bucket='state', Prefix=f'{number}/{name}/generations/1/objects/addons/').get('Contents', [])]
    addons = [json.load(s3.get_object(Bucket='state', Key=key)['Body']) for key in keys]
    return [each for addon in addons if isinstance(addon, list) for each in addon]


def tags(template):
    """By the type and the name of each resource."""
    found = {}
    for kind, name, body in re.findall(r'(?ms)^resource "(\w+)" "([^"]+)" \{$(.*?)^\}', template):
        maps = ''.join(re.findall(r'(?ms)^ +(?:tags|labels) += \{$(.*?)^ +\}', body))
        found[kind, name] = dict(re.findall(r'(?m)^ +"?([^"\s]+)"? += "(.*)"$', maps) + re.findall(r'(?m)^  tag \{\n +key += "(.*)"\n.*\n +value += "(.*)"', body))
    return found


def records(template):
    bodies = re.findall(r'(?ms)^resource "(?:aws_route53_record|google_dns_record_set)" .*?^\}', template)
    return {' '.join(re.search(rf'(?m)^  {field} += "(.*?)\.?"', body)[1] for field in ('type', 'name')): '' for body in bodies}


def arguments(objects):
    """By the name of each container."""
    pods = [each['spec']['template']['spec'] for each in objects if each and each.get('kind') in ('DaemonSet', 'Deployment')]
    found = {}
    for container in (each for pod in pods for each in pod['containers']):
        words = [word for word in (container.get('command') or []) + (container.get('args') or []) if word.startswith('--')]
        found.setdefault(CONTAINERS.get(container['name'], container['name']), {}).update(word.partition('=')[::2] for word in words)
    return found


def differences(subject, theirs, ours):
    for key in theirs.keys() | ours.keys():
        if theirs.get(key) != ours.get(key):
            side = 'only kops' if key not in ours else 'only kopslite' if key not in theirs else 'the value'
            yield side, f'{subject} {key}', f'{theirs.get(key)} there, {ours.get(key)} here'


def main():
    table = (ROOT / 'docs/reference/kops-output.md').read_text()
    rows = [(side, pattern) for side, patterns in re.findall(r'(?m)^\| (only kops|only kopslite|the value) \| (.*?) \|', table) for pattern in re.findall('`(.*?)`', patterns)]
    lacking = mirror()
    boto3.client('route53').create_hosted_zone(Name='example.com', CallerReference='corpus')
    s3.put_bucket_policy(Bucket='second', Policy=json.dumps({'Statement': [{'Effect': 'Allow', 'Principal': '*', 'Action': 's3:GetObject', 'Resource': 'arn:aws:s3:::second/*'}]}))
    zone = json.dumps({'name': 'example', 'dnsName': 'example.com.', 'description': 'a'}).encode()
    headers = {'Authorization': 'Bearer operator', 'Content-Type': 'application/json'}
    urllib.request.urlopen(urllib.request.Request(os.environ['CLOUDSDK_API_ENDPOINT_OVERRIDES_DNS'] + 'projects/demo-project/managedZones', zone, headers)).close()
    folders = sorted(path.parent for part in ('kops-built', 'terraform') for path in (CORPUS / part).glob('*/kubernetes.tf'))
    compared, unexplained = 0, {}
    for number, folder in enumerate(folders):
        our_arguments = arguments(build(folder, number, lacking))
        their_arguments = arguments(each for path in folder.glob('data/*-addons-*') for each in yaml.safe_load_all(real(path)))
        theirs, ours = real(folder / 'kubernetes.tf'), Path(f'out{number}/kubernetes.tf').read_text()
        pairs = [('record', records(theirs), records(ours))]
        our_tags = tags(ours)
        pairs += [(f'tag {kind}', own, our_tags[kind, name]) for (kind, name), own in tags(theirs).items() if (kind, name) in our_tags]
        pairs += [(name, own, our_arguments[name]) for name, own in their_arguments.items() if name in our_arguments]
        for pair in pairs:
            compared += len(pair[1])
            for side, what, values in differences(*pair):
                if not any(side == listed and fnmatch.fnmatchcase(what, pattern) for listed, pattern in rows):
                    unexplained[side, what] = f'{side}: {what}: {values}, in {folder.name}'
    if unexplained or len(folders) != 9 or compared < 500:
        sys.exit('\n'.join([f'kops-corpus: of {compared} values in {len(folders)} clusters, these differ without a reason:', *sorted(unexplained.values())]))
    print(f"ok: {compared} tags, records and arguments of nine clusters are kops', or differ for a stated reason")


main()
