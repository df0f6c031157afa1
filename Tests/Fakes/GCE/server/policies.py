"""IAM policies of projects, service accounts, secrets, buckets and DNS zones."""
import collections
import re

from .access import ROLES, account_path, visible
from .conditions import compile_condition
from .errors import Failure, bad
from .world import digest, pruned, world

MEMBER = r'allUsers|allAuthenticatedUsers|(deleted:)?(user|group|serviceAccount):\S+@\S+|(domain|project(Owner|Editor|Viewer)|principal(Set)?):\S+'
BASIC = ('roles/owner', 'roles/editor', 'roles/viewer')


def bindings_of(resource):
    return world.policies.get(resource, {}).get('bindings', [])


def conditional(bindings):
    return any('condition' in binding for binding in bindings)


def check_version(version):
    if version not in (0, 1, 3):
        raise bad(f'Invalid policy version {version}.')


def read(resource, version):
    check_version(version)
    bindings = bindings_of(resource)
    etag = digest(bindings)
    if conditional(bindings) and version < 3:
        if '/buckets/' in resource:
            raise bad(f'Requested policy version ({version or 1}) cannot be less than the existing policy version (3).')
        bindings = [{'role': f"{binding['role']}_withcond_{digest(binding['condition']).encode().hex()[:20]}", 'members': binding['members']}
                    if 'condition' in binding else binding for binding in bindings]
    return pruned({'version': 3 if conditional(bindings) else 1, 'etag': etag, 'bindings': bindings})


def check_role(resource, role):
    custom = world.objects.get(role) if '/roles/' in role else None
    kept = any(binding.get('role') == role for binding in bindings_of(resource))
    if not kept and role not in ROLES and (not custom or custom.get('deleted')):
        message = f"Role ({role}) does not exist in the resource's hierarchy."
        raise Failure(400, 'invalid', message, complaint=not role.startswith('projects/'))
    service = {'buckets': 'storage', 'secrets': 'secretmanager', 'serviceAccounts': 'iam', 'managedZones': 'dns'}.get(resource.split('/')[-2])
    misplaced = not role.startswith(f'roles/{service}.') if service else '.legacy' in role
    if role in ROLES and role not in BASIC and misplaced:
        raise bad(f'Role {role} is not supported for this resource.')


def check_member(resource, member):
    if not re.fullmatch(MEMBER, member):
        raise bad(f'The member {member} is of an unknown type. Please set a valid type prefix for the member.')
    kind, _, email = member.partition(':')
    if kind == 'serviceAccount' and not any(member in binding.get('members', ()) for binding in bindings_of(resource)):
        path = account_path(email)
        if not path or not visible(path):
            raise Failure(400, 'invalid', f'Service account {email} does not exist.')


def check_condition(resource, binding):
    condition = binding['condition']
    if resource == 'projects/_/buckets/legacy':
        raise Failure(412, 'conditionNotMet', 'To set IAM conditions in this bucket, enable uniform bucket-level access.')
    if binding['role'] in BASIC or {'allUsers', 'allAuthenticatedUsers'} & set(binding['members']):
        raise bad('Conditions are not allowed with basic roles or public members.')
    if not 0 < len(condition.get('title', '')) <= 100 or len(condition.get('description', '')) > 256:
        raise bad('A condition needs a title of at most 100 characters, and its description may have 256.')
    compile_condition(condition.get('expression', ''))


def store(resource, bindings):
    """Google joins the bindings of one role and condition, and sorts."""
    joined = {}
    for binding in bindings:
        entry = joined.setdefault((binding['role'], digest(binding.get('condition'))), binding | {'members': []})
        entry['members'] = sorted({*entry['members'], *binding['members']})
    world.policies.pop(resource, None)
    if joined:
        world.policies[resource] = {'bindings': [joined[key] for key in sorted(joined)]}


def write(resource, policy):
    version = policy.get('version', 0)
    check_version(version)
    if policy.get('etag') and policy['etag'] != digest(bindings_of(resource)):
        if '/buckets/' in resource:
            raise Failure(412, 'conditionNotMet', 'At least one of the pre-conditions you specified did not hold.')
        message = 'There were concurrent policy changes. Please retry the whole read-modify-write with exponential backoff.'
        raise Failure(409, 'aborted', message, status='ABORTED')
    bindings = [binding for binding in pruned(policy.get('bindings', []), scalars=True) if 'members' in binding]
    if version < 3 and (conditional(bindings) or policy.get('etag') and conditional(bindings_of(resource))):
        raise bad(f"Specified policy version ({version or 1}) must be at least 3 based on the policy's contents.")
    for binding in bindings:
        check_role(resource, binding.get('role', ''))
        for member in binding['members']:
            check_member(resource, member)
        if 'condition' in binding:
            check_condition(resource, binding)
    grants = collections.Counter((binding['role'], member) for binding in bindings for member in binding['members'])
    if grants.total() > 1500 or max(grants.values(), default=0) > 20:
        raise bad('A policy may have 1500 members, and 20 bindings for one role and member.')
    store(resource, bindings)
    return read(resource, 3)


def serve(call):
    """getIamPolicy and setIamPolicy of every API but Cloud Storage."""
    if call.action == 'setIamPolicy':
        if 'policy' not in call.body:
            raise bad('Request contains an invalid argument: policy is required.')
        return write(call.path, call.body['policy'])
    in_body = call.body.get('options', {}).get('requestedPolicyVersion', 0)
    return read(call.path, call.parameters.get('options.requestedPolicyVersion', in_body))


def mark_deleted(email, unique_id):
    member = 'serviceAccount:' + email
    for resource in world.policies:
        for binding in bindings_of(resource):
            binding['members'] = [f'deleted:{member}?uid={unique_id}' if name == member else name for name in binding.get('members', ())]
