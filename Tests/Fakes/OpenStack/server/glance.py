"""Images, which can only be read."""
from .errors import Refusal
from .listing import filtered, page
from .routes import route
from .world import every, find


@route('GET', '/image/v2/images')
def images(request):
    items, following = page(request, filtered(request, every('images')))
    body = {'images': items, 'first': '/v2/images', 'schema': '/v2/schemas/images'}
    return body | ({'next': following.removeprefix(request.base + '/image')} if following else {})


@route('GET', '/image/v2/images/*')
def image(_, key):
    if not (found := find('images', key)):
        raise Refusal(404, f'No image found with ID {key}')
    return found
