"""Secret Manager. Its answers name the project by number."""
import base64
import re

from . import policies
from .access import require
from .calls import handles
from .errors import Failure, bad
from .iam import masked
from .labels import check_labels
from .queries import listing
from .world import PROJECTS, below, new_id, pruned, timestamp, world

SECRETS = 'secretmanager.projects.secrets'
# New keyrings, which the first read does not show yet.
lagging = set()


def numbered(path):
    _, project, rest = path.split('/', 2)
    return f'projects/{PROJECTS[project]}/{rest}'


def crc32c(data):
    value = 0xFFFFFFFF
    for byte in data:
        value ^= byte
        for _ in range(8):
            value = value >> 1 ^ (0x82F63B78 if value & 1 else 0)
    return str(value ^ 0xFFFFFFFF)


def find(path):
    if path not in world.objects:
        raise Failure(404, 'notFound', f"Secret{' Version' if '/versions/' in path else ''} [{numbered(path)}] not found.")
    return world.objects[path]


def save(path, item):
    check_labels(item.get('labels'))
    annotations = item.get('annotations') or {}
    keys_fit = all(re.fullmatch(r'[a-zA-Z0-9]([-\w.]{0,61}[a-zA-Z0-9])?', key) for key in annotations)
    if not keys_fit or sum(len((key + value).encode()) for key, value in annotations.items()) >= 16384:
        raise bad('The annotations have an invalid key, or 16 KiB or more.')
    fresh = {'name': numbered(path), 'etag': f'"{int(new_id()):x}"', 'createTime': item.get('createTime') or timestamp()}
    world.objects[path] = pruned(item | fresh, scalars=True)
    return world.objects[path]


def check_etag(call, item):
    if (call.body.get('etag') or call.parameters.get('etag')) not in (None, item.get('etag')):
        raise Failure(400, 'failedPrecondition', "The etag provided in the request does not match the resource's current etag.",
                      status='FAILED_PRECONDITION')


def remove(path):
    world.policies.pop(path, None)
    for gone in [path, *below(path + '/versions')]:
        del world.objects[gone]
        world.payloads.pop(gone, None)


@handles(SECRETS, 'create')
def create(call):
    require(call, 'secretmanager.secrets.create', 'projects/' + call.project)
    name = call.parameters.get('secretId', '')
    if not re.fullmatch(r'[-a-zA-Z0-9_]{1,255}', name):
        raise bad(f'The provided Secret ID [{name}] does not match the expected format [[a-zA-Z_0-9-]+]')
    replication = call.body.get('replication', {})
    if len(replication) != 1 or 'userManaged' in replication and not replication['userManaged'].get('replicas'):
        raise bad('Secret.replication must be specified.')
    path = f'{call.path}/{name}'
    if path in world.objects:
        raise Failure(409, 'alreadyExists', f'Secret [{numbered(path)}] already exists.')
    if name.startswith('kopslite-keyring_'):
        lagging.add(path)
    return save(path, call.body | {'createTime': None})


@handles(SECRETS, 'list')
def list_secrets(call):
    require(call, 'secretmanager.secrets.list', 'projects/' + call.project)
    return listing(call, 'secrets', below(call.path))


@handles(SECRETS, 'get patch delete getIamPolicy setIamPolicy')
def one_secret(call):
    require(call, 'secretmanager.secrets.' + call.action.replace('patch', 'update'), call.path)
    if call.action == 'get' and call.path in lagging:
        lagging.remove(call.path)
        raise Failure(404, 'notFound', f'Secret [{numbered(call.path)}] not found.')
    secret = find(call.path)
    check_etag(call, secret)
    if call.action == 'get':
        return secret
    if call.action == 'delete':
        remove(call.path)
        return {}
    if call.action == 'patch':
        fields = masked(call.parameters.get('updateMask', ''), ('labels', 'annotations'))
        return save(call.path, secret | {field: call.body.get(field) for field in fields})
    return policies.serve(call)


def versions(secret):
    """The newest first."""
    return sorted(below(secret + '/versions'), key=lambda path: -int(path.split('/')[-1]))


@handles(SECRETS, 'addVersion')
def add_version(call):
    require(call, 'secretmanager.versions.add', call.path)
    secret, payload = find(call.path), call.body.get('payload', {})
    data = base64.urlsafe_b64decode(payload.get('data', '') + '==')
    if not 0 < len(data) <= 65536:
        raise bad('The payload must have 1 to 65536 bytes.')
    checksum = crc32c(data)
    if payload.get('dataCrc32c', checksum) != checksum:
        raise bad('Checksum mismatch.')
    number = max((int(path.split('/')[-1]) for path in versions(call.path)), default=0) + 1
    path = f'{call.path}/versions/{number}'
    world.payloads[path] = {'data': base64.b64encode(data).decode(), 'dataCrc32c': checksum}
    return save(path, {'state': 'ENABLED', 'replicationStatus': secret.get('replication'), 'clientSpecifiedPayloadChecksum': 'dataCrc32c' in payload})


@handles(SECRETS + '.versions', 'list')
def list_versions(call):
    secret = call.path.removesuffix('/versions')
    require(call, 'secretmanager.versions.list', secret)
    find(secret)
    return listing(call, 'versions', {f'{index:06}': world.objects[path] for index, path in enumerate(versions(secret))})


@handles(SECRETS + '.versions', 'get access destroy')
def one_version(call):
    require(call, 'secretmanager.versions.' + call.action, call.path)
    secret, _, number = call.path.rpartition('/versions/')
    if not versions(secret):
        raise Failure(404, 'notFound', f'Secret [{numbered(secret)}] not found or has no versions.')
    path = versions(secret)[0] if number == 'latest' and call.action != 'destroy' else call.path
    version = find(path)
    if call.action == 'get':
        return version
    check_etag(call, version)
    if version['state'] == 'DESTROYED' or call.action == 'access' and version['state'] != 'ENABLED':
        raise Failure(400, 'failedPrecondition', f"Secret Version [{numbered(path)}] is in {version['state']} state.", status='FAILED_PRECONDITION')
    if call.action == 'access':
        return {'name': numbered(path), 'payload': world.payloads[path]}
    del world.payloads[path]
    return save(path, version | {'state': 'DESTROYED', 'destroyTime': timestamp()})
