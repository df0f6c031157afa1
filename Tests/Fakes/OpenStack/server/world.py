"""All state: the objects by COLLECTION/ID, and the work that finishes after a few polls."""
import uuid
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

PROJECT, OTHER_PROJECT, USER = 'd0e1' * 8, 'ad01' * 8, '05e2' * 8
ZONES = ('nova', 'zone-b', 'zone-c')
SETTINGS = {'pageSize': 1000, 'rateLimitEvery': 0, 'quotas': {}, 'failServers': 0, 'polls': 3, 'provider': 'amphora', 'cellIsDown': False,
            'lostMarkers': 0}


@dataclass
class Work:
    service: str
    polls: float
    finish: object
    arguments: tuple


class World:
    def __init__(self):
        self.objects, self.seeded, self.work, self.settings = {}, set(), [], dict(SETTINGS)
        self.novas_ports, self.devices = set(), {}


world = World()
tokens, complaints, calls = set(), [], []


def new_id():
    return str(uuid.uuid4())


def now(pattern='%Y-%m-%dT%H:%M:%SZ', hours=0):
    return (datetime.now(UTC) + timedelta(hours=hours)).strftime(pattern)


def add(collection, item):
    item.setdefault('id', new_id())
    world.objects[f"{collection}/{item['id']}"] = item
    return item


def find(collection, key):
    return world.objects.get(f'{collection}/{key}')


def drop(collection, key):
    world.objects.pop(f'{collection}/{key}', None)


def every(collection, **wanted):
    return [item for path, item in world.objects.items()
            if path.startswith(collection + '/') and all(item.get(name) == value for name, value in wanted.items())]


def exceeds(quota, wanted):
    return 0 <= world.settings['quotas'].get(quota, -1) < wanted


def later(service, finish, *arguments):
    world.work.append(Work(service, world.settings['polls'], finish, arguments))


def advance(service):
    """Requests are the clock. Those to another service count for a tenth, so that waiting there also ends."""
    for work in world.work:
        work.polls -= 1 if work.service == service else 0.1
    due = [work for work in world.work if work.polls < 0]
    world.work = [work for work in world.work if work.polls >= 0]
    for work in due:
        work.finish(*work.arguments)


def settle():
    while world.work:
        work = world.work.pop(0)
        work.finish(*work.arguments)
