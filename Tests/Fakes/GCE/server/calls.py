"""A request with its method, and the handlers of the methods."""
from dataclasses import dataclass

from .web import Request

HANDLERS = {}


@dataclass
class Call:
    request: Request
    api: str
    method: dict
    parameters: dict
    body: dict
    path: str  # of the resource or collection, with the project's ID
    project: str
    caller: dict | None = None

    def __post_init__(self):
        self.kind, self.action = self.method['id'].split('.')[-2:]


def handles(prefix, actions):
    def register(handler):
        HANDLERS.update({f'{prefix}.{action}': handler for action in actions.split()})
        return handler
    return register
