"""Compute Engine's operations: done at the second poll, after 16 requests or after a second, and without effect until then."""
import http
from collections.abc import Callable
from dataclasses import dataclass

from .errors import Failure, not_found
from .links import PREFIX, scope_of
from .world import Delay, new_id, timestamp, world


@dataclass
class Pending:
    target: str
    action: str
    effect: Callable | None  # a partial of a module's function, which pickle can copy
    delay: Delay
    outcome: dict
    polls: int = 0


def outcome(failure):
    return {'error': {'errors': [failure.operation_error()]}, 'httpErrorStatusCode': failure.code,
            'httpErrorMessage': http.HTTPStatus(failure.code).phrase.upper()}


def injected_failure(call):
    key, counts = f'{call.kind}.{call.action}', world.settings['failOperations']
    if counts.get(key):
        counts[key] -= 1
        raise Failure(503, 'internalError', f"Internal error. Please try again or contact Google Support. (Code: '{new_id()}')", late=True)


def start(call, target, effect, failure=None):
    scope, number = scope_of(target), new_id()
    now = timestamp(pacific=True)
    name = f'operation-{int(world.last_time * 1000)}-{int(number):x}'
    path = f'{scope}/operations/{name}'
    operation = {'kind': 'compute#operation', 'id': number, 'name': name, 'operationType': call.action, 'targetLink': PREFIX + target,
                 'status': 'RUNNING', 'user': call.caller['email'], 'progress': 0, 'insertTime': now, 'startTime': now, 'selfLink': PREFIX + path}
    if not scope.endswith('/global'):
        operation[scope.split('/')[2][:-1]] = PREFIX + scope
    if 'id' in world.objects.get(target, {}):
        operation['targetId'] = world.objects[target]['id']
    if 'requestId' in call.parameters:
        operation['clientOperationId'] = call.parameters['requestId']
    world.operations[path] = operation
    world.running[path] = Pending(target, call.action, effect, Delay(16), outcome(failure) if failure else {})
    return path


def finish(path):
    pending = world.running.pop(path)
    try:
        if pending.effect:
            if pending.target not in world.objects:
                raise not_found(pending.target)
            pending.effect()
    except Failure as failure:
        pending.outcome = outcome(failure)
    world.operations[path] |= {'status': 'DONE', 'progress': 100, 'endTime': timestamp(pacific=True)} | pending.outcome


def poll(path):
    if path not in world.operations:
        raise not_found(path)
    if path in world.running:
        world.running[path].polls += 1
        if world.running[path].polls >= 2:
            finish(path)
    return world.operations[path]


def advance(everything=False):
    for path in [path for path, pending in world.running.items() if everything or pending.delay.over()]:
        finish(path)
