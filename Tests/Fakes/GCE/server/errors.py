"""Refusals, and how each API words them."""

STATUSES = {400: 'INVALID_ARGUMENT', 401: 'UNAUTHENTICATED', 403: 'PERMISSION_DENIED', 404: 'NOT_FOUND', 409: 'ALREADY_EXISTS',
            429: 'RESOURCE_EXHAUSTED', 500: 'INTERNAL', 501: 'UNIMPLEMENTED', 503: 'UNAVAILABLE'}
TITLES = {'compute': 'Compute Engine API', 'iam': 'Identity and Access Management (IAM) API',
          'cloudresourcemanager': 'Cloud Resource Manager API', 'secretmanager': 'Secret Manager API', 'dns': 'Cloud DNS API'}


class Failure(Exception):
    """`complaint` marks a request that no correct client sends; `late` a failure that only the operation reports."""

    def __init__(self, code, reason, message, *, status=None, domain='global', details=(), complaint=False, late=False):
        super().__init__(message)
        self.code, self.reason, self.message, self.status = code, reason, message, status
        self.domain, self.details, self.complaint, self.late = domain, list(details), complaint, late

    def body(self, api):
        error = {'code': self.code, 'message': self.message}
        older = api in ('compute', 'storage', 'dns')
        if older:
            error['errors'] = [{'message': self.message, 'domain': self.domain, 'reason': self.reason}]
        if self.status or not older:
            error['status'] = self.status or STATUSES[self.code]
        if self.details:
            error['details'] = self.details
        return {'error': error}

    def operation_error(self):
        code = ''.join('_' + letter if letter.isupper() else letter for letter in self.reason).upper()
        error = {'code': 'RESOURCE_' + code if self.code in (404, 409) else code, 'message': self.message}
        return error | ({'errorDetails': self.details} if self.details else {})


def bad(message):
    return Failure(400, 'invalid', message, complaint=True)


def invalid(field, value, why):
    return bad(f"Invalid value for field '{field}': '{value}'. {why}")


def check(condition, field, value, why):
    if not condition:
        raise invalid('resource.' + field, value, why)


def required(body, field):
    if not body.get(field):
        raise Failure(400, 'required', f"Required field 'resource.{field}' not specified", complaint=True)
    return body[field]


def not_found(path):
    return Failure(404, 'notFound', f"The resource '{path}' was not found")


def already_exists(path):
    return Failure(409, 'alreadyExists', f"The resource '{path}' already exists")


def info(reason, domain='googleapis.com', **metadata):
    return {'@type': 'type.googleapis.com/google.rpc.ErrorInfo', 'reason': reason, 'domain': domain, 'metadata': metadata}


def disabled(api, project):
    service = api + '.googleapis.com'
    url = f'https://console.developers.google.com/apis/api/{service}/overview?project={project}'
    message = (f'{TITLES[api]} has not been used in project {project} before or it is disabled. Enable it by visiting {url} then retry. '
               'If you enabled this API recently, wait a few minutes for the action to propagate to our systems and retry.')
    details = [
        info('SERVICE_DISABLED', service=service, serviceTitle=TITLES[api], consumer='projects/' + project, activationUrl=url),
        {'@type': 'type.googleapis.com/google.rpc.LocalizedMessage', 'locale': 'en-US', 'message': message},
        {'@type': 'type.googleapis.com/google.rpc.Help', 'links': [{'description': 'Google developers console API activation', 'url': url}]}]
    return Failure(403, 'accessNotConfigured', message, status='PERMISSION_DENIED', domain='usageLimits', details=details)


def unknown_project(api, project):
    if api == 'compute':
        return not_found('projects/' + project)
    if api == 'secretmanager':
        details = [info('CONSUMER_INVALID', service='secretmanager.googleapis.com', consumer='projects/' + project)]
        return Failure(403, 'forbidden', f'Permission denied on resource project {project}.', details=details)
    return Failure(403, 'forbidden', 'The caller does not have permission')


def rate_limited(api):
    message = f"Quota exceeded for quota metric 'Queries' and limit 'Queries per minute' of service '{api}.googleapis.com'."
    details = [info('RATE_LIMIT_EXCEEDED', service=api + '.googleapis.com')]
    code, status = (403, 'PERMISSION_DENIED') if api == 'compute' else (429, None)
    return Failure(code, 'rateLimitExceeded', message, status=status, domain='usageLimits', details=details)


def denied(api, who, permission, resource):
    if permission == 'iam.serviceAccounts.actAs':
        message = (f"The user does not have access to service account '{resource.split('/')[-1]}'.  User: '{who}'.  "
                   'Ask a project owner to grant you the iam.serviceAccountUser role on the service account')
        return Failure(400, 'serviceAccountAccessDenied', message, late=True)
    if api == 'compute':
        return Failure(403, 'forbidden', f"Required '{permission}' permission for '{resource}'")
    if api == 'dns':
        return Failure(403, 'forbidden', 'Forbidden')
    if api == 'cloudresourcemanager':
        return Failure(403, 'forbidden', 'The caller does not have permission')
    message = f"Permission '{permission}' denied on resource (or it may not exist)."
    if api == 'storage':
        kind = 'object' if '/objects/' in resource else 'bucket'
        return Failure(403, 'forbidden', f'{who} does not have {permission} access to the Google Cloud Storage {kind}. {message}')
    return Failure(403, 'forbidden', message, details=[info('IAM_PERMISSION_DENIED', api + '.googleapis.com', permission=permission)])
