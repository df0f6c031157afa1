"""The table of routes, what a handler is given, and pages."""
import re
from dataclasses import dataclass
from urllib.parse import unquote, urlencode

from .errors import Failure
from .world import every, find, view, world

ROUTES = []


@dataclass
class Call:
    origin: str
    path: str
    query: dict
    body: dict


def route(verb, path, status=200):
    """The path is the description's, below /v2/. The handler gets the call and the path's variables, and returns the body."""
    def register(handler):
        template = '/v2/' + path
        ROUTES.append((verb, re.compile(re.sub(r'{(\w+)}', r'(?P<\1>[^/]+)', template)), template, status, handler))
        return handler
    return register


def match(verb, path):
    for candidate, pattern, template, status, handler in ROUTES:
        if candidate == verb and (found := pattern.fullmatch(path)):
            return template, status, handler, {name: unquote(text) for name, text in found.groupdict().items()}
    raise Failure(404, 'Your request could not be routed.', complaint=True)


def page(call, key, items):
    size = min(int(call.query.get('per_page', 20)), world.settings['pageSize'] or 200)
    number, last = int(call.query.get('page', 1)), -(-len(items) // size)
    numbers = ({'first': 1, 'prev': number - 1} if number > 1 else {}) | ({'next': number + 1, 'last': last} if number < last else {})
    pages = {name: f"{call.origin}{call.path}?{urlencode(call.query | {'page': to, 'per_page': size})}" for name, to in numbers.items()}
    return {key: items[(number - 1) * size:number * size], 'links': {'pages': pages} if pages else {}, 'meta': {'total': len(items)}}


def readable(collection, variable):
    """Routes for reading one object, and all without a filter."""
    route('GET', collection)(lambda call: page(call, collection, [view(collection, item) for item in every(collection)]))
    route('GET', f'{collection}/{{{variable}}}')(lambda _, key: {collection[:-1]: view(collection, find(collection, key))})
