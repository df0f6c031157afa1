"""A seeded property over kops' files: `get` returns what `create -f` was given, and neither that nor the file changes anything again."""
import json
import os
import random
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

seed = int(os.environ.get('SEED') or random.randrange(1 << 32))
chance = random.Random(seed)
# Values that ask for what is the case anyway, or that have another spelling here.
EXTRAS = [
    {'cloudConfig': {}}, {'kubeProxy': {'enabled': True}}, {'certManager': {'enabled': False}}, {'sysctlParameters': []},
    {'kubeAPIServer': {'clientCAFile': '/srv/kubernetes/ca.crt'}}, {'containerd': {'configAdditions': {'debug.level': 'warn'}}},
]


class Loader(yaml.SafeLoader):
    """Times stay text."""


Loader.add_constructor('tag:yaml.org,2002:timestamp', lambda _, node: node.value)


def objects(text):
    # Keys are text, as in kops.
    found = json.loads(json.dumps([each for each in yaml.load_all(text, Loader) if each]))
    for each in found:
        # kops sets it too.
        each.get('metadata', {}).pop('creationTimestamp', None)
    return {(each['kind'], each.get('metadata', {}).get('name')): each for each in found if each['kind'] != 'SSHCredential'}


def check(file, folder):
    """Whether the file is accepted without losing an unknown field."""
    def kops(*words, text=None):
        return subprocess.run(['kopslite', *words, '--state', f'file://{folder}/state'], input=text, capture_output=True, text=True, check=False,
                              env=os.environ | {'HOME': folder})

    def expect(condition, fault):
        if not condition:
            sys.exit(f'kops-corpus: {file.name}, SEED={seed}: {fault}')

    written = objects(re.sub(r'discoveryStore: memfs:', 'discoveryStore: s3:', file.read_text()))
    name = next(name for kind, name in written if kind == 'Cluster')
    cluster = written['Cluster', name]
    cluster['spec'] = {key: value for extra in chance.sample(EXTRAS, 3) for key, value in extra.items()} | cluster['spec']
    cluster['spec']['configBase'] = f'file://{folder}/state/{name}'
    if chance.random() < 0.3:
        cluster['metadata']['annotations'] = {'kopslite.io/conventions': 'kops', 'team': 'shop'}
    text = yaml.safe_dump_all(written.values())
    created = kops('create', '-f', '-', text=text)
    if created.returncode or 'unknown field' in created.stderr:
        return False
    shown = kops('get', 'all', '--name', name, '-o', 'yaml').stdout
    expect(objects(shown) == written, f'get returns {objects(shown)} for {written}')
    stored = {path: path.read_bytes() for path in Path(folder, 'state', name, 'spec').rglob('*.json')}
    for each in chance.sample([shown, text], 2):
        replaced = kops('replace', '-f', '-', *chance.choice([[], ['--force']]), text=each)
        expect(replaced.returncode == 0 and all(path.read_bytes() == data for path, data in stored.items()), f'replace says {replaced.stdout}{replaced.stderr}')
    return True


files = sorted(Path(os.environ['KOPS_CORPUS']).glob('k1.36*.yaml'))
chance.shuffle(files)
wanted, accepted = (40 if os.environ.get('THOROUGH') else 4), 0
for file in files:
    with tempfile.TemporaryDirectory() as scratch:
        accepted += check(file, scratch)
    if accepted == wanted and not os.environ.get('THOROUGH'):
        break
if accepted < wanted:
    sys.exit(f'kops-corpus: only {accepted} files are accepted, SEED={seed}')
print(f"ok: get returns {accepted} of kops' files as they were written (SEED={seed})")
