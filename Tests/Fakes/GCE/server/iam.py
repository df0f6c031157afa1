"""Service accounts, custom roles, and projects as Resource Manager shows them."""
import re

from . import policies
from .access import (
    account_path,
    allowed,
    check_permission_names,
    default_account,
    require,
    visible,
)
from .calls import handles
from .errors import Failure, bad
from .queries import listing
from .world import PROJECTS, Delay, below, digest, new_id, pruned, world

ACCOUNTS, ROLES, MANAGER = 'iam.projects.serviceAccounts', 'iam.projects.roles', 'cloudresourcemanager.projects'
ACCOUNT_LIMITS = {'displayName': 100, 'description': 256}
ROLE_LIMITS = {'title': 100, 'description': 300}
ROLE_FIELDS = ('title', 'description', 'includedPermissions', 'stage')


def masked(mask, changeable):
    fields = [re.sub(r'_(\w)', lambda found: found[1].upper(), field) for field in mask.split(',')]
    if not set(fields) <= set(changeable):
        raise bad(f"The update mask '{mask}' must name some of {', '.join(changeable)}.")
    return fields


def save(path, item, limits):
    for field, limit in limits.items():
        if len((item.get(field) or '').encode()) > limit:
            raise bad(f'The {field} is longer than {limit} bytes.')
    world.objects[path] = pruned(item | {'etag': digest(new_id())}, scalars=True)
    return world.objects[path]


@handles(ACCOUNTS, 'create')
def create_account(call):
    require(call, 'iam.serviceAccounts.create', 'projects/' + call.project)
    name = call.body.get('accountId', '')
    if not re.fullmatch(r'[a-z][-a-z0-9]{4,28}[a-z0-9]', name):
        raise bad(f'The account ID "{name}" must have 6 to 30 characters and match [a-z]([-a-z0-9]*[a-z0-9]).')
    email = f'{name}@{call.project}.iam.gserviceaccount.com'
    path = f'{call.path}/{email}'
    if path in world.objects:
        raise Failure(409, 'alreadyExists', f'Service account {name} already exists within project projects/{call.project}.')
    unique = '10' + new_id()
    account = {field: call.body.get('serviceAccount', {}).get(field) for field in ACCOUNT_LIMITS}
    account |= {'name': path, 'projectId': call.project, 'uniqueId': unique, 'email': email, 'oauth2ClientId': unique}
    world.hidden[path] = Delay(4)
    return save(path, account, ACCOUNT_LIMITS)


@handles(ACCOUNTS, 'list')
def list_accounts(call):
    require(call, 'iam.serviceAccounts.list', 'projects/' + call.project)
    call.parameters['pageSize'] = min(call.parameters.get('pageSize') or 20, 100)
    return listing(call, 'accounts', {path: account for path, account in below(call.path).items() if visible(path)})


def remove_account(path):
    account = world.objects.pop(path)
    world.policies.pop(path, None)
    policies.mark_deleted(path.split('/')[-1], account.get('uniqueId'))


@handles(ACCOUNTS, 'get patch delete getIamPolicy setIamPolicy')
def one_account(call):
    permission = 'iam.serviceAccounts.' + call.action.replace('patch', 'update')
    if call.project == '-':
        call.path = account_path(call.path.split('/')[-1])
        if not call.path:
            raise Failure(403, 'forbidden', f"Permission '{permission}' denied on resource (or it may not exist).")
    require(call, permission, call.path)
    if call.action.endswith('IamPolicy') and call.path.endswith('/' + default_account(call.path.split('/')[1])):
        return policies.serve(call)
    if call.path not in world.objects or not visible(call.path) and call.action != 'delete':
        if call.action == 'getIamPolicy':
            raise Failure(403, 'forbidden', f"Permission '{permission}' denied on resource (or it may not exist).")
        raise Failure(404, 'notFound', 'Unknown service account')
    if call.action == 'get':
        return world.objects[call.path]
    if call.action == 'delete':
        remove_account(call.path)
        return {}
    if call.action == 'patch':
        changes = {field: call.body.get('serviceAccount', {}).get(field) for field in masked(call.body.get('updateMask', ''), ACCOUNT_LIMITS)}
        save(call.path, world.objects[call.path] | changes, ACCOUNT_LIMITS)
        return pruned({'name': call.path} | changes, scalars=True)
    return policies.serve(call)


def save_role(path, role):
    permissions = sorted(set(role.get('includedPermissions') or ()))
    check_permission_names(permissions)
    stage = None if role.get('stage') == 'ALPHA' else role.get('stage')
    return save(path, role | {'name': path, 'includedPermissions': permissions, 'stage': stage}, ROLE_LIMITS)


@handles(ROLES, 'create')
def create_role(call):
    require(call, 'iam.roles.create', 'projects/' + call.project)
    name, role = call.body.get('roleId', ''), call.body.get('role', {})
    if not re.fullmatch(r'[a-zA-Z0-9_.]{3,64}', name) or role.get('name'):
        raise bad(f'The role_id {name} must match "[a-zA-Z0-9_\\.]{{3,64}}", and the role must have no name.')
    path = f'{call.path}/{name}'
    if path in world.objects:
        raise Failure(409, 'alreadyExists', f'A role named {name} in projects/{call.project} already exists.')
    world.hidden[path] = Delay(3)
    return save_role(path, {field: role.get(field) for field in ROLE_FIELDS})


@handles(ROLES, 'list')
def list_roles(call):
    require(call, 'iam.roles.list', 'projects/' + call.project)
    hidden = {} if call.parameters.get('view') == 'FULL' else {'includedPermissions': None}
    return listing(call, 'roles', {path: pruned(role | hidden) for path, role in below(call.path).items()
                                   if visible(path) and (call.parameters.get('showDeleted') or not role.get('deleted'))})


@handles(ROLES, 'get patch delete undelete')
def one_role(call):
    require(call, 'iam.roles.' + call.action.replace('patch', 'update'), call.path)
    role = world.objects.get(call.path)
    if role is None:
        raise Failure(404, 'notFound', f'The role named {call.path} was not found.')
    if call.action == 'get':
        return role
    if (call.body.get('etag') or call.parameters.get('etag')) not in (None, role.get('etag')):
        raise Failure(409, 'aborted', 'There were concurrent changes to the role.', status='ABORTED')
    if role.get('deleted', False) != (call.action == 'undelete'):
        state = 'already' if role.get('deleted') else 'not'
        raise Failure(400, 'failedPrecondition', f'The role {call.path} is {state} deleted.', status='FAILED_PRECONDITION')
    if call.action != 'patch':
        return save_role(call.path, role | {'deleted': call.action == 'delete'})
    mask = call.parameters.get('updateMask')
    fields = masked(mask, ROLE_FIELDS) if mask else ROLE_FIELDS
    return save_role(call.path, role | {field: call.body.get(field) for field in fields})


@handles(MANAGER, 'get')
def get_project(call):
    require(call, 'resourcemanager.projects.get', call.path)
    return {'projectNumber': PROJECTS[call.project], 'projectId': call.project, 'name': call.project, 'lifecycleState': 'ACTIVE',
            'createTime': '2024-01-01T00:00:00.000Z'}


@handles(MANAGER, 'getIamPolicy setIamPolicy')
def project_policy(call):
    require(call, 'resourcemanager.projects.' + call.action, call.path)
    return policies.serve(call)


@handles(MANAGER, 'testIamPermissions')
def test_permissions(call):
    permissions = call.body.get('permissions', [])
    check_permission_names(permissions)
    if len(permissions) > 100:
        raise bad('At most 100 permissions can be tested at once.')
    return pruned({'permissions': [permission for permission in permissions if allowed(call.caller, permission, call.path)]})
