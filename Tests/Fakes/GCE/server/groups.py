"""The methods of zonal managed instance groups."""
import re
from functools import partial

from . import kinds, members
from .access import require_acting_as
from .calls import handles
from .errors import Failure, already_exists, check, invalid, required
from .instances import machine_type
from .kinds import Kind, action, defaults
from .labels import check_name
from .links import PREFIX, find, name_of, parse, path_of, refer, region_of, scope_of
from .members import Member, instance_path
from .queries import listing
from .world import pruned, world

MANAGERS = 'instanceGroupManagers'


class InstanceGroups(Kind):
    collection, noun = 'instanceGroups', 'instanceGroup'
    used_by = ('backendServices',)
    fingerprinted = True

    def prepare(self, path, item, old):
        item['size'] = 0


def usable_template(path, text):
    url = refer(path, text, 'instanceTemplates', 'instanceTemplate')
    machine = find(path_of(url))['properties']
    machine_type(path, f"{scope_of(path)}/machineTypes/{machine['machineType']}")
    for interface in machine['networkInterfaces']:
        check(region_of(interface.get('subnetwork', path)) == region_of(path), 'instanceTemplate', text, 'Its subnetwork is in another region.')
    check(machine['scheduling'].get('instanceTerminationAction') != 'DELETE' or machine['scheduling']['provisioningModel'] != 'SPOT',
          'instanceTemplate', text, 'Spot virtual machines with termination action set to DELETE cannot be used with Managed Instance Groups.')
    return url


class InstanceGroupManagers(Kind):
    collection, noun = MANAGERS, 'instanceGroupManager'
    fixed = ('instanceGroup', 'namedPorts')
    fingerprinted = True

    def prepare(self, path, item, old):
        plain = path.replace(f'/{MANAGERS}/', '/instanceGroups/')
        if not old and plain in world.objects:
            raise already_exists(plain)
        versions = item.get('versions') or [{}]
        check(len(versions) == 1, 'versions', '', 'The fake has no canary versions.')
        by_version = versions[0].get('instanceTemplate') if not old or versions != old.get('versions') else None
        text = by_version or required(item, 'instanceTemplate')
        url = text if old and text == old.get('instanceTemplate') else usable_template(path, text)
        item |= {'instanceTemplate': url, 'versions': [versions[0] | {'instanceTemplate': url}]}
        defaults(item, baseInstanceName=name_of(path), instanceGroup=PREFIX + plain, listManagedInstancesResults='PAGELESS', updatePolicy={},
                 targetStoppedSize=0, targetSuspendedSize=0, instanceLifecyclePolicy={'forceUpdateOnRepair': 'NO', 'defaultActionOnFailure': 'REPAIR'})
        defaults(item['updatePolicy'], type='OPPORTUNISTIC', minimalAction='REPLACE', replacementMethod='SUBSTITUTE',
                 maxSurge={'fixed': 1, 'calculated': 1}, maxUnavailable={'fixed': 1, 'calculated': 1})
        check(re.fullmatch(r'[a-z][-a-z0-9]{0,57}', item['baseInstanceName']), 'baseInstanceName', item['baseInstanceName'],
              "Must be a match of regex '[a-z][-a-z0-9]{0,57}'")
        check(0 <= item.get('targetSize', 0) <= 1000, 'targetSize', item.get('targetSize'), 'Must be between 0 and 1000.')

    def references(self, item):
        return [item.get('instanceTemplate'), *(member.template for member in world.members.get(path_of(item.get('selfLink', '')), {}).values())]

    def inserted(self, path, item):
        world.members[path] = {}
        plain, interface = path_of(item['instanceGroup']), find(path_of(item['instanceTemplate']))['properties']['networkInterfaces'][0]
        kinds.store(plain, kinds.build(plain, {
            'description': f"This instance group is controlled by Instance Group Manager '{name_of(path)}'.",
            'network': interface['network'], 'subnetwork': interface.get('subnetwork'), 'namedPorts': item.get('namedPorts')}))
        members.summarise(path)
        item['status']['isStable'] = False

    def needs(self, path, item):
        return {'INSTANCE_GROUP_MANAGERS': 1, 'INSTANCE_GROUPS': 1}

    def completed(self, path, item):
        members.wake(path)

    def removed(self, path, item):
        for name, member in world.members.pop(path).items():
            if not member.error and member.action != 'ABANDONING':
                kinds.remove(instance_path(path, name))
        kinds.remove(path.replace(f'/{MANAGERS}/', '/instanceGroups/'))
        world.waking.pop(path, None)
        world.launch_errors.pop(path, None)
        world.stuck.discard(path)


@action(MANAGERS, 'resize')
def resize(call, _):
    size = call.parameters['size']
    if not 0 <= size <= 1000:
        raise invalid('size', size, 'Must be between 0 and 1000.')
    return partial(kinds.change, call.path, {'targetSize': size})


@action(MANAGERS, 'setInstanceTemplate')
def set_template(call, _):
    url = usable_template(call.path, required(call.body, 'instanceTemplate'))
    require_acting_as(call, find(path_of(url))['properties'])
    return partial(kinds.change, call.path, {'instanceTemplate': url, 'versions': [{'instanceTemplate': url}]})


def check_names_free(group, names):
    for name in names:
        if name in world.members[group] or instance_path(group, name) in world.objects:
            raise already_exists(instance_path(group, name))


def add_members(group, configurations):
    check_names_free(group, configurations)
    for name, metadata in configurations.items():
        world.members[group][name] = Member(world.objects[group]['instanceTemplate'], named=True, metadata=metadata)
    kinds.change(group, {'targetSize': len(members.staying(group))})


@action(MANAGERS, 'createInstances')
def create_instances(call, _):
    entries = required(call.body, 'instances')
    configurations = {required(entry, 'name'): entry.get('preservedState', {}).get('metadata') for entry in entries}
    check(len(configurations) == len(entries), 'instances', '', 'Duplicate instance names.')
    for name in configurations:
        check_name('instances.name', name)
    check_names_free(call.path, configurations)
    return partial(add_members, call.path, configurations)


def flag_members(group, names, doing):
    for name in set(names) & set(members.staying(group)):
        world.members[group][name].action = doing
        if doing == 'RECREATING':
            world.members[group][name].template = world.objects[group]['instanceTemplate']
    kinds.change(group, {'targetSize': len(members.staying(group))})


@action(MANAGERS, 'deleteInstances abandonInstances recreateInstances')
def flag_instances(call, _):
    names = []
    for text in required(call.body, 'instances'):
        path = parse(call.path, text, 'instances', 'instances')
        check(scope_of(path) == scope_of(call.path), 'instances', text, "The instance must be in the group's zone.")
        if name_of(path) in members.staying(call.path):
            names.append(name_of(path))
        elif not call.body.get('skipInstancesOnValidationError'):
            state = 'is already being removed from' if name_of(path) in world.members[call.path] else 'is not a member of'
            raise Failure(400, 'invalid', f"Invalid value for field 'resource.instances': '{text}'. The instance {state} '{call.path}'.")
    doing = {'deleteInstances': 'DELETING', 'abandonInstances': 'ABANDONING', 'recreateInstances': 'RECREATING'}[call.action]
    return partial(flag_members, call.path, names, doing)


def describe(group, name, member):
    path = instance_path(group, name)
    instance = {} if member.error else world.objects.get(path, {})
    return pruned({'instance': PREFIX + path, 'name': name, 'id': instance.get('id'), 'instanceStatus': instance.get('status'),
                   'currentAction': member.action, 'version': {'instanceTemplate': member.template},
                   'lastAttempt': member.error and {'errors': {'errors': [member.error]}},
                   'preservedStateFromConfig': member.metadata and {'metadata': member.metadata}})


@handles('compute.' + MANAGERS, 'listManagedInstances')
def list_members(call):
    paginated = find(call.path).get('listManagedInstancesResults') == 'PAGINATED'
    described = {name: describe(call.path, name, member) for name, member in sorted(world.members[call.path].items())}
    return listing(call, 'managedInstances', described) if paginated else pruned({'managedInstances': list(described.values())})


@handles('compute.' + MANAGERS, 'listErrors')
def list_errors(call):
    find(call.path)
    return listing(call, 'items', {f'{index:03}': error for index, error in enumerate(reversed(world.launch_errors.get(call.path, [])))})
