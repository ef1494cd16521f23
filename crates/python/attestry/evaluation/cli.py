"""Parses the arguments of `attestry-eval`, and prints its results."""

import json
import sys
from argparse import ArgumentParser, Namespace
from collections.abc import Callable
from dataclasses import asdict
from pathlib import Path
from textwrap import indent
from typing import Any

from .. import AttestryError, Client, ServiceError, UnusableInput
from . import experts, statements
from .dataset import Cleared, still_cleared
from .folder import RunFolder, find_runs
from .report import write_report
from .results import Results, read_results
from .summary import summarize

# The text, and the object for --json.
Reply = tuple[str, dict[str, Any]]


def run(arguments: list[str]) -> int:
    given = _parser().parse_args(arguments)
    try:
        text, value = given.command(given)
    except (AttestryError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 2 if isinstance(error, UnusableInput | OSError) else 3 if isinstance(error, ServiceError) else 1
    print(json.dumps(value, default=asdict, indent=2) if given.json else text)
    return 1 if value.get("failed") else 0


def _parser() -> ArgumentParser:
    parser = ArgumentParser("attestry-eval", description="Work with the runs of `inspect eval attestry/release`.")
    commands = parser.add_subparsers(required=True, metavar="COMMAND")

    def add(name: str, command: Callable[[Namespace], Reply], folder: str = "a run folder") -> ArgumentParser:
        sub = commands.add_parser(name, help=command.__doc__, description=command.__doc__)
        sub.set_defaults(command=command)
        sub.add_argument("folder", type=Path, help=folder)
        sub.add_argument("--json", action="store_true", help="print one JSON object instead of text")
        sub.add_argument("--trust", type=Path, metavar="FILE", required=command is _check, help="the trust policy")
        if command is not _check:
            sub.add_argument("--release", type=Path, metavar="DIR", help="the release, if it has moved")
            sub.add_argument("--offline", action="store_true", help="do not read the log for new recalls")
            sub.add_argument("--passphrase-file", metavar="FILE", help="a file with your key's passphrase")
        return sub

    add("report", _report)
    add("score", _score, "a run folder, or a folder of them")
    check = add("check", _check, "a published proof, or a run folder")
    check.add_argument("--without", nargs="+", action="extend", default=[], metavar="ID", help="tasks to leave out")
    add("export", _export)
    sheet = add("import", _import)
    sheet.add_argument("sheet", type=Path, help="the completed sheet, as .xlsx or CSV")
    sheet.add_argument("--grader", required=True, metavar="ID", help="identifies the expert")
    return parser


def _open(folder: RunFolder, given: Namespace) -> tuple[Results, Cleared]:
    results, trust = read_results(folder), given.trust or folder.read_manifest().trust
    statements.check(folder.path, trust)
    client = None if given.offline else Client(trust=trust, passphrase_file=given.passphrase_file)
    return results, still_cleared(folder, client, trust, given.release)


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
    if any(excluded.values()) and signed.win_rate:
        lines.append(f"Signed win rate, with those tasks: {signed.win_rate}")
    name = results.settings.run
    value = {"run": name, "signed": signed, "current": current, "experts": by_experts, **excluded}
    return f"{name}\n" + indent("\n".join(lines), "  "), value


def _check(given: Namespace) -> Reply:
    """Verify published results against their use statement, offline, and recompute the score"""
    results, uses = statements.check(given.folder, given.trust)
    without, settings = set(given.without), results.settings
    if unknown := without - results.task_ids:
        raise UnusableInput(f"--without: the results have no task {min(unknown)}")
    summary = summarize([row for row in results.rows if row.task_id not in without])
    lines = [f"Verified: the results of {settings.model} on {len(results.task_ids)} tasks of {settings.release}"]
    lines += [f"Entry {use.index}: run {use.run}, signed by {use.issuer}" for use in uses]
    lines += [f"Left out: {task}" for task in sorted(without)]
    value = {"settings": settings.model_dump(), "statements": uses, "without": sorted(without), "score": summary}
    return "\n".join([*lines, str(summary)]), value


def _export(given: Namespace) -> Reply:
    """Export blinded pairs and a sheet for experts"""
    folder = RunFolder(given.folder)
    out = experts.export_pairs(folder, _open(folder, given)[1])
    return f"Give the experts this folder, and nothing else of the run: {out}", {"pairs": str(out)}


def _import(given: Namespace) -> Reply:
    """Import an expert's verdicts, and report agreement with the judge"""
    folder = RunFolder(given.folder)
    _, cleared = _open(folder, given)
    imported = experts.import_verdicts(folder, given.sheet, given.grader)
    write_report(folder, cleared)
    summary = experts.summarize_experts(folder, cleared.rows)
    text = f"Verdicts imported: {imported}\n{summary or 'None is about a cleared task.'}\nReport: {folder.report}"
    return text, {"imported": imported, "experts": summary}
