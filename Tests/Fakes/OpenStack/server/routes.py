"""The table of routes. A handler gets the request and the path's variables, and returns a body or an Answer."""
import re
from urllib.parse import unquote

from .errors import Malformed
from .web import Answer, json_answer

table = []


def route(verb, path, status=200, public=False):
    """In the path, `*` is a variable and the rest a regular expression."""
    def register(handler):
        table.append((verb, re.compile(path.replace('*', '([^/]+)') + '/?'), status, public, handler))
        return handler
    return register


def is_public(request):
    return any(public and pattern.fullmatch(request.path) for _, pattern, _, public, _ in table)


def call(request):
    for verb, pattern, status, _, handler in table:
        if verb == request.verb and (found := pattern.fullmatch(request.path)):
            result = handler(request, *map(unquote, found.groups()))
            return result if isinstance(result, Answer) else Answer(status) if result is None else json_answer(result, status)
    raise Malformed('The resource could not be found.', 404)
