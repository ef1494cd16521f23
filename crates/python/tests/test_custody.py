"""Runs in the chain of custody, other judges and comparisons, against a real service."""

import json
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path
from zipfile import ZipFile

import attestry
import docx
import inspect_ai
import provider
import pytest
import test_evaluation
from attestry.evaluation import scorers, watch
from attestry.evaluation.results import Results
from conftest import REPOSITORY
from inspect_ai.log import read_eval_log, write_eval_log
from inspect_ai.model import ModelOutput
from inspect_ai.scorer import model_graded_qa
from inspect_ai.util import LimitExceededError
from scripted import agent, fair, judge, mock, sections
from test_client import PROGRAM, command, wait_until
from test_evaluation import GARBAGE, evaluate, holding, mixed, report, rows

lab, cli = test_evaluation.lab, test_evaluation.cli
FILES = Path(__file__).with_name("files")
LOCAL = "openai-api/local"
TRUST = ("--trust", "consumer.pem.log")
NOTHING_LEFT = {"copies": "none", "backups": "none", "derived": "none"}


def printed(*arguments):
    done = subprocess.run([PROGRAM, *arguments], capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return done.stdout + done.stderr


def answered(*arguments):
    return json.loads(subprocess.check_output([PROGRAM, *arguments, "--json"]))


@pytest.mark.usefixtures("lab")
class TestNextSteps:
    def test_two_models_are_run_compared_and_graded_again(self, lab, cli, monkeypatch):
        with provider.serve(monkeypatch) as requests:
            run = ("run", "release", "--sandbox", "local", "--judge", f"{LOCAL}/judge", "--run", "two")
            both = (*run, "--model", f"{LOCAL}/weak,{LOCAL}/strong")
            found = cli(*both, "--json")
            ranking = [(it["label"], it["win_rate"]["value"]) for it in found["comparison"]["entries"]]
            assert ranking == [(f"{LOCAL}/strong", 1), (f"{LOCAL}/weak", 0)]
            (difference,) = found["comparison"]["differences"]
            assert (difference["lowest"], difference["highest"], difference["is_significant"]) == (1, 1, False)
            assert "+100.0" in Path("logs/two.html").read_text()
            assert all("response_format" in it for it in requests if it["model"] == "judge")
            assert "already finished" in cli(*both, exits=1)
            assert "failed" in cli(*run, "--model", f"{LOCAL}/broken", "--limit", "1", exits=1)

            requests.clear()
            again = cli("regrade", found["runs"][0], "--judge", f"{LOCAL}/plain", "--json")
            assert {it["model"] for it in requests} == {"plain"} and again["agreement"]["exact"] == 1
            assert "0.0% to 100.0%" in cli("regrade", found["runs"][1], "--judge", f"{LOCAL}/broken", exits=1)
        assert f"Agreement with its judge, {LOCAL}/judge: 100.0%" in cli("check", again["proof"], *TRUST)
        assert "different judges" in cli("compare", again["proof"], found["runs"][1])
        assert f"judge: {LOCAL}/plain at 127.0.0.1" in printed("lineage", lab.ids["quinces"])

    def test_inspect_runs_two_models_and_scores_with_another_judge(self, cli):
        log = evaluate("pair", [agent(mixed, "one"), agent(GARBAGE, "other")])
        assert [row.outcome for row in rows("pair-mockllm-other")] == ["loss"] * 3
        signed = Path("logs/pair/results.json").read_bytes()

        def reply(messages):
            shown = sections(messages)
            return ModelOutput.from_content("second", fair(shown) if "CRITERIA" in shown else '{"verdict": "tie"}')

        both = [scorer(log.eval.metadata["run_folder"]) for scorer in (scorers.pairwise, scorers.rubric)]
        roles = {"grader": mock("second", reply)}
        scored = inspect_ai.score(log, both, model="mockllm/m", model_roles=roles, action="overwrite")
        assert [sample.scores["pairwise"].value for sample in scored.samples] == [0.5] * 3
        assert "mockllm/judge: 33.3%" in report("pair+mockllm-second")
        assert Path("logs/pair/results.json").read_bytes() == signed

    def test_the_agent_can_look_at_an_image(self):
        picture = next(REPOSITORY.glob("docs/samples/0[1-4]*/deliverable/*.png"))
        calls = iter([("view_image", {"path": str(picture)}), ("submit", {"answer": "done"})])
        model = mock("viewer", lambda _: ModelOutput.for_tool_call("viewer", *next(calls)))
        evaluate("viewer", model, limit=1, task_args={"results_format": 1})
        assert "data:image/png" in str(model.calls[-1])
        written = json.loads(Path("logs/viewer/results.json").read_text())
        assert list(written) == ["format", "rows", "settings"] and len(written["rows"][0]) == 10

    def test_the_contractor_and_the_reviewer_are_warned(self):
        word = docx.Document()
        for step in ("Read it.", "Repeat step 1."):
            word.add_paragraph(step, style="List Number")
        word.core_properties.author = ""
        word.save("brief.docx")
        answers = ("--answers", REPOSITORY / "docs/samples/01-board-memo/answers.toml", "--key", "contractor.pem")
        for case, given in [("copy", "in/finding final.txt"), ("thread", "request.eml")]:
            files = ("--reference", FILES / "leaks" / case / given, "--deliverable", FILES / "leaks" / case / "out")
            rubric = ("--rubric", FILES / "rubrics/closing-note.txt")
            submit = ("submit", "--prompt", "brief.docx", *files, *rubric, *answers, "--out", case, "--yes")
            text = printed(*submit)
            assert "a file of the deliverable" in text and 'not scored: ["Pass mark is four points."]' in text
            assert Path(case, "extracted/1.txt").read_text() == "1. Read it.\n\n2. Repeat step 1.\n"
            submission = answered(*submit)["submission"]
            assert "contains the deliverable" in printed(
                "review", submission, "--accept", "--yes", "--key", "reviewer.pem"
            )


def test_a_recall_stops_a_run_and_every_copy_is_named(lab, cli, monkeypatch):
    first, second, third = sorted(lab.ids, key=lab.ids.get)
    real_sync, outages = attestry.Client.sync, []

    def withdraw(name):
        command("withdraw", lab.ids[name], "--yes", "--key", "contractor.pem")
        wait_until(lambda: lab.ids[name] in real_sync(lab.client, "log.state")["recalled"])

    def sync(*arguments, **options):
        if outages:
            raise outages.pop()
        return real_sync(*arguments, **options)

    def work(prompt):
        assert not outages
        if first in prompt:
            withdraw(first)
            withdraw(second)
            outages.extend([attestry.ServiceError("unreachable")] * 3)
        return mixed(prompt)

    def answer(shown):
        assert lab.client.uses("live/judge")[0]["model"] == "judge: mockllm/judge"
        return fair(shown)

    monkeypatch.setattr(attestry.Client, "sync", sync)
    monkeypatch.setattr(watch, "MAX_AGE_SECONDS", 0)
    monkeypatch.setattr(watch, "RETRY_SECONDS", 0)
    model, grader = agent(work, "judge"), judge(answer)
    evaluate("live", model, grader, max_samples=1, out="elsewhere", log_dir="inspect-logs")
    assert [sum(name in str(call) for call in model.calls) for name in (first, second, third)] == [1, 0, 2]
    assert all(third in str(call) for call in grader.calls)
    results = Results.read(Path("elsewhere/live/results.json"))
    assert [(row.task_id, row.status) for row in results.rows] == [(lab.ids[third], "graded")]

    foreign = mock("foreign", lambda _: ModelOutput.from_content("foreign", "GRADE: C"))
    log = read_eval_log(next(Path("inspect-logs").glob("*.eval")))
    with pytest.raises(LimitExceededError, match=f"{lab.ids[first]} is recalled or suspended"):
        inspect_ai.score(log, model_graded_qa(model=foreign), model="mockllm/m", display="none")
    assert first not in str(foreign.calls)
    recalled = log.model_copy(update={"samples": [it for it in log.samples if it.id == lab.ids[first]]})
    write_eval_log(recalled, "inspect-logs/recalled.eval")
    log.samples = [it for it in log.samples if it.id == lab.ids[third]]
    log.samples[0].store.clear()
    inspect_ai.score(log, model_graded_qa(model=foreign), model="mockllm/m", display="none")
    assert "judge: mockllm/foreign" in printed("lineage", lab.ids[third])
    assert "foreign" not in printed("lineage", lab.ids[first])
    other = [
        Path(sys.executable).with_name("inspect"),
        "score",
        "inspect-logs/recalled.eval",
        "--scorer",
        "model_graded_qa",
    ]
    refused = subprocess.run([*other, "--action", "append", "--overwrite"], capture_output=True, text=True, check=False)
    assert refused.returncode and "Not sent to" in refused.stdout + refused.stderr
    Path("inspect-logs/recalled.eval").unlink()

    cli("export", "elsewhere/live", "--to", "Dana Reyes")
    assert "not in the log yet" in cli("export", "elsewhere/live", "--to", "Grading Co.", "--offline")
    cli("score", "elsewhere")
    cli("export", "elsewhere/live", "--to", "Not Yet Logged", "--offline")
    Path("moved").mkdir()
    rescore = [str(next(Path("inspect-logs").glob("*.eval"))), "--action", "overwrite", "--output-file", "moved/a.eval"]
    subprocess.run([Path(sys.executable).with_name("inspect"), "score", *rescore, "--model", "mockllm/m"], check=True)
    Path("letter.txt").write_text("Please erase this.")
    legal = ("--key", "legal.pem")
    case = answered("case", "open", "--ground", "gdpr-erasure", "--received", "letter.txt", *legal)["case"]
    command(
        "case", "step", case, "triaged", "--reason", "content-identified", "--concerns", lab.ids[third], "--yes", *legal
    )
    command("export", lab.ids[third], "--out", "pack.zip", *legal)
    custody = subprocess.check_output(["pdftotext", ZipFile("pack.zip").extract("report.pdf"), "-"], text=True)
    for text in (
        printed("lineage", "--run", "live"),
        printed("custody", lab.ids[third], "--purpose", "legal", *legal),
        printed("case", "exposure", case, *legal),
        " ".join(custody.split()),
    ):
        assert all(it in text for it in ("judge: mockllm/judge", "expert: Dana Reyes", "expert: Grading Co.")), text

    check = ("check", "elsewhere/live", *TRUST, "--status", "log.state")
    assert "older than these results" in cli(*check, exits=2)
    withdraw(third)
    text = cli(*check)
    for words in ("judged its own work", "Sandbox: local", "1 of the release's 3", f"Now recalled: {lab.ids[third]}"):
        assert words in text
    command("sync", "--export", "log.entries", "--key", "consumer.pem")
    proven = cli(*check[:-1], "log.entries")
    assert f"Now recalled: {lab.ids[third]}" in proven and "is believed" in text and "is believed" not in proven

    shutil.copytree("release", "other")
    with pytest.warns(UserWarning), pytest.raises(attestry.Refused, match='/release"'):
        lab.client.purge("other", **NOTHING_LEFT)
    with pytest.warns(UserWarning) as warned, pytest.raises(attestry.Refused, match="elsewhere/live"):
        lab.client.purge("release", **NOTHING_LEFT)
    assert all(it in str([str(it.message) for it in warned]) for it in ('["live"]', "Dana Reyes", "Not Yet Logged"))
    with pytest.warns(UserWarning), pytest.raises(attestry.Refused, match="inspect-logs.*moved/a.eval"):
        lab.client.purge("release", runs="elsewhere", **NOTHING_LEFT)
    Path("xdg/inspect_ai/generate").mkdir(parents=True, exist_ok=True)
    Path("xdg/inspect_ai/generate/request").touch()
    with pytest.warns(UserWarning) as warned:
        assert lab.client.purge("release", runs=["elsewhere", "inspect-logs", "moved"], **NOTHING_LEFT)["confirmed"]
    assert any("inspect_ai/generate" in str(it.message) for it in warned)
    assert not any(holding(Path(folder), name) for folder in ("elsewhere", "inspect-logs") for name in lab.ids)

    key = lab.client.uses("live")[0]["key"]
    command("key", "revoke", "--reason", "compromised", "--key", "admin.pem", "--", key)
    officer = attestry.Client(key="legal.pem")
    wait_until(lambda: officer.sync("log.state") and "was revoked or replaced" in cli(*check))


def test_a_run_of_the_first_results_format_still_opens(tmp_path, monkeypatch, cli):
    """The harness of commit 3922034 wrote it: one win, one error of the judge, and one loss."""
    monkeypatch.chdir(tmp_path)
    with tarfile.open(REPOSITORY / "tests/compat/3922034/run.tar.gz") as archive:
        archive.extractall(filter="data")
    text = cli("check", next(Path("logs/old/proofs").iterdir()), *TRUST)
    assert "Verified" in text and "Win rate: 33.3% to 66.7%" in text and "Sandbox: unknown" in text
    for name in ("report", "export", "score"):
        cli(name, "logs/old", *TRUST, "--release", "release", "--offline")
    assert "<b>33.3% to 66.7%</b>" in report("old") and holding(Path("logs/old/pairs-1"), "apples")
