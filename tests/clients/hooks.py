"""Schemathesis hooks: authenticate with FUZZ_KEY or FUZZ_TOKEN, and keep the service from calling other hosts."""

import os

import schemathesis
from tokens import signer

authorization = signer(os.environ["FUZZ_KEY"], os.environ["FUZZ_ORIGIN"])


def sign(request):
    token = os.environ.get("FUZZ_TOKEN")
    request.headers["Authorization"] = token or authorization(request.method, request.url, request.body)
    return request


@schemathesis.serializer("application/cose", "application/cose-seq")
def as_bytes(context, value):
    return getattr(value, "data", value if isinstance(value, bytes) else str(value).encode(errors="replace"))


@schemathesis.hook
def before_call(context, case, kwargs):
    kwargs["auth"] = sign
    if isinstance(case.body, dict) and isinstance(case.body.get("url"), str):
        case.body["url"] = "https://127.0.0.1:1/"
