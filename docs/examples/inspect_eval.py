"""Runs an Inspect AI agent on the verified, still-cleared tasks of a release, and logs the use.

    python inspect_eval.py release --trust log.policy --model PROVIDER/MODEL --run eval-7

Needs `inspect-ai`, Docker, and `attestry` with your saved login (or ATTESTRY_SERVER and ATTESTRY_KEY).
"""

# mypy: disable-error-code="import-not-found, misc, untyped-decorator"

from __future__ import annotations

import argparse
import json
import subprocess
import sys
from pathlib import Path
from typing import Any

from inspect_ai import Task, eval
from inspect_ai.agent import react
from inspect_ai.dataset import Sample
from inspect_ai.model import Model
from inspect_ai.scorer import Score, Scorer, Target, mean, scorer
from inspect_ai.solver import TaskState
from inspect_ai.tool import bash, python
from inspect_ai.util import sandbox

# Findings about members that are intact but must not be used. Any other finding stops the run.
UNAVAILABLE = {"not-cleared", "quarantined", "withdrawn", "erased", "cleared-anew"}
# Most members that one `use` statement can name.
MEMBERS_PER_USE = 1000
INSTRUCTIONS = "The task's files are in reference/. Write your deliverable into output/."


def attestry(*arguments: str | Path, exits: tuple[int, ...] = (0,)) -> Any:
    done = subprocess.run(["attestry", "--json", *arguments], capture_output=True, text=True)
    if done.returncode not in exits:
        sys.exit(f"attestry {arguments[0]} failed: {done.stdout}{done.stderr}")
    return json.loads(done.stdout)


def load(release: Path, trust: Path, state: Path) -> tuple[Any, list[Any]]:
    """The release's report, and the tasks that may be used for evaluation according to the log."""
    attestry("sync", "--state", state, "--trust", trust)
    verified = attestry("verify", release, "--trust", trust, "--status", state, exits=(0, 1))
    (report,) = verified["releases"]
    counts, findings = report["finding_counts"], report["findings"]
    is_intact = set(counts) <= UNAVAILABLE and sum(counts.values()) == len(findings)
    is_proven = report["status"]["proven"] and verified["summary"]["verified"] == verified["summary"]["statements"]
    if verified["verdict"] != "verified" and not (counts and is_intact and is_proven):
        sys.exit(f"{release} does not verify: {counts}. Run `attestry verify` on it for details.")
    if report["purpose"] != "evaluation":
        sys.exit(f"{release} is released for {report['purpose']}, not for evaluation.")
    unavailable = {finding["submission"] for finding in findings}
    with (release / "tasks.jsonl").open(encoding="utf-8", newline="\n") as lines:
        rows = [json.loads(line) for line in lines]
    if any("prompt" not in row for row in rows):
        sys.exit(f"{release} has no prompts. Export it again with the current `attestry`.")
    return report, [row for row in rows if row["task_id"] not in unavailable]


def sample(release: Path, row: Any) -> Sample:
    """The agent gets the prompt and the reference files, and neither the deliverable nor the rubric."""
    files = {}
    for path in row["reference_files"]:
        # Inspect takes what precedes a colon for the name of a sandbox.
        name = path.split("/", 3)[3].removeprefix("reference/").replace(":", "_")
        while f"reference/{name}" in files:
            name = f"_{name}"
        files[f"reference/{name}"] = str((release / path).absolute())
    metadata = {key: row[key] for key in ("sector", "occupation_title", "hours")}
    return Sample(id=row["task_id"], input=row["prompt"], files=files, metadata=metadata)


@scorer(metrics=[mean()])
def delivered(outputs: str) -> Scorer:
    """Saves each task's output for comparison with the human deliverable, and scores whether there is any."""

    async def score(state: TaskState, target: Target) -> Score:
        found = await sandbox().exec(["find", "output", "-type", "f"])
        if found.stdout and (await sandbox().exec(["tar", "-cf", "output.tar", "output"])).success:
            archive = await sandbox().read_file("output.tar", text=False)
            Path(outputs, f"{state.sample_id}.tar").write_bytes(archive)
            return Score(value=1, answer=found.stdout)
        return Score(value=0)

    return score


def log_use(report: Any, ids: list[str], run: str, model: str, folder: Path, results: str | None) -> None:
    for start in range(0, len(ids), MEMBERS_PER_USE):
        only = folder / "used.txt"
        only.write_text("\n".join(ids[start : start + MEMBERS_PER_USE]))
        name = f"{run}-{start // MEMBERS_PER_USE + 1}" if start else run
        options = ["--run", name, "--kind", "evaluation", "--model", model, "--only", str(only), "--yes"]
        attestry("use", report["program"], report["version"], *options, *(["--results", results] if results else []))


def evaluate(release: Path, trust: Path, model: str | Model, run: str, folder: Path, environment: str) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    report, rows = load(release, trust, folder / "log.state")
    if not rows:
        sys.exit(f"No task of {release} is cleared now.")
    task = Task(
        name="attestry-release",
        dataset=[sample(release, row) for row in rows],
        solver=react(prompt=INSTRUCTIONS, tools=[bash(timeout=300), python(timeout=300)]),
        scorer=delivered(str(folder.absolute())),
        sandbox=environment,
        message_limit=100,
    )
    results = None
    try:
        (log,) = eval(task, model=model, log_dir=str(folder))
        results = log.location
    finally:
        # A run that fails has used the tasks too.
        log_use(report, [row["task_id"] for row in rows], run, str(model), folder, results)
    if log.status != "success":
        sys.exit(f"The evaluation ended with the status {log.status}. See {results}.")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Evaluate an agent on an Attestry release.")
    parser.add_argument("release", type=Path, help="the release's directory")
    parser.add_argument("--trust", type=Path, required=True, help="the log's trust policy")
    parser.add_argument("--model", required=True, help="an Inspect model name")
    parser.add_argument("--run", required=True, help="a new name for this run")
    parser.add_argument("--out", type=Path, default=Path("logs"), help="where logs and outputs go")
    parser.add_argument("--sandbox", default="docker", help="an Inspect sandbox; `local` does not isolate the agent")
    given = parser.parse_args()
    evaluate(given.release, given.trust, given.model, given.run, given.out, given.sandbox)
