"""What all of Compute Engine's resources have in common. The other modules describe each kind."""
import copy

from . import quotas
from .errors import already_exists
from .labels import check_labels
from .links import PREFIX, collection_of, every, in_use, name_of, path_of, scope_of
from .world import digest, new_id, pruned, timestamp, world

KINDS = {}
ACTIONS = {}
OUTPUT_ONLY = ('kind', 'id', 'creationTimestamp', 'selfLink', 'selfLinkWithId', 'zone', 'region', 'fingerprint', 'labelFingerprint', 'status', 'users')


class Kind:
    collection = noun = ''
    used_by = ()  # the collections whose objects keep these from being deleted
    fixed = ()  # fields that no change may alter
    changeable = None  # if given, the only ones that it may
    fingerprinted = labelled = False
    labels_at_insert = True

    def __init_subclass__(cls):
        KINDS[cls.collection] = cls()

    def prepare(self, path, item, old):
        """Checks a new or changed object and fills in its defaults."""

    def references(self, item):
        return []

    def needs(self, path, item):
        return quotas.needs(path, item)

    def inserted(self, path, item):
        """The object has appeared; its operation still runs."""

    def completed(self, path, item):
        """The operation that made or changed it is done."""

    def removed(self, path, item):
        pass


def action(collection, names):
    """Registers a method that changes an object. It checks the request and returns the effect of its operation."""
    def register(function):
        ACTIONS.update({(collection, name): function for name in names.split()})
        return function
    return register


def kind_of(path):
    return KINDS[collection_of(path)]


def defaults(item, **values):
    for name, value in values.items():
        item.setdefault(name, value)
    return item


def stamp(path):
    item, kind = world.objects[path], kind_of(path)
    if kind.labelled:
        item['labelFingerprint'] = digest(item.get('labels', {}))
    if kind.fingerprinted:
        item['fingerprint'] = digest({name: value for name, value in item.items() if name not in (*OUTPUT_ONLY, 'currentActions')})


def build(path, body):
    """A checked object that is not stored yet."""
    if path in world.objects:
        raise already_exists(path)
    kind, scope = kind_of(path), scope_of(path)
    item = pruned({name: value for name, value in body.items() if name not in OUTPUT_ONLY})
    check_labels(item.get('labels'))
    if not kind.labels_at_insert:
        item.pop('labels', None)
    item |= {'kind': 'compute#' + kind.noun, 'id': new_id(), 'creationTimestamp': timestamp(pacific=True), 'name': name_of(path),
             'selfLink': PREFIX + path}
    if not scope.endswith('/global'):
        item[scope.split('/')[2][:-1]] = PREFIX + scope
    kind.prepare(path, item, None)
    quotas.check(path, kind.needs(path, item))
    return item


def store(path, item):
    world.objects[path] = item
    kind_of(path).inserted(path, item)
    stamp(path)


def change(path, fields):
    item = world.objects[path] = pruned(world.objects[path] | fields)
    kind_of(path).completed(path, item)
    stamp(path)


def remove(path):
    if path in world.objects:
        kind_of(path).removed(path, world.objects.pop(path))


def check_unused(path):
    for collection in kind_of(path).used_by:
        for user, item in every(collection).items():
            if PREFIX + path in KINDS[collection].references(item):
                raise in_use(path, user, late=collection_of(path) == 'networks')


def note(url, field, entry, present):
    """Keeps a list of back references, such as a disk's users."""
    item = world.objects.get(path_of(url or ''))
    if item is not None:
        entries = [other for other in item.pop(field, []) if other != entry] + [entry] * present
        if entries:
            item[field] = entries


def merged(old, patch):
    """JSON merge patch: lists are replaced whole, and null removes."""
    if not isinstance(patch, dict) or not isinstance(old, dict):
        return copy.deepcopy(patch)
    return copy.deepcopy(old) | {name: merged(old.get(name), value) for name, value in patch.items()}
