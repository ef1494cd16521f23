"""Calls a service through the client that openapi-python-client generated. Usage: URL KEY_FILE SUBMISSION STATEMENT"""

import importlib
import pkgutil
import sys
import uuid
from pathlib import Path

import attestry_client
import httpx
from attestry_client import Client
from attestry_client.api.log import about
from attestry_client.api.statements import register_statements
from attestry_client.api.submissions import custody, show_submission
from attestry_client.models import Problem
from attestry_client.types import File
from tokens import signer

url, key_file, submission, statement = sys.argv[1:]
for module in pkgutil.walk_packages(attestry_client.__path__, "attestry_client."):
    importlib.import_module(module.name)

authorization = signer(key_file, about.sync(client=Client(url)).origin)


def sign(request: httpx.Request) -> httpx.Request:
    request.headers["Authorization"] = authorization(request.method, str(request.url), request.read())
    return request


client = Client(url, httpx_args={"auth": sign}, raise_on_unexpected_status=True)
assert str(show_submission.sync(uuid.UUID(submission), client=client).id) == submission
events = custody.sync(uuid.UUID(submission), client=client)
assert len(events) >= 7 and all(len(pair) == 2 for event in events for pair in event.summary or [])
missing = show_submission.sync(uuid.uuid4(), client=client)
assert isinstance(missing, Problem) and missing.status == 404, missing
repeated = register_statements.sync(client=client, body=File(Path(statement).read_bytes()))
assert repeated.appended is False, repeated
