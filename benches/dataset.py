"""Times `attestry.Dataset` against `attestry.pairs`, on a release that `attestry bench release --keep DIR` wrote.

Usage: python benches/dataset.py DIR [ROUNDS]
"""

import multiprocessing
import statistics
import sys
import time
from collections.abc import Callable
from pathlib import Path

import attestry

WORKERS = 2


def peak_mib() -> float:
    status = Path("/proc/self/status").read_text()
    return int(status.partition("VmHWM:")[2].split()[0]) / 1024


def count_tasks(shard: attestry.Dataset, results: "multiprocessing.Queue[tuple[int, float]]") -> None:
    results.put((sum(1 for _ in shard), peak_mib()))


def in_workers(tasks: attestry.Dataset) -> float:
    """Makes one pass in forked workers, as a DataLoader does. Returns the peak memory of the larger one."""
    context = multiprocessing.get_context("fork")
    results: multiprocessing.Queue[tuple[int, float]] = context.Queue()
    workers = [context.Process(target=count_tasks, args=(tasks.shard(WORKERS, it), results)) for it in range(WORKERS)]
    for worker in workers:
        worker.start()
    counts, peaks = zip(*(results.get() for _ in workers), strict=True)
    for worker in workers:
        worker.join()
    assert sum(counts) == len(tasks)
    return float(max(peaks))


def main() -> None:
    release, trust = Path(sys.argv[1], "release"), Path(sys.argv[1], "trust.policy")
    tasks, peaks = attestry.Dataset(release, trust), []
    measures: dict[str, Callable[[], object]] = {
        "opening the dataset": lambda: attestry.Dataset(release, trust),
        "pairs on one thread": lambda: sum(1 for _ in attestry.pairs(release, trust, jobs=1)),
        "pairs on all cores": lambda: sum(1 for _ in attestry.pairs(release, trust)),
        f"{WORKERS} workers": lambda: peaks.append(in_workers(tasks)),
    }
    seconds: dict[str, list[float]] = {name: [] for name in measures}
    for _ in range(int(sys.argv[2]) if len(sys.argv) > 2 else 3):
        for name, measure in measures.items():
            started = time.perf_counter()
            measure()
            seconds[name].append(time.perf_counter() - started)
    print(f"{len(tasks)} tasks")
    for name, times in seconds.items():
        print(f"{name}: {statistics.median(times):.2f} s")
    print(f"peak memory of a worker: {max(peaks):.0f} MiB")


if __name__ == "__main__":
    main()
