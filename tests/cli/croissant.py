"""Reads the metadata of a release with the library of the standard: prints errors and records as JSON."""

import hashlib
import json
import logging
import sys

import mlcroissant

logging.disable(logging.WARNING)
dataset = mlcroissant.Dataset(jsonld=sys.argv[1])
text = lambda value: value.decode() if isinstance(value, bytes) else value  # noqa: E731
records = [{name: text(value) for name, value in record.items()} for record in dataset.records("members")]
print(json.dumps({
    "errors": sorted(dataset.metadata.ctx.issues.errors),
    "conforms_to": str(dataset.metadata.ctx.conforms_to.value),
    "use_cases": dataset.metadata.data_use_cases,
    "records": records,
    "prompts": {text(it["tasks/task_id"]): text(it["tasks/prompt"]) for it in dataset.records("tasks")},
    "files": {text(it["files/path"]): hashlib.sha256(it["files/content"]).hexdigest() for it in dataset.records("files")},
}))
