"""The API's refusals."""
IDS = {400: 'bad_request', 401: 'Unauthorized', 403: 'forbidden', 404: 'not_found', 409: 'conflict', 422: 'unprocessable_entity',
       429: 'too_many_requests', 500: 'server_error'}


class Failure(Exception):
    """With `complaint`, no correct client provokes it."""

    def __init__(self, status, message, complaint=False):
        super().__init__(message)
        self.status, self.message, self.complaint = status, message, complaint

    @property
    def body(self):
        return {'id': IDS[self.status], 'message': self.message}


def not_found():
    return Failure(404, 'The resource you were accessing could not be found.')


def require(condition, message, status=422):
    if not condition:
        raise Failure(status, message)
