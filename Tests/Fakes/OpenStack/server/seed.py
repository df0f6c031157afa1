"""What the cloud holds at the start."""
from . import designate, neutron
from .world import OTHER_PROJECT, PROJECT, World, add, calls, complaints, now, world

FLAVORS = (('2', 'm1.small', 1, 2048, 20), ('3', 'm1.medium', 2, 4096, 40), ('4', 'm1.large', 4, 8192, 80))


def reset():
    world.__dict__ = vars(World())
    complaints.clear()
    calls.clear()
    for key, name, cores, memory, disk in FLAVORS:
        add('flavors', {'id': key, 'name': name, 'vcpus': cores, 'ram': memory, 'disk': disk, 'swap': '', 'OS-FLV-EXT-DATA:ephemeral': 0, 'rxtx_factor': 1.0,
                        'OS-FLV-DISABLED:disabled': False, 'os-flavor-access:is_public': True, 'description': None, 'extra_specs': {}, 'links': []})
    for own in {'name': 'debian-12'}, {'name': 'debian-12-ampere', 'architecture': 'aarch64'}, {'name': 'raspios', 'hw_architecture': 'armv7l'}:
        add('images', own | {'status': 'active', 'visibility': 'public', 'disk_format': 'raw', 'container_format': 'bare', 'min_disk': 0,
                             'min_ram': 0, 'size': 1048576, 'owner': OTHER_PROJECT, 'protected': False, 'os_hidden': False, 'tags': [],
                             'created_at': now(), 'updated_at': now()})
    public = neutron.make('networks', {'name': 'public', 'router:external': True, 'mtu': 1500}, OTHER_PROJECT)
    neutron.make('subnets', {'name': 'public', 'network_id': public['id'], 'cidr': '203.0.113.0/24', 'ip_version': 4, 'enable_dhcp': False}, OTHER_PROJECT)
    default = neutron.make('security-groups', {'name': 'default', 'description': 'Default security group'})
    for family in ('IPv4', 'IPv6'):
        neutron.make('security-group-rules', {'security_group_id': default['id'], 'direction': 'ingress', 'ethertype': family, 'remote_group_id': default['id']})
    zone = add('zones', {'name': 'example.com.', 'email': 'hostmaster@example.com', 'type': 'PRIMARY', 'ttl': 3600, 'serial': 1, 'status': 'ACTIVE',
                         'action': 'NONE', 'description': None, 'project_id': PROJECT, 'links': {}})
    designate.make(zone, {'name': zone['name'], 'type': 'SOA', 'records': ['ns1.example.org. hostmaster.example.com. 1 3600 600 86400 3600']})
    designate.make(zone, {'name': zone['name'], 'type': 'NS', 'records': ['ns1.example.org.']})
    world.seeded = set(world.objects)
