"""Signs a run's `use` statements, and checks results against them offline.

The service accepts one statement per name and release, so a run's further statements are NAME/2, NAME/3 and so on.
"""

import hashlib
import json
from dataclasses import dataclass
from itertools import count
from pathlib import Path
from typing import Literal

from .. import Client, Finding, NotVerified, ReleaseStatement, UnusableInput, _native, verify_receipt
from .dataset import Unavailable, unavailable
from .folder import RunFolder
from .records import Manifest, Settings, write_atomically
from .results import Results, read_results

MAX_TASKS_PER_STATEMENT = 1000
RELEASE = "release.cose"


def is_recorded(client: Client, run: str) -> bool:
    return bool(client.uses(run) or client.uses(f"{run}/started"))


def record_start(client: Client, settings: Settings, task_ids: set[str]) -> None:
    """Precedes any use of the tasks, so that their lineage includes a run that is killed."""
    _record(client, settings, f"{settings.run}/started", task_ids, None)


def record_recipient(
    client: Client, settings: Settings, role: Literal["judge", "expert"], name: str, task_ids: set[str]
) -> None:
    """Precedes the sending of tasks, with the human's work, to someone who grades them."""
    _record(client, settings.model_copy(update={"model": f"{role}: {name}"}), f"{settings.run}/{role}", task_ids, None)


def record_results(client: Client, run: RunFolder, results: Results) -> Path:
    """Returns the folder to publish. After a crash, repeating this signs nothing twice."""
    content = results.canonical()
    proof = run.proofs / hashlib.sha256(content).hexdigest()[:12]
    write_atomically(proof / "results.json", content)
    if manifest := Manifest.find(run.manifest):
        for statement in manifest.release_path.glob("statements/[!.]*-release.cose"):
            write_atomically(proof / RELEASE, statement.read_bytes())
    _record(client, results.settings, results.settings.run, results.task_ids, proof / "results.json")
    write_atomically(run.results, content)
    return proof


def _record(client: Client, settings: Settings, name: str, task_ids: set[str], results: Path | None) -> None:
    digest = hashlib.sha256(results.read_bytes()).hexdigest() if results else None
    names = (name if number == 1 else f"{name}/{number}" for number in count(1))
    ordered = sorted(task_ids)
    # The run stopped using a task once it was recalled, so its results are dated from its start.
    started = client.uses(f"{settings.run}/started") if results else []
    for part, start in enumerate(range(0, len(ordered), MAX_TASKS_PER_STATEMENT), 1):
        batch = ordered[start : start + MAX_TASKS_PER_STATEMENT]
        same = (digest, batch, settings.model)
        free = next(it for it in names if all((u["results"], u["only"], u["model"]) == same for u in client.uses(it)))
        client.record_use(
            settings.program,
            settings.version,
            run=free,
            model=settings.model,
            kind="evaluation",
            at=min((use["used_at"] for use in started), default=None),
            submissions=batch,
            results=results,
            out=results.parent / f"use-{part}" if results else None,
        )


@dataclass(frozen=True)
class SignedUse:
    run: str
    index: int
    issuer: str
    release_leaf: str = ""


def check(folder: Path, trust: Path) -> tuple[Results, list[SignedUse]]:
    """Verifies that logged statements commit to `results.json` in a proof or run folder, and name exactly its tasks."""
    path = folder / "results.json"
    results, digest = Results.read(path), hashlib.sha256(path.read_bytes()).hexdigest()
    settings, named, uses = results.settings, set(), []
    for file in sorted(proof_in(folder).glob("use-*/statements/*-use.cose")):
        saved = file.parents[1]
        evidence = [it for pattern in ("statements/*.cose", "payloads/*.json", "*.cbor") for it in saved.glob(pattern)]
        statement = verify_receipt(file, trust, [it for it in evidence if it != file])
        # The name of a payload's file proves nothing.
        payloads = {hashlib.sha256(it).hexdigest(): it for it in map(Path.read_bytes, saved.glob("payloads/*.json"))}
        payload = payloads.get(statement["facts"]["payload_sha256"])
        if payload is None or statement["kind"] != "use":
            raise _failure("use-missing", f"{file} is not a use statement with its payload")
        body = json.loads(payload)["body"]
        if body["results"] != digest:
            raise _failure("results-changed", f"{path} is not the file that was signed")
        stated = (body["run"].partition("/")[0], body["release"], body["model"], body["kind"])
        if stated != (settings.run, settings.release, settings.model, "evaluation") or body["members"] == "all":
            raise _failure("use-differs", f"{file} is about another run, release or model, or names no tasks")
        named.update(body["members"]["only"])
        uses.append(SignedUse(body["run"], statement["index"], statement["issuer"], body["stated"]))
    if not uses:
        raise _failure("use-missing", f"no use statement in {folder} commits to its results.json")
    if named != results.task_ids:
        raise _failure("tasks-differ", "the statements and the results name different tasks")
    return results, uses


def proof_in(folder: Path) -> Path:
    """The proof of a run folder's present results, or the folder itself if it is a proof."""
    digest = hashlib.sha256((folder / "results.json").read_bytes()).hexdigest()
    return folder / "proofs" / digest[:12] if (folder / "proofs").is_dir() else folder


def _release_of(folder: Path, results: Results, uses: list[SignedUse]) -> ReleaseStatement | None:
    """The service's statement of the release that checked uses name by its hash. Proofs of format 1 may lack it."""
    path = proof_in(folder) / RELEASE
    if not path.exists() and results.conditions is None:
        return None
    found = _native.release_statement(path.read_bytes(), uses[0].release_leaf) if path.exists() else None
    if found is None:
        raise _failure("release-differs", f"{path} is missing, or is not the statement of the release that was used")
    statement: ReleaseStatement = json.loads(found)
    return statement


@dataclass(frozen=True)
class Proof:
    """Verified results, with what is known of their release."""

    results: Results
    uses: list[SignedUse]
    release_size: int | None
    status: Unavailable | None
    cleared_again: list[str]


def open_proof(folder: Path, trust: Path, state: Path | None) -> Proof:
    if not (folder / "results.json").exists():
        # This names the cause.
        read_results(RunFolder(folder))
    results, uses = check(folder, trust)
    release, status, again = _release_of(folder, results, uses), None, []
    if release and (release["program"], release["version"]) != (results.settings.program, results.settings.version):
        raise _failure("release-differs", "the results give another name for the release than its statement")
    if state:
        # Without the release's statement, assume that every recall reaches it.
        asked = (state, trust, release["judged_at"] if release else 0, results.task_ids)
        status = unavailable(*asked)
        again = sorted(unavailable(*asked, since=uses[0].index).tasks.keys() - status.tasks.keys())
        if status.size <= min(use.index for use in uses):
            raise UnusableInput(f"{state} is older than these results. Update it with: attestry sync --state {state}")
    return Proof(results, uses, release["count"] if release else None, status, again)


def _failure(code: str, reason: str) -> NotVerified:
    return NotVerified([Finding(code, reason)], {"verdict": "failed"})
