"""What Google provides: projects, regions, zones, machine types and public images."""
import functools
import zlib

from .access import default_account
from .errors import not_found
from .links import PREFIX, REGIONS, ZONES, name_of, region_of, scope_of
from .world import PROJECTS

MACHINES = {'e2-micro': (2, 1024), 'e2-small': (2, 2048), 'e2-medium': (2, 4096), 'n1-standard-1': (1, 3840), 'n1-standard-2': (2, 7680),
            'n1-standard-4': (4, 15360), 'n1-standard-8': (8, 30720)}
MACHINES |= {f'{family}-{shape}-{cores}': (cores, cores * memory) for family in ('e2', 'n2', 'n2d') for cores in (2, 4, 8, 16)
             for shape, memory in (('standard', 4096), ('highmem', 8192), ('highcpu', 1024))}
MACHINES |= {f't2a-standard-{cores}': (cores, cores * 4096) for cores in (1, 2, 4)}
DISK_TYPES = ('pd-standard', 'pd-balanced', 'pd-ssd', 'pd-extreme', 'hyperdisk-balanced')
FAMILIES = {
    'ubuntu-os-cloud': {'ubuntu-2404-lts-amd64': 'ubuntu-2404-noble-amd64-v20260101', 'ubuntu-2404-lts-arm64': 'ubuntu-2404-noble-arm64-v20260101',
                        'ubuntu-2604-lts-amd64': 'ubuntu-2604-resolute-amd64-v20221018'},
    'debian-cloud': {'debian-13': 'debian-13-trixie-v20260101', 'debian-13-arm64': 'debian-13-trixie-arm64-v20260101',
                     'debian-12': 'debian-12-bookworm-v20260101'}}


def described(kind, path, **fields):
    return {'kind': 'compute#' + kind, 'id': str(zlib.crc32(path.encode())), 'creationTimestamp': '1969-12-31T16:00:00.000-08:00',
            'name': name_of(path), 'selfLink': PREFIX + path, **fields}


def project(name):
    return described('project', 'projects/' + name, defaultServiceAccount=default_account(name), defaultNetworkTier='PREMIUM',
                     commonInstanceMetadata={'kind': 'compute#metadata'}, xpnProjectStatus='UNSPECIFIED_XPN_PROJECT_STATUS')


def regions(name):
    paths = {f'projects/{name}/regions/{region}': [f'{PREFIX}projects/{name}/zones/{region}-{letter}' for letter in letters]
             for region, letters in REGIONS.items()}
    return {path: described('region', path, status='UP', zones=zones) for path, zones in paths.items()}


def zones(name):
    paths = [f'projects/{name}/zones/{zone}' for zone in ZONES]
    return {path: described('zone', path, status='UP', region=f'{PREFIX}projects/{name}/regions/{region_of(path)}') for path in paths}


@functools.cache
def machine_types(name):
    """As at Google, not every zone has Arm machines."""
    found = {}
    for zone in ZONES if name in PROJECTS else ():
        for machine, (cores, memory) in MACHINES.items():
            path, arm = f'projects/{name}/zones/{zone}/machineTypes/{machine}', machine.startswith('t2a')
            if not arm or zone[-1] in 'abf':
                found[path] = described('machineType', path, zone=zone, guestCpus=cores, memoryMb=memory, maximumPersistentDisks=128,
                                        isSharedCpu=machine.count('-') == 1, architecture='ARM64' if arm else 'X86_64')
    return found


def image(path):
    for family, name in FAMILIES.get(path.split('/')[1], {}).items():
        if path in (f'{scope_of(path)}/images/{name}', f'{scope_of(path)}/images/family/{family}'):
            return described('image', f'{scope_of(path)}/images/{name}', family=family, status='READY', diskSizeGb='10', sourceType='RAW',
                             architecture='ARM64' if 'arm64' in name else 'X86_64', guestOsFeatures=[{'type': 'UEFI_COMPATIBLE'}, {'type': 'GVNIC'}])
    raise not_found(path)
