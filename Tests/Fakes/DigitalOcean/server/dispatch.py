"""From a request to its answer, one at a time, with the checks on both."""
import importlib
import json
import threading
import time
import traceback

from GCE.server.web import Answer, json_answer

from . import control, description
from .calls import Call, match
from .errors import Failure
from .world import advance, complaints, world

lock = threading.Lock()
for module in ('balancers', 'droplets', 'firewalls', 'keys', 'volumes'):  # each registers its routes
    importlib.import_module('.' + module, __package__)
control.reset({})


def complain(request, problems):
    complaints.extend(f'{request.verb} {request.target}: {problem}' for problem in problems)


def parse_body(request):
    if not request.data:
        return {}
    if request.headers.get_content_type() != 'application/json':
        raise Failure(422, 'The Content-Type of a body must be application/json.', complaint=True)
    try:
        return json.loads(request.data)
    except ValueError:
        raise Failure(422, 'Your request body was malformed.', complaint=True) from None


def admit(request):
    if request.headers.get('Authorization') not in ('Bearer operator', 'Bearer planted-token'):
        raise Failure(401, 'Unable to authenticate you')
    every = world.settings['rateLimitEvery']
    if every and world.requests % every == 0:
        raise Failure(429, 'Too many requests')


def perform(request, template, status, handler, variables):
    admit(request)
    body = parse_body(request)
    refused, ignored = description.check_request(request.verb, template, variables, request.query, body)
    complain(request, ignored)
    if refused:
        raise Failure(422, '; '.join(refused), complaint=True)
    result = handler(Call(f"http://{request.headers['Host']}", request.path, request.query, body), *variables.values())
    return Answer(status) if status == 204 else json_answer(result, status)


def limit_headers(status):
    wait = world.settings['retryAfter']
    if status == 429:
        return {'ratelimit-limit': 5000, 'ratelimit-remaining': 0, 'ratelimit-reset': int(time.time()) + wait, 'retry-after': wait}
    return {'ratelimit-limit': 5000, 'ratelimit-remaining': 4999 - world.requests % 4999, 'ratelimit-reset': int(time.time()) + 3600}


def serve(request):
    world.requests += 1
    advance()
    template = None
    try:
        template, *rest = match(request.verb, request.path)
        answer = perform(request, template, *rest)
    except Failure as failure:
        if failure.complaint:
            complain(request, [failure.message])
        answer = json_answer(failure.body, failure.status)
    if template:
        complain(request, description.check_answer(request.verb, template, answer.status, answer.data))
    answer.headers |= limit_headers(answer.status)
    return answer


def respond(request):
    with lock:
        try:
            return control.respond(request) if request.path.startswith('/fake/') else serve(request)
        except Exception:  # noqa: BLE001 (a bug of the fake must reach the test)
            complain(request, [f'the fake failed: {traceback.format_exc()}'])
            return json_answer(Failure(500, complaints[-1]).body, 500)
