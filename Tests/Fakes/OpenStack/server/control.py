"""What tests can ask below /fake/, without a token.

POST reset, save, restore   all state; tokens, complaints and calls survive a restore
POST settle                 finishes all that is pending
POST settings               any of world.SETTINGS, each replacing the value before; expireTokens voids the tokens issued so far
POST edit                   {"path", "pointer", "value"}: changes an object; null removes
GET objects                 by COLLECTION/ID, without what was there at the start and without the ports that Neutron keeps for itself
GET complaints              all since the last reset
GET calls                   `VERB PATH` of the requests since this was last asked
"""
import json
import pickle

from . import balancers, neutron, seed, servers
from .errors import Refusal
from .networks import DHCP
from .web import json_answer
from .world import SETTINGS, calls, complaints, settle, tokens, world

saved = {}


def save(_):
    saved['world'] = pickle.dumps(vars(world))


def restore(_):
    world.__dict__ = pickle.loads(saved['world'])


def settings(body):
    if unknown := body.keys() - {*SETTINGS, 'expireTokens'}:
        raise KeyError(unknown)
    if body.pop('expireTokens', False):
        tokens.clear()
    world.settings |= body


def objects(_):
    return {path: servers.complete(item) if path.startswith('servers/') else item for path, item in world.objects.items()
            if path not in world.seeded and item.get('project_id') != '' and item.get('device_owner') != DHCP}


def remove(path):
    collection, item = path.partition('/')[0], world.objects[path]
    if collection in neutron.KINDS:
        neutron.remove(collection, item)
    elif collection in balancers.TITLES:
        balancers.remove(collection, item)
    elif collection == 'servers':
        servers.remove(item)
    else:
        del world.objects[path]


def edit(body):
    path, value = body['path'], body.get('value')
    keys = [key.replace('~1', '/').replace('~0', '~') for key in body.get('pointer', '').split('/')[1:]]
    if not keys and value is None:
        return remove(path)
    node, key = world.objects, path
    for inner in keys:
        node = node[key]
        key = inner if isinstance(node, dict) else len(node) if inner == '-' else int(inner)
    if value is None:
        del node[key]
    elif isinstance(node, list):
        node[key:key + 1] = [value]
    else:
        node[key] = value


def take_calls(_):
    taken = list(calls)
    calls.clear()
    return taken


COMMANDS = {'POST reset': lambda _: seed.reset(), 'POST save': save, 'POST restore': restore, 'POST settle': lambda _: settle(), 'POST settings': settings,
            'POST edit': edit, 'GET objects': objects, 'GET complaints': lambda _: complaints, 'GET calls': take_calls}


def respond(request):
    try:
        result = COMMANDS[f"{request.verb} {request.path.removeprefix('/fake/')}"](json.loads(request.data or '{}'))
    except (LookupError, TypeError, ValueError, Refusal) as error:
        return json_answer({'error': repr(error)}, 400)
    return json_answer({} if result is None else result)
