"""What tests can ask below /fake/, without a token. None of it counts as a poll.

POST reset, save, restore   all state; complaints survive a restore
POST settle                 finishes all that is under way
POST settings               any of world.SETTINGS; each value replaces the one before
POST edit                   {"path", "pointer", "value"}: changes or adds an object; null removes
GET objects                 by path below /v2/, without what an account begins with; droplets have user_data and ssh_keys
GET complaints              all since the last reset
"""
import json
import pickle

from GCE.server.web import json_answer

from . import domains, droplets, vpcs
from .world import SETTINGS, World, advance, complaints, view, world

saved = {}


def reset(_):
    world.__dict__ = vars(World())
    complaints.clear()
    vpcs.seed()
    domains.seed()
    world.seeded = set(world.objects)


def save(_):
    saved['world'] = pickle.dumps(vars(world))


def restore(_):
    world.__dict__ = pickle.loads(saved['world'])


def settings(body):
    if unknown := body.keys() - SETTINGS.keys():
        raise KeyError(unknown)
    world.settings |= body


def objects(_):
    return {path: view(path.rpartition('/')[0], item) for path, item in world.objects.items() if path not in world.seeded}


def edit(body):
    path, value = body['path'], body.get('value')
    keys = [key.replace('~1', '/').replace('~0', '~') for key in body.get('pointer', '').split('/')[1:]]
    if (keys or value is None) and path not in world.objects:
        raise KeyError(path)
    if not keys and value is None:
        if path.startswith('droplets/'):
            droplets.detach_volumes(world.objects[path]['id'])
        vpcs.release(path)
    node, key = world.objects, path
    for inner in keys:
        node = node[key] if isinstance(node, list) else node.setdefault(key, [] if inner in ('0', '-') else {})
        key = inner if isinstance(node, dict) else len(node) if inner == '-' else int(inner)
    if value is None:
        del node[key]
    elif isinstance(node, list):
        node[key:key + 1] = [value]
    else:
        node[key] = value


COMMANDS = {'POST reset': reset, 'POST save': save, 'POST restore': restore, 'POST settle': lambda _: advance(everything=True),
            'POST settings': settings, 'POST edit': edit, 'GET objects': objects, 'GET complaints': lambda _: complaints}


def respond(request):
    try:
        result = COMMANDS[f"{request.verb} {request.path.removeprefix('/fake/')}"](json.loads(request.data or '{}'))
    except (LookupError, ValueError) as error:
        return json_answer({'error': repr(error)}, 400)
    return json_answer({} if result is None else result)
