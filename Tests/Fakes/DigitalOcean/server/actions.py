"""Actions. A droplet or a volume takes one at a time."""
from .calls import page, route
from .errors import not_found, require
from .world import POLLS, find, later, new_number, now, world


def start(kind, region, paths, polls=POLLS, outcome='completed'):
    """The first path names the action's resource."""
    collection, key = paths[0].split('/')
    action = {'id': new_number(), 'status': 'in-progress', 'type': kind, 'started_at': now(), 'completed_at': None,
              'resource_id': int(key) if key.isdigit() else None, 'resource_type': collection[:-1], 'region': region,
              'region_slug': region['slug']}
    world.actions[action['id']], world.subjects[action['id']] = action, paths
    later(finish, action, outcome, polls=polls)
    return action


def finish(action, outcome):
    action |= {'status': outcome, 'completed_at': now()}


def of(path=None):
    return [action for key, action in reversed(world.actions.items()) if path is None or path in world.subjects[key]]


def busy(path):
    return any(action['status'] == 'in-progress' for action in of(path))


def require_idle(path):
    require(not busy(path), f"{path.partition('/')[0][:-1].title()} already has a pending event.")


def one(key, path=None):
    for action in of(path):
        if str(action['id']) == key:
            return {'action': action}
    raise not_found()


def readable(collection, variable):
    def path(key):
        return f"{collection}/{find(collection, key)['id']}"

    route('GET', f'{collection}/{{{variable}}}/actions')(lambda call, key: page(call, 'actions', of(path(key))))
    route('GET', f'{collection}/{{{variable}}}/actions/{{action_id}}')(lambda _, key, action: one(action, path(key)))


route('GET', 'actions')(lambda call: page(call, 'actions', of()))
route('GET', 'actions/{action_id}')(lambda _, key: one(key))
readable('droplets', 'droplet_id')
readable('volumes', 'volume_id')
