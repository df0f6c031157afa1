"""What tests can ask below /fake/, without authorisation.

POST reset, save, restore   all state; complaints, denials and calls survive a restore
POST settle                 finishes the operations, lets groups converge and shows new service accounts
POST settings               any of world.SETTINGS; each value replaces the one before
POST edit                   {"path", "pointer", "value"}: changes an object or a policy; null removes
GET objects                 by path, and the policies as policy:RESOURCE
GET complaints, denials     all since the last reset
GET calls                   the IDs of the methods called since this was last asked
"""
import json
import pickle

from . import dns, iam, kinds, members, operations, secrets
from .links import collection_of
from .web import json_answer
from .world import SETTINGS, Delay, World, calls, complaints, denials, world

saved = {}


def reset(_):
    world.__dict__ = vars(World())
    for log in (complaints, denials, calls):
        log.clear()


def save(_):
    saved['world'] = pickle.dumps(vars(world))


def restore(_):
    world.__dict__ = pickle.loads(saved['world'])


def settle(_):
    operations.advance(everything=True)
    members.advance(everything=True)
    members.advance(everything=True)  # launches that waited for the quota of another group
    world.hidden.clear()


def settings(body):
    if unknown := body.keys() - SETTINGS.keys():
        raise KeyError(unknown)
    world.settings |= body


def objects(_):
    existing = {path: item for path, item in world.objects.items() if not item.get('deleted')}
    return existing | {'policy:' + resource: policy for resource, policy in world.policies.items() if policy.get('bindings')}


def remove(path):
    collection = collection_of(path)
    if collection in kinds.KINDS:
        kinds.remove(path)
    elif collection == 'serviceAccounts':
        iam.remove_account(path)
    elif collection == 'secrets':
        secrets.remove(path)
    elif collection == 'managedZones':
        dns.remove(path)
    else:
        del world.objects[path]


def edit(body):
    path, value = body['path'], body.get('value')
    keys = [key.replace('~1', '/').replace('~0', '~') for key in body.get('pointer', '').split('/')[1:]]
    node, key = (world.policies, path.removeprefix('policy:')) if path.startswith('policy:') else (world.objects, path)
    if node is world.objects and (keys or value is None) and path not in node:
        raise KeyError(path)
    if node is world.objects and not keys and value is None:
        return remove(path)
    for inner in keys:
        node = node[key] if isinstance(node, list) else node.setdefault(key, [] if inner in ('0', '-') else {})
        key = inner if isinstance(node, dict) else len(node) if inner == '-' else int(inner)
    if value is None:
        del node[key]
    elif isinstance(node, list):
        node[key:key + 1] = [value]
    else:
        node[key] = value
    if path in world.objects and collection_of(path) in kinds.KINDS:
        kinds.stamp(path)
    if path in world.members:
        world.waking[path] = Delay(2)


def take_calls(_):
    taken = list(calls)
    calls.clear()
    return taken


COMMANDS = {'POST reset': reset, 'POST save': save, 'POST restore': restore, 'POST settle': settle, 'POST settings': settings, 'POST edit': edit,
            'GET objects': objects, 'GET complaints': lambda _: complaints, 'GET denials': lambda _: denials, 'GET calls': take_calls}


def respond(request):
    try:
        result = COMMANDS[f"{request.verb} {request.path.removeprefix('/fake/')}"](json.loads(request.data or '{}'))
    except (LookupError, ValueError) as error:
        return json_answer({'error': repr(error)}, 400)
    return json_answer({} if result is None else result)
