"""All state. Objects are kept by their path below /v2/. Time passes only with requests to the API, so tests are repeatable."""
import time
import uuid

from .errors import not_found

SETTINGS = {'pageSize': 200, 'rateLimitEvery': 0, 'retryAfter': 1, 'dropletLimit': 100, 'failDroplets': 0}
POLLS = 3
VIEWS = {}  # by collection: adds to an object what follows from other objects


class World:
    def __init__(self):
        self.settings = dict(SETTINGS)
        self.objects = {}
        self.seeded = set()
        self.actions = {}
        self.subjects = {}  # by action: the paths of the objects that it keeps busy
        self.leases = {}  # by the path of a VPC's member: its VPC, address and description
        self.jobs = []
        self.requests = self.public_addresses = 0
        self.serial = 3_000_000_000  # the real IDs of actions do not fit 32 bits with a sign


world = World()
complaints = []


def now():
    return time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime())


def new_number():
    world.serial += 1
    return world.serial


def new_uuid():
    return str(uuid.uuid4())


def add(collection, item):
    world.objects[f"{collection}/{item.get('id') or item['name']}"] = item
    return item


def every(collection):
    return [item for path, item in world.objects.items() if path.rpartition('/')[0] == collection]


def lookup(collection, key):
    return world.objects.get(f'{collection}/{key}')


def find(collection, key):
    if (item := lookup(collection, key)) is None:
        raise not_found()
    return item


def view(collection, item):
    return item | VIEWS[collection](item) if collection in VIEWS else item


def later(function, *arguments, polls=POLLS):
    """The next `polls` requests do not see the effect yet. Jobs are pickled, so the function must be one of a module."""
    world.jobs.append((world.requests + polls + 1, function, arguments))
    world.jobs.sort(key=lambda job: job[0])


def advance(everything=False):
    while world.jobs and (everything or world.jobs[0][0] <= world.requests):
        _, function, arguments = world.jobs.pop(0)
        function(*arguments)
