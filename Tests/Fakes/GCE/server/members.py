"""How a managed group makes its instances agree with its size, a step at a time."""
import collections
import copy
import string
from dataclasses import dataclass

from . import kinds
from .errors import Failure
from .links import PREFIX, find, name_of, path_of, project_of, scope_of
from .world import PROJECTS, Delay, timestamp, world

ACTIONS = ('none', 'creating', 'creatingWithoutRetries', 'verifying', 'recreating', 'deleting', 'abandoning', 'restarting', 'refreshing')
LEAVING = ('DELETING', 'ABANDONING')


@dataclass
class Member:
    template: str
    action: str = 'CREATING'
    error: dict | None = None
    named: bool = False  # by createInstances, which gives it a per-instance configuration
    metadata: dict | None = None


def instance_path(group, name):
    return f'{scope_of(group)}/instances/{name}'


def staying(group):
    return [name for name, member in world.members[group].items() if member.action not in LEAVING]


def fit_size(group):
    item, members, names = world.objects[group], world.members[group], staying(group)
    size = item.get('targetSize', 0)
    for _ in range(size - len(names)):
        suffix = ''.join(world.random.choices(string.digits + 'bcdfghjklmnpqrstvwxz', k=4))
        members[f"{item.get('baseInstanceName', name_of(group))}-{suffix}"] = Member(item.get('instanceTemplate', ''))
    if len(names) > size:
        world.random.shuffle(names)  # Google does not promise which ones go
        for name in sorted(names, key=lambda name: members[name].action != 'NONE')[size:]:
            members[name].action = 'DELETING'


def instance_body(group, member):
    body = copy.deepcopy(find(path_of(member.template))['properties'])
    zone, project = scope_of(group), project_of(group)
    body['machineType'] = f"{zone}/machineTypes/{body['machineType']}"
    for disk in body['disks']:
        if 'source' in disk:
            disk['source'] = f"{zone}/disks/{disk['source']}"
        elif 'diskType' in disk['initializeParams']:
            disk['initializeParams']['diskType'] = f"{zone}/diskTypes/{disk['initializeParams']['diskType']}"
    shared = world.objects[group].get('allInstancesConfig', {}).get('properties', {})
    own = {key: path.replace(project, PROJECTS[project], 1) for key, path in (('instance-template', path_of(member.template)), ('created-by', group))}
    values = {item['key']: item.get('value', '') for item in body['metadata'].get('items', ())}
    values |= shared.get('metadata', {}) | (member.metadata or {}) | own
    return body | {'metadata': {'items': [{'key': key, 'value': value} for key, value in values.items()]},
                   'labels': body.get('labels', {}) | shared.get('labels', {})}


def launch(group, path, member):
    if member.action == 'CREATING':  # a repair keeps the instance's template
        member.template = world.objects[group].get('instanceTemplate', '')
    try:
        kinds.store(path, kinds.build(path, instance_body(group, member)))
        member.error = None
    except KeyError as missing:  # a test has edited the template
        record(group, path, member, Failure(400, 'invalid', f'The template lacks {missing}.'))
    except Failure as failure:
        record(group, path, member, failure)


def record(group, path, member, failure):
    member.error = failure.operation_error() | {'message': f"Instance '{name_of(path)}' creation failed: {failure.message}"}
    world.launch_errors[group] = [*world.launch_errors.get(group, [])[-99:], {
        'error': {name: member.error[name] for name in ('code', 'message')}, 'timestamp': timestamp(pacific=True),
        'instanceActionDetails': {'action': member.action, 'instance': PREFIX + path, 'version': {'instanceTemplate': member.template}}}]


def step_member(group, name, member):
    path = instance_path(group, name)
    instance = None if member.error else world.objects.get(path)  # after an error, an instance of that name is not the group's
    if member.action == 'ABANDONING' or member.action == 'DELETING' and not instance:
        del world.members[group][name]
    elif not instance:
        member.action = 'RECREATING' if member.action == 'NONE' else member.action
        launch(group, path, member)
    elif member.action == 'NONE':
        pass
    elif instance.get('status') == 'PROVISIONING' and member.action != 'DELETING':
        kinds.change(path, {})
        member.action = 'NONE'
    elif instance.get('status') != 'STOPPING':
        instance['status'] = 'STOPPING'
    else:
        kinds.remove(path)
        step_member(group, name, member)


def summarise(group):
    item, members = world.objects[group], world.members[group].values()
    counts = collections.Counter(member.action.lower() for member in members)
    item['currentActions'] = {name: counts[name] for name in ACTIONS}
    configured = any(member.named for member in members)
    item['status'] = {'isStable': counts['none'] == len(members),
                      'versionTarget': {'isReached': all(member.template == item.get('instanceTemplate') for member in members)},
                      'stateful': {'hasStatefulConfig': configured, 'perInstanceConfigs': {'allEffective': True}}}
    if plain := world.objects.get(group.replace('/instanceGroupManagers/', '/instanceGroups/')):
        plain['size'] = sum(instance_path(group, name) in world.objects for name in world.members[group])


def step(group):
    fit_size(group)
    members = world.members[group]
    for name, member in list(members.items()):
        outdated = member.action == 'NONE' and member.template != world.objects[group].get('instanceTemplate')
        if outdated and world.objects[group].get('updatePolicy', {}).get('type') == 'PROACTIVE':
            member.action, member.template = 'RECREATING', world.objects[group].get('instanceTemplate', '')
        step_member(group, name, member)
    summarise(group)
    world.stuck.discard(group)
    if any(member.error for member in members.values()):
        world.stuck.add(group)
    return any(member.action != 'NONE' and not member.error for member in members.values())


def wake(group):
    fit_size(group)
    summarise(group)
    world.waking[group] = Delay(2)


def advance(everything=False):
    if everything or world.requests % 10 == 0:
        for group in sorted(world.stuck):
            world.waking.setdefault(group, Delay(0))
    for group, delay in list(world.waking.items()):
        if everything or delay.over():
            busy = step(group)
            while busy and (everything or delay.expired()):
                busy = step(group)
            delay.request = world.requests + 2
            if not busy:
                del world.waking[group]
