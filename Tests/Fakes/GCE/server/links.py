"""Paths and URLs of Compute Engine's resources, and references between them."""
import re

from .errors import Failure, invalid, not_found
from .world import project_id, world

PREFIX = 'https://www.googleapis.com/compute/v1/'
REGIONS = {'us-central1': 'abcf', 'us-test1': 'abc', 'europe-west1': 'bcd'}
ZONES = [f'{region}-{letter}' for region, letters in REGIONS.items() for letter in letters]


def path_of(url):
    return url.removeprefix(PREFIX)


def name_of(path):
    return path.rpartition('/')[2]


def collection_of(path):
    return path.rsplit('/', 2)[1]


def project_of(path):
    return path_of(path).split('/')[1]


def scope_of(path):
    """projects/P/global, projects/P/regions/R or projects/P/zones/Z."""
    parts = path_of(path).split('/')
    return '/'.join(parts[:3 if parts[2] == 'global' else 4])


def region_of(path):
    parts = path_of(path).split('/')
    return parts[3][:-2] if parts[2] == 'zones' else parts[3]


def every(collection, project=''):
    start, marker = 'projects/' + project + ('/' if project else ''), f'/{collection}/'
    return {path: item for path, item in world.objects.items() if marker in path and path.startswith(start)}


def parse(owner, text, collection, field):
    """The path that a full or partial URL in the object `owner` stands for."""
    found = re.fullmatch(r'(?:https?://[^/]+/compute/(?:v1|beta)/|/)?(?:projects/([^/]+)/)?'
                         rf'((?:global|regions/[^/]+|zones/[^/]+)/{collection}/(?:family/)?[^/]+)', text)
    if not found:
        raise invalid('resource.' + field, text, 'The URL is malformed.')
    return f'projects/{project_id(found[1] or project_of(owner))}/{found[2]}'


def find(path):
    if path not in world.objects:
        raise not_found(path)
    return world.objects[path]


def check_ready(path):
    """Instances and managed groups queue changes; other resources refuse them."""
    queues = collection_of(path) in ('instances', 'instanceGroupManagers')
    path = path.replace('/instanceGroups/', '/instanceGroupManagers/')
    for pending in world.running.values():
        if pending.target == path and (not queues or pending.action in ('insert', 'delete')):
            raise Failure(400, 'resourceNotReady', f"The resource '{path}' is not ready")


def refer(owner, text, collection, field):
    """The full URL of an object that exists and is ready."""
    path = parse(owner, text, collection, field)
    find(path)
    check_ready(path)
    if '/global/' not in path and '/global/' not in owner and region_of(path) != region_of(owner):
        raise invalid('resource.' + field, text, 'The resource must be in the same region.')
    return PREFIX + path


def in_use(path, user, late=False):
    noun = re.sub('([A-Z])', r'_\1', collection_of(path)).lower().removesuffix('s').replace('addresse', 'address')
    return Failure(400, 'resourceInUseByAnotherResource', f"The {noun} resource '{path}' is already being used by '{user}'", late=late)
