"""Request tokens as docs/reference/http-api.md describes them, written from that page alone."""

import base64
import hashlib
import secrets
import time
from pathlib import Path
from urllib.parse import urlsplit

import jwt
from cryptography.hazmat.primitives.serialization import load_pem_private_key


def signer(key_file, origin):
    """Returns a function from method, URL and body to the value of the Authorization header."""
    key = load_pem_private_key(Path(key_file).read_bytes(), None)
    cose_key = bytes.fromhex("a301012006215820") + key.public_key().public_bytes_raw()
    thumbprint = base64.urlsafe_b64encode(hashlib.sha256(cose_key).digest()).decode().rstrip("=")
    issuer = f"urn:ietf:params:oauth:ckt:sha-256:{thumbprint}"

    def authorization(method, url, body, **more):
        now = int(time.time())
        address = urlsplit(url)._replace(query="", fragment="").geturl()
        claims = {"iss": issuer, "sub": issuer, "aud": origin, "iat": now, "exp": now + 60}
        claims |= {"jti": secrets.token_hex(16), "htm": method, "htu": address, **more}
        if body:
            digest = hashlib.sha256(body.encode() if isinstance(body, str) else body).digest()
            claims["body"] = f"sha-256=:{base64.b64encode(digest).decode()}:"
        return "Bearer " + jwt.encode(claims, key, "EdDSA", {"typ": "attestry-auth+jwt", "kid": thumbprint})

    return authorization
