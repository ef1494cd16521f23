"""Scores an Inspect AI agent against the human deliverables of a release, and logs the use.

    python inspect_eval.py release --trust log.policy --model PROVIDER/MODEL --judge PROVIDER/MODEL --run eval-7

Needs `attestry-ledger[inspect]`, Docker, LibreOffice, and your saved login (or ATTESTRY_SERVER and ATTESTRY_KEY).
"""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

from attestry import AttestryError
from attestry.evaluation import runner
from inspect_ai.model import Model


def evaluate(
    release: Path,
    trust: Path,
    model: str | Model,
    run: str,
    folder: Path,
    environment: str,
    judge: str | Model | None = None,
) -> None:
    try:
        runner.evaluate(
            release, model, run, out=folder, trust=trust, judge=judge or True, sandbox=environment, require_graded=True
        )
    except AttestryError as error:
        sys.exit(str(error))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Evaluate an agent on an Attestry release.")
    parser.add_argument("release", type=Path, help="the release's directory")
    parser.add_argument("--trust", type=Path, required=True, help="the log's trust policy")
    parser.add_argument("--model", required=True, help="an Inspect model name")
    parser.add_argument("--run", required=True, help="a new name, or that of a run to resume")
    parser.add_argument("--judge", help="the model that grades; by default the one that is evaluated")
    parser.add_argument("--out", type=Path, default=Path("logs"), help="where the run's folder is created")
    parser.add_argument("--sandbox", default="docker", help="an Inspect sandbox; `local` does not isolate the agent")
    given = parser.parse_args()
    evaluate(given.release, given.trust, given.model, given.run, given.out, given.sandbox, given.judge)
