"""Limits and their use."""
import collections

from .catalogue import MACHINES
from .errors import Failure
from .links import collection_of, name_of, project_of, region_of
from .world import world

GLOBAL = ('NETWORKS', 'SUBNETWORKS', 'FIREWALLS', 'ROUTERS', 'INSTANCE_TEMPLATES', 'HEALTH_CHECKS', 'BACKEND_SERVICES', 'FORWARDING_RULES',
          'CPUS_ALL_REGIONS')
REGIONAL = ('CPUS', 'N2_CPUS', 'N2D_CPUS', 'T2A_CPUS', 'INSTANCES', 'IN_USE_ADDRESSES', 'STATIC_ADDRESSES', 'INTERNAL_ADDRESSES',
            'SSD_TOTAL_GB', 'DISKS_TOTAL_GB', 'INSTANCE_GROUPS', 'INSTANCE_GROUP_MANAGERS')
COUNTED = {metric.replace('_', '').lower(): metric for metric in GLOBAL + REGIONAL}


def limit(metric):
    return float(world.settings['quotas'].get(metric, 10_000_000 if metric.endswith('_GB') else 50_000))


def needs(path, item):
    collection = collection_of(path)
    if collection == 'instances':
        machine = name_of(item.get('machineType', ''))
        family, cores = machine.split('-')[0].upper() + '_CPUS', MACHINES.get(machine, (0,))[0]
        return {family if family in REGIONAL else 'CPUS': cores, 'CPUS_ALL_REGIONS': cores, 'INSTANCES': 1,
                'IN_USE_ADDRESSES': sum('accessConfigs' in interface for interface in item.get('networkInterfaces', ()))}
    if collection == 'disks':
        return {'DISKS_TOTAL_GB' if item.get('type', '').endswith('pd-standard') else 'SSD_TOTAL_GB': int(item.get('sizeGb', 0))}
    if collection == 'addresses':
        return {'INTERNAL_ADDRESSES' if item.get('addressType') == 'INTERNAL' else 'STATIC_ADDRESSES': 1}
    if collection == 'forwardingRules':
        return {'FORWARDING_RULES': 1, 'IN_USE_ADDRESSES': int(item.get('loadBalancingScheme') == 'EXTERNAL')}
    return {COUNTED[collection.lower()]: 1} if collection.lower() in COUNTED else {}


def usage(project, region):
    used = collections.Counter()
    for path, item in world.objects.items():
        if path.startswith(f'projects/{project}/'):
            for metric, amount in needs(path, item).items():
                if metric in GLOBAL or region_of(path) == region:
                    used[metric] += amount
    return used


def report(project, region=None):
    used = usage(project, region)
    return [{'metric': metric, 'limit': limit(metric), 'usage': float(used[metric])} for metric in (REGIONAL if region else GLOBAL)]


def check(path, wanted):
    """Only limits that a test has set are enforced, which saves counting."""
    if not wanted.keys() & world.settings['quotas'].keys():
        return
    region = region_of(path)
    used = usage(project_of(path), region)
    for metric, amount in wanted.items():
        if amount and used[metric] + amount > limit(metric):
            where, dimensions = ('globally', {'global': 'global'}) if metric in GLOBAL else (f'in region {region}', {'region': region})
            details = {'metricName': 'compute.googleapis.com/' + metric.lower(), 'limit': limit(metric), 'dimensions': dimensions,
                       'limitName': metric.replace('_', '-') + ('-per-project' if metric in GLOBAL else '-per-project-region')}
            raise Failure(403, 'quotaExceeded', f"Quota '{metric}' exceeded.  Limit: {limit(metric)} {where}.",
                          details=[{'quotaInfo': details}], late=True)
