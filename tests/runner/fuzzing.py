"""Coverage-guided fuzzing with cargo-fuzz. Corpora and findings stay in `target/fuzz`."""

import hashlib
import os
import re
import shutil
import subprocess
import tarfile
from collections.abc import Callable
from pathlib import Path

from . import fuzz_seeds, tools
from .paths import ROOT, TARGET
from .steps import Context, Failure

TOOL_VERSION = "0.13.2"
FOLDER = TARGET / "fuzz"
PROGRAM = FOLDER / "parsers"
CPU_SECONDS = int(os.environ.get("ATTESTRY_FUZZ_SECONDS", "600"))
# libFuzzer ends at its first finding. It is started again, until it has found this many.
FINDINGS_MAX = 40
INPUT_SECONDS_MAX = 20
LIMITS = (f"-timeout={INPUT_SECONDS_MAX}", "-rss_limit_mb=1024", f"-max_len={fuzz_seeds.SEED_BYTES_MAX}")


def build(context: Context) -> None:
    """Our code has no `unsafe`, so it needs no sanitizer, and no nightly compiler."""
    tool = tools.cargo_tool(context, "cargo-fuzz", TOOL_VERSION)
    options = ("--sanitizer", "none", "--debug-assertions", "--codegen-units", "8", "--target-dir", TARGET)
    profile = {"CARGO_PROFILE_RELEASE_STRIP": "false"}
    context.run(tool, "build", "--fuzz-dir", "crates/fuzz", *options, "parsers", env=profile)
    FOLDER.mkdir(exist_ok=True)
    PROGRAM.unlink(missing_ok=True)
    shutil.copy(next(TARGET.glob("*/release/parsers")), PROGRAM)


def _unpack_samples(folder: Path) -> Path:
    """Anew for each start, because a finding can leave a changed release behind."""
    shutil.rmtree(folder, ignore_errors=True)
    with tarfile.open(ROOT / "tests/compat/3922034/data.tar.gz") as archive:
        wanted = re.compile(r"(release|proof)/|pack\.zip|log\.|monitor\.")
        archive.extractall(folder, [member for member in archive if wanted.match(member.name)])
    return folder


def _passes_alone(finding: Path, settings: dict[str, str]) -> bool:
    """libFuzzer's timeout is by the clock, so a busy machine can cause it."""
    command = ("prlimit", f"--cpu={INPUT_SECONDS_MAX}", PROGRAM, finding)
    return subprocess.run(command, env={**os.environ, **settings}, capture_output=True).returncode == 0


def fuzz(target: str, log: Callable[[str], object]) -> list[Path]:
    """Gives a target its processor time, however busy the machine is. Returns the inputs that failed."""
    folder = FOLDER / target
    corpus, findings, samples = folder / "corpus", folder / "findings", _unpack_samples(folder / "samples")
    shutil.rmtree(findings, ignore_errors=True)
    for it in (corpus, findings):
        it.mkdir(parents=True, exist_ok=True)
    for seed in fuzz_seeds.seeds(target, samples):
        (corpus / hashlib.sha1(seed).hexdigest()).write_bytes(seed)
    (folder / "dictionary").write_text(fuzz_seeds.dictionary(target))
    settings = {"ATTESTRY_FUZZ_TARGET": target, "ATTESTRY_FUZZ_SAMPLES": str(samples), "RAYON_NUM_THREADS": "1"}
    options = (*LIMITS, "-entropic_scale_per_exec_time=1", "-print_final_stats=1", f"-dict={folder / 'dictionary'}")
    used, runs = 0.0, 0
    while used < CPU_SECONDS and len(list(findings.iterdir())) < FINDINGS_MAX:
        time = f"-max_total_time={int(CPU_SECONDS - used) + 10}"
        with (folder / "output").open("w") as output:
            command = (PROGRAM, *options, time, f"-artifact_prefix={findings}/", corpus)
            process = subprocess.Popen(command, env={**os.environ, **settings}, stderr=output)
            usage = os.wait4(process.pid, 0)[2]
        used += usage.ru_utime + usage.ru_stime
        text = (folder / "output").read_text(errors="replace")
        runs += sum(map(int, re.findall(r"number_of_executed_units: (\d+)", text)))
        for line in re.findall(r"panicked at .*\n.*|ERROR: libFuzzer.*|written to .*", text):
            log(line)
        for finding in [*findings.glob("timeout-*"), *findings.glob("slow-unit-*")]:
            if _passes_alone(finding, settings):
                finding.unlink()
        for finding in findings.iterdir():
            (corpus / finding.name.rpartition("-")[2]).unlink(missing_ok=True)
        _unpack_samples(samples)
    log(f"{target}: {runs} inputs in {used:.0f} s of processor time")
    return sorted(findings.iterdir())


def check(context: Context, target: str) -> None:
    if failed := fuzz(target, context.log):
        raise Failure(f"{len(failed)} inputs crash, hang or exhaust memory; they are in {failed[0].parent}")
