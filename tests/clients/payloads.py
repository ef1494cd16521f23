"""Reads a JSON Schema and cases from standard input, and fails if the validator disagrees with a case."""

import json
import sys

from jsonschema import Draft202012Validator

given = json.load(sys.stdin)
schema = given["schema"]
Draft202012Validator.check_schema(schema)
wrong = 0
for kind, payload, is_valid in given["cases"]:
    validator = Draft202012Validator({"$ref": f"#/$defs/{kind}", "$defs": schema["$defs"]})
    errors = [f"{error.json_path}: {error.message}" for error in validator.iter_errors(payload)]
    if is_valid == bool(errors):
        wrong += 1
        print(kind, errors or f"accepted: {json.dumps(payload)}", file=sys.stderr)
sys.exit(wrong > 0)
