"""Parses the arguments of `attestry-eval`, and prints its results."""

import json
import sys
import tempfile
from argparse import ArgumentParser, Namespace
from collections.abc import Callable
from contextlib import redirect_stdout
from dataclasses import asdict
from pathlib import Path
from textwrap import indent
from typing import TYPE_CHECKING, Any

from .. import AttestryError, Client, ServiceError, UnusableInput
from . import comparison, experts, statements
from .dataset import REFRESH, Cleared, default_trust, still_cleared
from .folder import RunFolder, find_runs
from .records import Budget
from .report import write_report
from .results import Results, read_results
from .summary import describe, judges_agreement, printable, summarize

if TYPE_CHECKING:
    from inspect_ai.model import Model

# The text, and the object for --json.
Reply = tuple[str, dict[str, Any]]


def run(arguments: list[str]) -> int:
    given = _parser().parse_args(arguments)
    try:
        with redirect_stdout(sys.stderr if given.json else sys.stdout):
            text, value = given.command(given)
    except (AttestryError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 2 if isinstance(error, UnusableInput | OSError) else 3 if isinstance(error, ServiceError) else 1
    print(json.dumps(value, default=asdict, indent=2) if given.json else text)
    return 1 if value.get("failed") else 0


def _parser() -> ArgumentParser:
    parser = ArgumentParser("attestry-eval", description="Score agents against the human deliverables of a release.")
    commands = parser.add_subparsers(required=True, metavar="COMMAND")

    def add(name: str, command: Callable[[Namespace], Reply], folder: str = "a run folder") -> ArgumentParser:
        sub = commands.add_parser(name, help=command.__doc__, description=command.__doc__)
        sub.set_defaults(command=command, offline=False)
        sub.add_argument("folder", type=Path, help=folder, nargs="+" if command is _compare else None)
        sub.add_argument("--json", action="store_true", help="print one JSON object instead of text")
        sub.add_argument("--trust", type=Path, metavar="FILE", required=command is _check, help="the trust policy")
        if command not in (_check, _compare, _run):
            sub.add_argument("--release", type=Path, metavar="DIR", help="the release, if it has moved")
        if command not in (_check, _regrade, _run):
            sub.add_argument("--offline", action="store_true", help="do not read the log for new recalls")
        if command is not _check:
            sub.add_argument("--passphrase-file", metavar="FILE", help="a file with your key's passphrase")
        if command in (_check, _compare):
            sub.add_argument("--status", type=Path, metavar="FILE", help="a state file or export of `attestry sync`")
        if command in (_regrade, _run):
            sub.add_argument("--judge", required=True, metavar="MODEL", help="the Inspect model that grades")
            sub.add_argument("--judge-characters", type=int, metavar="N", help="its limit for each deliverable")
            sub.add_argument("--judge-images", type=int, metavar="N", help="its limit for each deliverable")
            sub.add_argument("--run", required=command is _run, metavar="NAME", help="a new name, or one to resume")
        return sub

    start = add("run", _run, "the release's directory")
    start.add_argument("--model", required=True, action="append", help="an Inspect model; may be repeated")
    start.add_argument("--out", type=Path, default=Path("logs"), metavar="DIR", help="for run folders (default: logs)")
    start.add_argument("--sandbox", help="an Inspect sandbox, as TYPE or TYPE:FILE; `local` does not isolate the agent")
    start.add_argument("--epochs", type=int, metavar="N", help="attempts for each task")
    start.add_argument("--limit", type=int, metavar="N", help="run only the first N tasks")
    add("regrade", _regrade)
    compare = add("compare", _compare, "run folders, folders of them, or published proofs")
    compare.add_argument("--out", type=Path, default=Path("comparison.html"), metavar="FILE", help="the report")
    add("report", _report)
    add("score", _score, "a run folder, or a folder of them")
    check = add("check", _check, "a published proof, or a run folder")
    check.add_argument("--without", nargs="+", action="extend", default=[], metavar="ID", help="tasks to leave out")
    export = add("export", _export)
    export.add_argument("--to", action="append", default=[], metavar="NAME", help="an expert or firm; may be repeated")
    sheet = add("import", _import)
    sheet.add_argument("sheet", type=Path, help="the completed sheet, as .xlsx or CSV")
    sheet.add_argument("--grader", required=True, metavar="ID", help="identifies the expert")
    return parser


def _client(folder: RunFolder, given: Namespace) -> Client | None:
    trust = given.trust or folder.read_manifest().trust
    return None if given.offline else Client(trust=trust, passphrase_file=given.passphrase_file)


def _open(folder: RunFolder, given: Namespace) -> tuple[Results, Cleared]:
    results, trust = read_results(folder), given.trust or folder.read_manifest().trust
    statements.check(folder.path, trust)
    client = _client(folder, given)
    experts.note_recipients(folder, [], set(), client)
    return results, still_cleared(folder, client, trust, given.release)


def _model(name: str) -> "Model":
    # Inspect takes seconds to import, and most commands do not need it.
    from dotenv import find_dotenv, load_dotenv
    from inspect_ai.model import get_model

    load_dotenv(find_dotenv(usecwd=True))
    try:
        return get_model(name, memoize=False)
    except Exception as error:
        raise UnusableInput(f"the model {name} cannot be used: {getattr(error, 'message', error)}") from None


def _run(given: Namespace) -> Reply:
    """Run and grade one or more models, and compare them. Fails unless every attempt completes"""
    from . import runner
    from .session import slug

    names = dict.fromkeys(name.strip() for listed in given.model for name in listed.split(","))
    models, judge = list(map(_model, names)), _model(given.judge)
    options = {name: getattr(given, name) for name in ("out", "trust", "epochs", "limit")}
    options["sandbox"] = tuple(given.sandbox.split(":", 1)) if ":" in (given.sandbox or "") else given.sandbox
    options["task_args"] = {it: getattr(given, it) for it in ("passphrase_file", "judge_characters", "judge_images")}
    folders, failed, finished = [], {}, 0
    for model in models:
        name = given.run if len(models) == 1 else f"{given.run}-{slug(str(model))}"
        folders.append(given.out / name)
        try:
            runner.evaluate(given.folder, model, name, judge=judge, require_graded=True, **options)
        except runner.AlreadyFinished as error:
            # Repeating the command resumes the other models.
            if (finished := finished + 1) == len(models):
                failed[name] = str(error)
        except AttestryError as error:
            if len(models) == 1:
                raise
            failed[name] = str(error)
    lines = [f"error: {reason}" for reason in failed.values()] or [f"Finished: {', '.join(map(str, folders))}"]
    value: dict[str, Any] = {"runs": list(map(str, folders)), "failed": failed}
    if len(folders) > 1 and not failed:
        changed = {"folder": folders, "out": given.out / f"{given.run}.html", "status": None}
        text, value["comparison"] = _compare(Namespace(**{**vars(given), **changed}))
        lines.append(text)
    return "\n".join(lines), value


def _regrade(given: Namespace) -> Reply:
    """Grade a run's output with another judge, without running the agent again"""
    import anyio

    from .regrade import Regrading

    source, limits = RunFolder(given.folder), (given.judge_characters, given.judge_images)
    client = Client(trust=given.trust or source.read_manifest().trust, passphrase_file=given.passphrase_file)
    budget = None if limits == (None, None) else Budget.of(*limits)
    regrading = Regrading(
        source, _model(given.judge), client, name=given.run, release=given.release, trust=given.trust, budget=budget
    )
    anyio.run(regrading.grade_all)
    proof = anyio.run(regrading.finish)
    results = read_results(regrading.run)
    return regrading.session.outcome(proof), {
        "run": str(regrading.run.path),
        "proof": str(proof),
        "score": summarize(results.rows),
        "agreement": judges_agreement(results, results.rows),
        "failed": sorted({row.task_id for row in results.rows if row.needs_retry}),
    }


def _compare(given: Namespace) -> Reply:
    """Rank runs on the tasks that they share, with paired differences"""
    folders = [run.path for path in given.folder for run in find_runs(path) or [RunFolder(path)]]
    trust = given.trust or default_trust()
    with tempfile.TemporaryDirectory() as scratch:
        state = given.status
        if state is None and not given.offline:
            state = Path(scratch, "log.state")
            Client(trust=trust, passphrase_file=given.passphrase_file).sync(state)
        found = comparison.compare([statements.open_proof(folder, trust, state) for folder in folders])
    found.write(given.out)
    return f"{found}\nReport: {given.out}", {**asdict(found), "report": str(given.out)}


def _report(given: Namespace) -> Reply:
    """Write a run's report again, without recalled and suspended tasks"""
    folder = RunFolder(given.folder)
    write_report(folder, _open(folder, given)[1])
    return f"Report: {folder.report}", {"report": str(folder.report)}


def _score(given: Namespace) -> Reply:
    """Score runs without recalled and suspended tasks, and name those that changed"""
    folders = find_runs(given.folder)
    if not folders:
        raise UnusableInput(f"{given.folder} contains no run folder")
    lines, runs, failed = [], [], {}
    for folder in folders:
        try:
            text, value = _score_run(folder, given)
            runs.append(value)
        except ServiceError:
            raise
        except (AttestryError, OSError) as error:
            text = f"{folder.path.name}: not scored: {error}"
            failed[str(folder.path)] = str(error)
        lines.append(text)
    changed = [it["run"] for it in runs if it["recalled"] or it["suspended"]]
    lines.append(f"Scored {len(runs)} of {len(folders)} runs. Changed: {', '.join(changed) or 'none'}")
    return "\n".join(lines), {"runs": runs, "changed": changed, "failed": failed}


def _score_run(folder: RunFolder, given: Namespace) -> Reply:
    results, cleared = _open(folder, given)
    signed, current = summarize(results.rows), summarize(cleared.rows)
    by_experts = experts.summarize_experts(folder, cleared.rows)
    excluded = {"recalled": cleared.recalled, "suspended": cleared.suspended}
    lines = [str(summary) for summary in (current, by_experts) if summary]
    lines += [f"Left out, {reason}: {task}" for reason, tasks in excluded.items() for task in tasks]
    lines += [f"{REFRESH}."] if cleared.suspended else []
    if any(excluded.values()) and signed.win_rate:
        lines.append(f"Signed win rate, with those tasks: {signed.win_rate}")
    name = results.settings.run
    value = {"run": name, "signed": signed, "current": current, "experts": by_experts, **excluded}
    return f"{name}\n" + indent("\n".join(lines), "  "), value


def _check(given: Namespace) -> Reply:
    """Verify published results against their use statement, offline, and recompute the score"""
    proof = statements.open_proof(given.folder, given.trust, given.status)
    results, uses = proof.results, proof.uses
    without, settings = set(given.without), results.settings
    if unknown := without - results.task_ids:
        raise UnusableInput(f"--without: the results have no task {min(unknown)}")
    rows = [row for row in results.rows if row.task_id not in without]
    lines = [f"Verified: the results of {settings.model} on {len(results.task_ids)} tasks of {settings.release}"]
    lines.append(f"Release: {settings.program} {settings.version}")
    lines += [f"Entry {use.index}: run {use.run}, signed by {use.issuer}" for use in uses]
    lines += [f"Left out: {task}" for task in sorted(without)]
    lines = [*map(printable, lines), describe(results, proof.release_size, rows)]
    value = {
        "settings": settings.model_dump(),
        "conditions": results.conditions and results.conditions.model_dump(),
        "release_tasks": proof.release_size,
        "statements": uses,
        "without": sorted(without),
        "score": summarize(rows),
        "status": proof.status,
    }
    if proof.status is None:
        lines.append("Later recalls were not checked. For that, pass a log export of `attestry sync` with --status.")
        return "\n".join(lines), value
    value["current"] = current = summarize([row for row in rows if row.task_id not in proof.status.tasks])
    lines.append(f"Recalled or suspended, in the log's first {proof.status.size} entries: {len(proof.status.tasks)}")
    value["cleared_again"] = proof.cleared_again
    lines += [
        f"Suspended and cleared again since the run, possibly with other files: {it}" for it in proof.cleared_again
    ]
    if not proof.status.is_proven:
        lines.append("That is believed from the state file, which is not signed. For proof, pass a log export.")
    for key in sorted({use.issuer.rpartition(":")[2] for use in uses} & proof.status.ended_keys.keys()):
        lines.append(f"The signing key {key} was revoked or replaced by entry {proof.status.ended_keys[key]}.")
    lines += [f"Now {disposition}: {task}" for task, disposition in proof.status.tasks.items()]
    lines += [f"Win rate without them: {current.win_rate or 'none'}"] if proof.status.tasks else []
    return "\n".join(lines), value


def _export(given: Namespace) -> Reply:
    """Export blinded pairs and a sheet for experts"""
    folder = RunFolder(given.folder)
    out = experts.export_pairs(folder, _open(folder, given)[1], given.to, _client(folder, given))
    lines = [f"Give the experts this folder, and nothing else of the run: {out}"]
    if given.offline:
        lines.append(
            f"The recipients are not in the log yet. Before you send it, run: attestry-eval score {folder.path}"
        )
    elif given.to:
        lines.append(f"Logged as recipients: {', '.join(map(experts.expert_name, given.to))}")
    else:
        lines.append("The log says only that an unnamed expert receives these tasks. Name each one with --to NAME.")
    return "\n".join(lines), {"pairs": str(out), "logged": not given.offline}


def _import(given: Namespace) -> Reply:
    """Import an expert's verdicts, and report agreement with the judge"""
    folder = RunFolder(given.folder)
    _, cleared = _open(folder, given)
    imported = experts.import_verdicts(folder, given.sheet, given.grader)
    experts.note_recipients(folder, [given.grader], experts.graded_by(folder, given.grader), _client(folder, given))
    write_report(folder, cleared)
    summary = experts.summarize_experts(folder, cleared.rows)
    text = f"Verdicts imported: {imported}\n{summary or 'None is about a cleared task.'}\nReport: {folder.report}"
    return text, {"imported": imported, "experts": summary}
