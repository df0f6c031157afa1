"""Who calls, and whether they may."""
import re
from datetime import UTC, datetime
from fnmatch import fnmatchcase

from . import errors
from .conditions import compile_condition
from .errors import Failure
from .world import PROJECTS, denials, world

OPERATOR = {'email': 'operator@example.com'}
BUCKET_PROJECT = 'testproject'
ROLES = {'roles/' + name: permissions.split() for name, permissions in {
    'owner': '*',
    'editor': 'compute.* iam.serviceAccounts.actAs',
    'viewer': 'compute.*.get compute.*.list resourcemanager.projects.get',
    'storage.admin': 'storage.*',
    'storage.objectAdmin': 'storage.objects.*',
    'storage.objectCreator': 'storage.objects.create',
    'storage.objectViewer': 'storage.objects.get storage.objects.list',
    'storage.objectUser': 'storage.objects.get storage.objects.list storage.objects.create storage.objects.delete storage.objects.update',
    'storage.legacyBucketReader': 'storage.buckets.get storage.objects.list',
    'storage.legacyBucketOwner': 'storage.buckets.* storage.objects.list storage.objects.create storage.objects.delete',
    'storage.legacyObjectReader': 'storage.objects.get',
    'secretmanager.admin': 'secretmanager.*',
    'secretmanager.secretAccessor': 'secretmanager.versions.access',
    'secretmanager.secretVersionAdder': 'secretmanager.versions.add',
    'secretmanager.viewer': 'secretmanager.*.get secretmanager.*.list secretmanager.secrets.getIamPolicy',
    'iam.serviceAccountUser': 'iam.serviceAccounts.actAs iam.serviceAccounts.get iam.serviceAccounts.list',
    'compute.admin': 'compute.*',
    'compute.viewer': 'compute.*.get* compute.*.list*',
    'compute.storageAdmin': 'compute.disks.* compute.images.* compute.*Operations.get compute.zones.* compute.regions.*',
    'dns.admin': 'dns.changes.* dns.resourceRecordSets.* dns.managedZones.get* dns.managedZones.list dns.managedZones.create',
    'artifactregistry.reader': '',
    'logging.logWriter': '',
    'monitoring.metricWriter': '',
}.items()}
# Conditions see the name and type of these resources only.
TYPES = {'disks': 'compute/Disk', 'instances': 'compute/Instance', 'instanceTemplates': 'compute/InstanceTemplate',
         'firewalls': 'compute/Firewall', 'forwardingRules': 'compute/ForwardingRule', 'backendServices': 'compute/BackendService',
         'buckets': 'storage/Bucket', 'objects': 'storage/Object', 'secrets': 'secretmanager/Secret', 'versions': 'secretmanager/SecretVersion',
         'managedZones': 'dns/ManagedZone', 'rrsets': 'dns/ResourceRecordSet', 'changes': 'dns/Change'}


def default_account(project):
    return f'{PROJECTS[project]}-compute@developer.gserviceaccount.com'


def account_path(email):
    """None unless the account exists."""
    for project in PROJECTS:
        path = f'projects/{project}/serviceAccounts/{email}'
        if path in world.objects or email == default_account(project):
            return path
    return None


def visible(path):
    return path not in world.hidden or world.hidden[path].over()


def authenticate(call):
    scheme, _, token = call.request.headers.get('Authorization', '').partition(' ')
    caller = (OPERATOR if token in ('operator', 'planted-token') else world.tokens.get(token)) if scheme == 'Bearer' else None
    if not caller or 'scopes' in caller and not account_path(caller['email']):
        reason, problem = ('authError', 'had invalid authentication credentials') if token else ('required', 'is missing required authentication credential')
        message = f'Request {problem}. Expected OAuth 2 access token, login cookie or other valid authentication credential.'
        raise Failure(401, reason, message, status='UNAUTHENTICATED')
    if 'scopes' in caller and not set(caller['scopes']) & set(call.method['scopes']):
        denials.append(f"{caller['email']} has no scope for {call.method['id']}")
        raise Failure(403, 'insufficientPermissions', 'Request had insufficient authentication scopes.', status='PERMISSION_DENIED',
                      details=[errors.info('ACCESS_TOKEN_SCOPE_INSUFFICIENT', service=call.api + '.googleapis.com')])
    return caller


def attributes(permission, resource):
    parts = resource.split('/')
    kind = TYPES.get('objects' if parts[1] == '_' and len(parts) > 4 else parts[-2], '')
    if parts[2:3] == ['managedZones']:  # conditions see a zone's ID, not its name
        kind, parts[3] = TYPES[parts[4 if len(parts) > 4 else 2]], world.objects.get('/'.join(parts[:4]), {}).get('id', parts[3])
    if kind.startswith('secretmanager'):
        parts[1] = PROJECTS[parts[1]]
    return {'resource.name': '/'.join(parts) if kind else None, 'resource.type': kind.replace('/', '.googleapis.com/'),
            'resource.service': permission.split('.')[0] + '.googleapis.com', 'request.time': datetime.now(UTC)}


def role_has(name, permission):
    role = world.objects.get(name, {})
    if role.get('deleted') or role.get('stage') == 'DISABLED':
        return False
    return any(fnmatchcase(permission, pattern) for pattern in ROLES.get(name) or role.get('includedPermissions', ()))


def allowed(caller, permission, resource):
    if 'scopes' not in caller:
        return permission not in world.settings['denied']
    project, holder = resource.split('/')[1], '/'.join(resource.split('/')[:4])
    for path in ('projects/' + (BUCKET_PROJECT if project == '_' else project), holder):
        for binding in world.policies.get(path, {}).get('bindings', ()):
            if 'serviceAccount:' + caller['email'] in binding.get('members', ()) and role_has(binding.get('role'), permission):
                expression = binding.get('condition', {}).get('expression', 'true')
                if compile_condition(expression)(attributes(permission, resource)):
                    return True
    return False


def require(call, permission, resource):
    if not allowed(call.caller, permission, resource):
        denials.append(f"{call.caller['email']} lacks {permission} on {resource}")
        raise errors.denied(call.api, call.caller['email'], permission, resource)


def require_acting_as(call, machine):
    for account in machine.get('serviceAccounts', ()):
        require(call, 'iam.serviceAccounts.actAs', account_path(account['email']) or f"projects/{call.project}/serviceAccounts/{account['email']}")


def check_permission_names(permissions):
    for permission in permissions:
        if not re.fullmatch(r'[a-z]+\.[a-zA-Z]+\.[a-zA-Z]+', permission):
            raise errors.bad(f'Permission {permission} is not valid.')
