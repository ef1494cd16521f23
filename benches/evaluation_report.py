"""Time and peak memory of the evaluation report, on Linux. Usage: evaluation_report.py NEW_FOLDER [TASKS]

Builds a run with random verdicts, 40 criteria per task, and the sample deliverables on both sides. A new process then
writes the report. Reading the log and verifying the release are not included. Needs `attestry-ledger[inspect]`.
"""

import multiprocessing
import os
import random
import re
import shutil
import sys
import time
import uuid
from pathlib import Path

from attestry.evaluation import criteria, records, render
from attestry.evaluation.dataset import Cleared
from attestry.evaluation.folder import RunFolder
from attestry.evaluation.report import write_report
from attestry.evaluation.results import gather, read_results

SAMPLES = Path(__file__).parents[1] / "docs" / "samples"
OCCUPATIONS = ["Accountants and Auditors", "Civil Engineers", "Lawyers", "Marketing Managers", "Software Developers"]
REASON = "The totals agree with the reference files, and the recommendation follows from them. "


def marks(chance: float) -> list[records.Mark]:
    return [
        records.Mark(criterion=f"States the cost of item {n}", points=2, met=random.random() < chance, reason=REASON)
        for n in range(1, 41)
    ]


def build(run: RunFolder, tasks: int) -> None:
    random.seed(1)
    renderings = []
    for sample in sorted(SAMPLES.glob("0[1-4]*")):
        renderings.append(run.path / sample.name)
        render.render(render.neutral_names(sorted(sample.glob("deliverable/*"))), renderings[-1])
    ids = [str(uuid.UUID(int=random.getrandbits(128))) for _ in range(tasks)]
    for task_id in ids:
        files = run.task(task_id)
        records.TaskInfo(
            task_id=task_id,
            prompt=(SAMPLES / "03-pitch-deck/request/client-brief.txt").read_text(),
            reference_files={},
            deliverable_files=[],
            rubric_pretty=None,
            rubric_json=None,
            occupation_title=random.choice(OCCUPATIONS),
            hours=random.lognormvariate(1.8, 1),
        ).write(files.info)
        for side in (files.agent, files.human):
            shutil.copytree(random.choice(renderings), side, copy_function=os.link)
        seconds = random.randrange(120, 1800)
        records.Output(files={}, skipped=0, seconds=seconds, tokens=seconds * 99, cost=seconds / 900).write(
            files.output
        )
        (choices,) = random.choices([("A", "B"), ("B", "A"), ("A", "A"), ("B", "B")], [30, 55, 11, 4])
        records.Comparison(status="graded", choices=choices, explanations=[REASON * 10] * 2).write(files.comparison)
        agent, human = marks(0.6), marks(0.85)
        records.RubricGrades(
            agent=agent, human=human, agent_score=criteria.total(agent), human_score=criteria.total(human)
        ).write(files.grades)
    settings = records.Settings(
        run="bench", release="", program="main", version="1.0", model="random/agent", judge="random/judge", epochs=1
    )
    records.Manifest(
        settings=settings, options="", release_path=Path(), trust=Path(), task_ids=ids, blinding_key=""
    ).write(run.manifest)
    gather(run, settings, set(ids)).write(run.results)


def report(run: RunFolder) -> None:
    results = read_results(run)
    tasks = {task: records.TaskInfo.read(run.task(task).info) for task in results.task_ids}
    write_report(run, Cleared(results.rows, tasks, [], []))
    peak = int(re.findall(r"VmHWM:\s*(\d+)", Path("/proc/self/status").read_text())[0])
    print(f"{len(tasks)} tasks: peak memory {peak / 1024:.0f} MiB, report {run.report.stat().st_size / 2**20:.0f} MiB")


if __name__ == "__main__":
    folder = RunFolder(sys.argv[1])
    folder.path.mkdir()
    build(folder, int(sys.argv[2]) if len(sys.argv) > 2 else 1000)
    process = multiprocessing.get_context("spawn").Process(target=report, args=(folder,))
    started = time.monotonic()
    process.start()
    process.join()
    print(f"{time.monotonic() - started:.1f} s, including Python's start")
    sys.exit(process.exitcode)
