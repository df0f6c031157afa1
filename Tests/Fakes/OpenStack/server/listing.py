"""Filters and pages."""
from urllib.parse import urlencode

from .errors import Malformed, Refusal
from .schema import between
from .world import world

TAG_FILTERS = {'tags': lambda wanted, tags: wanted <= tags, 'tags-any': lambda wanted, tags: wanted & tags,
               'not-tags': lambda wanted, tags: not wanted <= tags, 'not-tags-any': lambda wanted, tags: not wanted & tags}
NOT_FIELDS = {'limit', 'marker', 'fields', 'sort', 'sort_key', 'sort_dir', 'page_reverse', *TAG_FILTERS}


def values_of(request, name):
    return [value for key, value in request.pairs if key == name]


def tagged(request, items):
    for name, accepts in TAG_FILTERS.items():
        if name in request.query:
            wanted = set(','.join(values_of(request, name)).split(','))
            items = [item for item in items if accepts(wanted, set(item.get('tags', ())))]
    return items


def equals(value, wanted):
    if isinstance(value, list):
        return any(equals(item, wanted) for item in value)
    if isinstance(value, dict):
        return wanted in [f'{name}={item}' for name, item in value.items()] or wanted == value.get('id')
    return str(value).lower() == wanted.lower() if isinstance(value, bool) else value is not None and str(value) == wanted


def filtered(request, items, aliases=None):
    """Different fields must all match; a repeated field offers choices."""
    for name in request.query.keys() - NOT_FIELDS:
        field = (aliases or {}).get(name, name)
        items = [item for item in items if any(equals(item.get(field), wanted) for wanted in values_of(request, name))]
    return tagged(request, items)


def page(request, items, lost_marker=400):
    """The items of this page, and the URL of the next. A full page has a next one, even if that is empty."""
    if not between(0, 2 ** 31)(request.query.get('limit', 0)):
        raise Malformed('Limit must be an integer 0 or greater.')
    limit = min(int(request.query.get('limit', 0)) or 2 ** 31, world.settings['pageSize'])
    if marker := request.query.get('marker'):
        ids = [item['id'] for item in items]
        if marker not in ids or world.settings['lostMarkers']:
            world.settings['lostMarkers'] = max(world.settings['lostMarkers'] - 1, 0)
            raise Refusal(lost_marker, f'marker [{marker}] not found')
        items = items[ids.index(marker) + 1:]
    if len(items) < limit:
        return items, None
    pairs = [pair for pair in request.pairs if pair[0] not in ('limit', 'marker')] + [('limit', limit), ('marker', items[limit - 1]['id'])]
    return items[:limit], f'{request.base}{request.path}?{urlencode(pairs)}'


def selected(request, item):
    fields = values_of(request, 'fields')
    return {name: value for name, value in item.items() if not fields or name in fields}


def linked_page(request, key, items, view=selected, lost_marker=400):
    items, following = page(request, items, lost_marker)
    return {key: [view(request, item) for item in items]} | ({key + '_links': [{'rel': 'next', 'href': following}]} if following else {})
