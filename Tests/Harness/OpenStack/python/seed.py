"""Gives the real services what the fake has at its start. `identity` needs only Keystone; `contents` needs all."""
import json
import subprocess
import sys
import time
import uuid

import pymysql
from keystoneauth1 import adapter, session
from keystoneauth1.identity import v3
from zones import ALL_HOSTS, HOSTS

ENDPOINTS = {'compute': '8774/v2.1', 'placement': '8778', 'image': '9292', 'network': '9696', 'volumev3': '8776/v3/%(project_id)s', 'dns': '9001',
             'load-balancer': '9876'}
FLAVORS = (('2', 'm1.small', 1, 2048, 20), ('3', 'm1.medium', 2, 4096, 40), ('4', 'm1.large', 4, 8192, 80))


def client(user, kind):
    auth = v3.Password('http://127.0.0.1:5000/v3', username=user, password='secret', project_name=user, user_domain_id='default', project_domain_id='default')
    return adapter.Adapter(session.Session(auth), service_type=kind, interface='public')


def create(service, path, key, **fields):
    return service.post(path, json={key: fields}).json()[key]['id']


def wait_for(condition):
    while not condition():
        time.sleep(0.5)


def identity():
    keystone = client('admin', 'identity')
    roles = {role['name']: role['id'] for role in keystone.get('/roles').json()['roles']}
    roles |= {name: create(keystone, '/roles', 'role', name=name) for name in ('service', 'load-balancer_member') if name not in roles}
    for name, granted in (('service', ('admin', 'service')), ('demo', ('member', 'load-balancer_member'))):
        project = create(keystone, '/projects', 'project', name=name, domain_id='default')
        user = create(keystone, '/users', 'user', name=name, domain_id='default', password='secret')
        for role in granted:
            keystone.put(f'/projects/{project}/users/{user}/roles/{roles[role]}')
    for kind, place in ENDPOINTS.items():
        service = create(keystone, '/services', 'service', type=kind, name=kind)
        for interface in ('public', 'internal'):
            create(keystone, '/endpoints', 'endpoint', service_id=service, interface=interface, region_id='RegionOne', url='http://127.0.0.1:' + place)
    demo = client('demo', 'identity')
    create(demo, f'/users/{demo.get_user_id()}/application_credentials', 'application_credential', name='app', secret='app-secret')


def add_agents(cursor):
    """Neutron binds ports only on hosts with a live agent."""
    for host in ALL_HOSTS:
        cursor.execute('insert into neutron.agents (id, agent_type, `binary`, topic, host, created_at, started_at, heartbeat_timestamp, configurations) '
                       "values (%s, 'Open vSwitch agent', 'neutron-openvswitch-agent', 'N/A', %s, now(), now(), '2999-01-01', %s)",
                       (str(uuid.uuid4()), host, json.dumps({'tunnel_types': ['vxlan'], 'bridge_mappings': {}})))


def contents():
    nova, neutron, glance, cinder = (client('admin', kind) for kind in ('compute', 'network', 'image', 'volumev3'))
    designate = client('demo', 'dns')
    cursor = pymysql.connect(unix_socket='/state/mysql/socket', user='root', autocommit=True).cursor()
    zone = designate.post('/v2/zones', json={'name': 'example.com.', 'email': 'hostmaster@example.com'}).json()['id']
    add_agents(cursor)
    for key, name, cores, memory, disk in FLAVORS:
        create(nova, '/flavors', 'flavor', id=key, name=name, vcpus=cores, ram=memory, disk=disk)
    image = glance.post('/v2/images', json={'name': 'debian-12', 'visibility': 'public', 'disk_format': 'raw', 'container_format': 'bare'}).json()['id']
    glance.put(f'/v2/images/{image}/file', data=bytes(2 ** 20), headers={'Content-Type': 'application/octet-stream'})
    public = create(neutron, '/v2.0/networks', 'network', name='public', **{'router:external': True})
    create(neutron, '/v2.0/subnets', 'subnet', name='public', network_id=public, cidr='203.0.113.0/24', ip_version=4, enable_dhcp=False)
    create(cinder, '/types', 'volume_type', name='fast')
    wait_for(lambda: cursor.execute('select distinct resource_provider_id from placement.inventories') == len(ALL_HOSTS))
    subprocess.run(['nova-manage', '--config-file', '/state/nova.conf', 'cell_v2', 'discover_hosts'], check=True, capture_output=True)
    for name, hosts in HOSTS.items():
        aggregate = create(nova, '/os-aggregates', 'aggregate', name=name, availability_zone=name)
        for host in hosts:
            nova.post(f'/os-aggregates/{aggregate}/action', json={'add_host': {'host': host}})
    wait_for(lambda: len(cinder.get('/scheduler-stats/get_pools').json()['pools']) == len(HOSTS))
    wait_for(lambda: designate.get('/v2/zones/' + zone).json()['status'] == 'ACTIVE')


{'identity': identity, 'contents': contents}[sys.argv[1]]()
