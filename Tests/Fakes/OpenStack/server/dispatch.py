"""Takes each request through the rate limit, the token check and the body's parsing to its route."""
import itertools
import json
import threading
import traceback

from . import (  # noqa: F401
    control,
    designate,
    firewalls,
    glance,
    keystone,
    metadata,
    nova,
    octavia,
    routers,
    routes,
)
from .errors import Malformed, Refusal, render
from .world import advance, calls, complaints, new_id, tokens, world

lock, counter = threading.Lock(), itertools.count(1)


def read_body(request):
    if not request.data:
        return None
    if request.headers.get_content_type() != 'application/json':
        raise Malformed('Unsupported Content-Type', 415)
    try:
        return json.loads(request.data)
    except ValueError:
        raise Malformed('Malformed request body') from None


def serve(request, service):
    if not routes.is_public(request):
        if (period := world.settings['rateLimitEvery']) and next(counter) % period == 0:
            raise Refusal(429, 'This request was rate-limited.')
        if request.headers.get('X-Auth-Token') not in tokens:
            raise keystone.unauthorized()
        advance(service)
    request.body = read_body(request)
    if service != 'compute':
        return routes.call(request)
    request.version = nova.microversion(request)
    answer, version = routes.call(request), '.'.join(map(str, request.version))
    answer.headers |= {'OpenStack-API-Version': 'compute ' + version, 'X-OpenStack-Nova-API-Version': version}
    return answer


def respond(request):
    service = request.path.lstrip('/').partition('/')[0]
    with lock:
        if service in ('fake', 'metadata'):
            return (control if service == 'fake' else metadata).respond(request)
        calls.append(f'{request.verb} {request.path}')
        try:
            answer = serve(request, service)
        except Refusal as refusal:
            if isinstance(refusal, Malformed):
                complaints.append(f'{request.verb} {request.target}: {refusal.message}')
            answer = render(service, refusal)
        except Exception:  # noqa: BLE001
            complaints.append(f'{request.verb} {request.target}: {traceback.format_exc()}')
            answer = render(service, Refusal(500, 'Unexpected API Error.'))
    answer.headers['X-OpenStack-Request-ID'] = 'req-' + new_id()
    return answer
