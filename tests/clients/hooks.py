"""Schemathesis hooks: sign every request with the key in FUZZ_KEY, and keep the service from calling other hosts."""

import os

import schemathesis
from tokens import signer

authorization = signer(os.environ["FUZZ_KEY"], os.environ["FUZZ_ORIGIN"])


def sign(request):
    request.headers["Authorization"] = authorization(request.method, request.url, request.body)
    return request


@schemathesis.hook
def before_call(context, case, kwargs):
    kwargs["auth"] = sign
    if isinstance(case.body, dict) and isinstance(case.body.get("url"), str):
        case.body["url"] = "https://127.0.0.1:1/"
