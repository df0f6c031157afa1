"""The three ways to an operator's token. Parameters are checked, signatures are not."""
import base64
import json
import re
from datetime import UTC, datetime, timedelta
from urllib.parse import parse_qsl

from .access import OPERATOR
from .calls import handles
from .errors import bad
from .web import json_answer
from .world import complaints, new_id, world

OAUTH = 'urn:ietf:params:oauth:'
SUBJECT_TYPES = [OAUTH + 'token-type:' + name for name in ('jwt', 'id_token', 'saml2', 'access_token')] + ['urn:ietf:params:aws:token-type:aws4_request']


class Refusal(Exception):
    """An error code of OAuth and its description."""


def issue():
    token = 'ya29.' + new_id()
    world.tokens[token] = OPERATOR
    return token


def need(form, names):
    for name in names.split():
        if not form.get(name):
            raise Refusal('invalid_request', f'Missing required parameter: {name}')


def check_assertion(assertion):
    try:
        header, claims, signature = (base64.urlsafe_b64decode(part + '==') for part in assertion.split('.'))
        header, claims = json.loads(header), json.loads(claims)
    except ValueError:
        raise Refusal('invalid_request', 'The assertion is not a JWT.') from None
    need(claims, 'iss scope aud iat exp')
    if header.get('alg') != 'RS256' or not signature or not claims['aud'].endswith('/token') or not 0 < claims['exp'] - claims['iat'] <= 3600:
        raise Refusal('invalid_grant', 'Invalid JWT: it must be signed with RS256, be meant for the token endpoint, and last at most an hour.')


def grant(form):
    if form.get('grant_type') == 'refresh_token':
        need(form, 'client_id client_secret refresh_token')
    elif form.get('grant_type') == OAUTH + 'grant-type:jwt-bearer':
        need(form, 'assertion')
        check_assertion(form['assertion'])
    else:
        raise Refusal('unsupported_grant_type', f"Invalid grant_type: {form.get('grant_type', '')}")
    return {}


def exchange(form):
    if form.get('grant_type') != OAUTH + 'grant-type:token-exchange':
        raise Refusal('unsupported_grant_type', 'Invalid value for "grant_type".')
    need(form, 'audience scope requested_token_type subject_token subject_token_type')
    if not re.fullmatch(r'//iam\.googleapis\.com/(projects/\d+/)?locations/[^/]+/work(loadIdentity|force)Pools/[^/]+/providers/[^/]+', form['audience']):
        raise Refusal('invalid_request', 'Invalid value for "audience". This value should be the full resource name of the Identity Provider.')
    if form['requested_token_type'] != OAUTH + 'token-type:access_token' or form['subject_token_type'] not in SUBJECT_TYPES:
        raise Refusal('invalid_request', 'Invalid value for "requested_token_type" or "subject_token_type".')
    return {'issued_token_type': form['requested_token_type']}


def respond(request):
    if request.headers.get_content_type() == 'application/json':
        form = {re.sub('([A-Z])', r'_\1', name).lower(): value for name, value in json.loads(request.data).items()}
    else:
        form = dict(parse_qsl(request.data.decode()))
    try:
        extra = grant(form) if request.path == '/token' else exchange(form)
    except Refusal as refusal:
        complaints.append(f'POST {request.path}: {refusal.args[1]}')
        return json_answer({'error': refusal.args[0], 'error_description': refusal.args[1]}, 400)
    return json_answer({'access_token': issue(), 'expires_in': 3599, 'token_type': 'Bearer'} | extra)


@handles('iamcredentials.projects.serviceAccounts', 'generateAccessToken')
def impersonate(call):
    seconds = float(call.body.get('lifetime', '3600s')[:-1])
    if call.project != '-' or not call.body.get('scope') or not 0 < seconds <= 43200:
        raise bad('The project must be "-", a scope is required, and the lifetime is at most 12 hours.')
    if call.caller.get('scopes') is not None:
        raise bad('The fake lets only operators impersonate.')
    return {'accessToken': issue(), 'expireTime': (datetime.now(UTC) + timedelta(seconds=seconds)).strftime('%Y-%m-%dT%H:%M:%SZ')}
