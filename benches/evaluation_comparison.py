"""Time and peak memory of `attestry-eval compare`, on Linux. Usage: evaluation_comparison.py RELEASE NEW_FOLDER

Signs five runs with random verdicts on a downloaded release, so use a test service and a consumer's login. A new
process then reads the log, verifies the five proofs and writes the comparison. Needs `attestry-ledger[inspect]`.
"""

import random
import resource
import subprocess
import sys
import time
from pathlib import Path

import attestry
from attestry.evaluation import dataset, statements
from attestry.evaluation.folder import RunFolder
from attestry.evaluation.records import Manifest, Settings
from attestry.evaluation.results import Conditions, Result, Results

CHANCES = [0.2, 0.3, 0.32, 0.45, 0.6]


def row(task_id: str, chance: float) -> Result:
    if random.random() < 0.01:
        return Result(task_id=task_id, epoch=1, status="judge-error", has_rubric=True)
    choices = ("A", "B") if random.random() < chance else ("B", "A")
    rubric = {"rubric_agent": random.uniform(chance, 1), "rubric_human": 0.9}
    return Result(task_id=task_id, epoch=1, status="graded", choices=choices, **rubric)


def sign_runs(release: Path, folder: Path) -> None:
    trust = dataset.default_trust()
    pairs = attestry.pairs(release, trust)
    ids = [pair["task_id"] for pair in pairs]
    stated = {name: pairs.release[name] for name in ("release", "program", "version")}
    for number, chance in enumerate(CHANCES, 1):
        run = RunFolder(folder / f"{folder.name}-{number}")
        settings = Settings(run=run.path.name, model=f"random/agent-{number}", judge="random/judge", epochs=1, **stated)
        manifest = Manifest(
            settings=settings, options="", release_path=release, trust=trust, task_ids=ids, blinding_key=""
        )
        manifest.write(run.manifest)
        conditions = Conditions(sandboxes=["docker"], skipped=[], origin=None)
        rows = [row(task_id, chance) for task_id in ids]
        results = Results(format="attestry-results/2", settings=settings, rows=rows, conditions=conditions)
        statements.record_results(attestry.Client(), run, results)


if __name__ == "__main__":
    random.seed(1)
    out = Path(sys.argv[2])
    out.mkdir()
    sign_runs(Path(sys.argv[1]), out)
    program = [sys.executable, "-c", "from attestry.evaluation import main; exit(main())"]
    started = time.monotonic()
    subprocess.run([*program, "compare", out, "--out", out / "comparison.html"], check=True)
    peak = resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss
    print(f"{time.monotonic() - started:.1f} s, including Python's start; peak memory {peak / 1024:.0f} MiB")
