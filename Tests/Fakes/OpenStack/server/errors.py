"""Refusals, and the shape in which each service reports them."""
from http import HTTPStatus

from .web import json_answer
from .world import new_id

FAULTS = {400: 'badRequest', 403: 'forbidden', 404: 'itemNotFound', 405: 'badMethod', 409: 'conflictingRequest', 413: 'overLimit',
          415: 'badMediaType', 429: 'overLimit'}


class Refusal(Exception):
    def __init__(self, status, message, kind=None):
        super().__init__(message)
        self.status, self.message, self.kind = status, message, kind


class Malformed(Refusal):
    """A request that no state of the cloud would make right. It is also recorded as a complaint."""

    def __init__(self, message, status=400, kind=None):
        super().__init__(status, message, kind)


def render(service, refusal):
    status, message, phrase = refusal.status, refusal.message, HTTPStatus(refusal.status).phrase
    if service == 'identity' or status == 401:
        body = {'error': {'code': status, 'title': phrase, 'message': message}}
    elif service == 'network':
        body = {'NeutronError': {'type': refusal.kind or 'HTTP' + phrase.replace(' ', ''), 'message': message, 'detail': ''}}
    elif service == 'load-balancer':
        body = {'faultcode': 'Client' if status < 500 else 'Server', 'faultstring': message, 'debuginfo': None}
    elif service == 'dns':
        body = {'code': status, 'type': refusal.kind or 'invalid_object', 'message': message, 'request_id': 'req-' + new_id()}
    elif service == 'image':
        body = {'message': message + '<br /><br />\n\n\n', 'code': f'{status} {phrase}', 'title': phrase}
    else:
        body = {FAULTS.get(status, 'computeFault'): {'code': status, 'message': message}}
    return json_answer(body, status, {'Retry-After': '1'} if status == 429 else None)
