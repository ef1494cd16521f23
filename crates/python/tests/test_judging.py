"""What the judge receives, and what failures do to the score, without a service."""

import asyncio
import base64
import json
import random
import shutil
import subprocess
import uuid
import venv
import zipfile
from pathlib import Path

import docx
import openpyxl
import pptx
import pytest
import scripted
from attestry.evaluation import criteria, experts, extract, grading, judge, pages, render, results, stats
from attestry.evaluation.folder import RunFolder
from attestry.evaluation.records import Budget, Comparison, Output, Settings, TaskInfo
from attestry.evaluation.results import gather
from attestry.evaluation.summary import summarize
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls
from inspect_ai.model import ModelOutput
from PIL import Image
from scipy.stats import ttest_rel

FILES = Path(__file__).with_name("files")
SETTINGS = Settings(run="r", release="r", program="p", version="1", model="m", judge="j", epochs=1)


def attempt(run, agent, human, number=0, references=()):
    """Saves a task with the human's files, and the agent's unless it failed."""
    task_id = str(uuid.UUID(int=number))
    files, source = run.task(task_id), run.path / "release" / task_id / "deliverable"
    for name, content in human.items():
        (source / name).parent.mkdir(parents=True, exist_ok=True)
        (source / name).write_bytes(content)
    TaskInfo(
        task_id=task_id,
        prompt=f"Task {number}",
        reference_files={path.name: path for path in references},
        deliverable_files=[source / name for name in human],
        rubric_pretty="[+1] Is balanced",
        rubric_json=None,
        occupation_title=None,
        hours=None,
    ).write(files.info)
    if agent is not None:
        files.files.mkdir(parents=True)
        for at, content in enumerate(agent.values()):
            (files.files / str(at)).write_bytes(content)
        stored = {str(at): f"output/{name}" for at, name in enumerate(agent)}
        Output(files=stored, skipped=0, seconds=1, tokens=1, cost=None).write(files.output)
    return files


def graded(files, model):
    asyncio.run(grading.grade_attempt(files, model, Budget()))
    return Comparison.read(files.comparison)


@pytest.mark.parametrize("seed", range(12))
def test_the_true_rate_is_within_the_bounds_and_no_failure_raises_the_lower_one(tmp_path, monkeypatch, seed):
    rng, failures = random.Random(seed), {}
    quality = [rng.choice([None, 0, 1, 2]) for _ in range(5)]

    def convert(source, target):
        _, number, side, text = source.read_text().split(" ", 3)
        if failures.get(int(number)) == side:
            raise render.ConversionError
        return [{"sections": [("", text, len(text))], "pages": [], "total_pages": 0, "notes": []}]

    def answer(shown):
        failure = failures.get(int(shown["TASK"].split()[1]))
        if failure in ("outage", "context length") or (failure == "rubric" and "CRITERIA" in shown):
            raise RuntimeError(failure)
        is_second = "theirs" in shown.get("DELIVERABLE A", "")
        return "No idea." if failure == "second order" and is_second else scripted.fair(shown)

    def score():
        run = RunFolder(tmp_path / str(len(failures)))
        for number, repeats in enumerate(quality):
            own = {} if repeats is None else {"a.pdf": f"%PDF- {number} own x {'balanced ' * repeats}".encode()}
            human = {"a.pdf": f"%PDF- {number} human balanced".encode(), "b.txt": b"theirs"}
            files = attempt(run, None if failures.get(number) == "agent" else own, human, number)
            if files.output.exists():
                graded(files, scripted.judge(answer))
        summary = summarize(gather(run, SETTINGS, {it.name for it in run.path.glob("tasks/*")}).rows)
        return summary.win_rate, summary.rubric_agent

    monkeypatch.setattr(render, "_parts", convert)
    truth = [sum(it or 0 for it in quality) / 10, sum(map(bool, quality)) / 5]
    before = score()
    assert [(it.value, it.ungraded) for it in before] == [(rate, 0) for rate in truth]
    for number in rng.sample(range(5), 3):
        failures[number] = rng.choice(["agent", "own", "human", "outage", "context length", "second order", "rubric"])
        after = score()
        for earlier, now, rate in zip(before, after, truth):
            assert now.low <= now.value + 1e-9 and now.value <= earlier.value <= rate <= now.upper, failures
        before = after


@pytest.mark.parametrize("n", [2, 3, 4, 9, 220, 1001])
def test_paired_intervals_match_scipy(n):
    rng = random.Random(n)
    first, second = ([0.5 + rng.random() / 50 for _ in range(n)] for _ in "ab")
    found = stats.paired_interval([a - b for a, b in zip(first, second)])
    assert found == pytest.approx(tuple(ttest_rel(first, second).confidence_interval()))


def test_identical_differences_leave_room_for_chance():
    low, high = stats.paired_interval([1.0] * 3)
    assert low < 0 and high == 1


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("xlsxwriter-formulas.xlsx", ["→ 7777"]),
        ("data-then-summary.xlsx", ["Formulas of the sheet Summary", "characters are shown"]),
        ("speaker-notes.pptx", ["Speaker notes:\nSlide 1: "]),
        ("review-comments.docx", ["Comments:\n"]),
        ("one-plot.ipynb", ["Output: picture 1", "(markdown)"]),
        ("bundle.zip", ["File: bundle.zip/"]),
    ],
)
def test_the_judge_sees_the_work(tmp_path, name, expected):
    rendering = render.render({name: FILES / "judge-view" / name}, tmp_path)
    text = "\n".join(part.text for part in judge.present(rendering, tmp_path) if part.type == "text")
    assert all(it in text for it in expected), text[:2000]
    assert ("truncated" in text, bool(rendering.pages)) == (name.startswith("data"), name != "bundle.zip")


def test_repositories_keep_their_paths_whether_or_not_they_are_packed(tmp_path):
    with zipfile.ZipFile(tmp_path / "packed", "w") as archive:
        for name in ("work/src/main.py", "work/README.md", "work/.git/HEAD", "__MACOSX/x"):
            archive.writestr(name, "same")
    agent = {"src/main.py": b"same", "README.md": b"same", "__pycache__/main.pyc": b"x"}
    model = scripted.judge()
    graded(attempt(RunFolder(tmp_path), agent, {"final.zip": (tmp_path / "packed").read_bytes()}), model)
    shown = scripted.sections(model.calls[0])
    assert shown["DELIVERABLE A"] == shown["DELIVERABLE B"] == "File: README.md\nsame\nFile: src/main.py\nsame"


def test_a_judge_without_images_gets_the_text(tmp_path):
    def reply(messages):
        if any(part.type == "image" for part in messages[1].content):
            raise RuntimeError("At most 0 image(s) may be provided in one request.")
        return ModelOutput.from_content("judge", scripted.fair(scripted.sections(messages)))

    notebook = {"a.ipynb": (FILES / "judge-view/one-plot.ipynb").read_bytes()}
    found = graded(attempt(RunFolder(tmp_path), notebook, {"a.txt": b"balanced"}), scripted.mock("judge", reply))
    assert (found.status, found.budget, found.flags) == ("graded", Budget(pages=0), ["shortened"])


def test_a_damaged_file_loses_but_a_failed_conversion_is_ungraded_and_retried(tmp_path, monkeypatch):
    run, human = RunFolder(tmp_path), {"a.txt": b"balanced"}
    assert graded(attempt(run, {"a.docx": b"balanced balanced"}, human), scripted.judge()).choices == ("B", "A")
    files = attempt(run, {"a.zip": (FILES / "judge-view/bundle.zip").read_bytes()}, human, 1)
    with monkeypatch.context() as patch:
        patch.setattr(render, "run_script", lambda *_: False)
        assert graded(files, scripted.judge()).status == "conversion-error"
    assert graded(files, scripted.judge()).status == "graded"


@pytest.mark.parametrize("name", ["boxed.txt", "closing-sentence.txt"])
def test_an_unusable_answer_gets_one_corrective_turn(name):
    answers = iter([(FILES / "judge-answers" / name).read_text(), '{"reasoning": "Fine.", "verdict": "A"}'])
    model = scripted.judge(lambda _: next(answers))
    assert asyncio.run(judge.compare(model, [], [], [])) == ("A", "Fine.\n\nVerdict: A")
    assert [message.role for message in model.calls[1]] == ["system", "user", "assistant", "user"]


@pytest.mark.parametrize(
    ("name", "scores"),
    [
        ("intro-sentence.txt", [2, -5]),
        ("deductions.txt", [2, -5]),
        ("closing-note.txt", [5, 1, -5]),
        ("section-rows.csv", [5, 1]),
        ("levels.csv", [1] * 6),
        ("negative-in-brackets.csv", [2, 1.5, -3]),
    ],
)
def test_a_rubric_that_was_released_as_text_keeps_its_points(name, scores):
    assert [it.score for it in criteria.parse(None, (FILES / "rubrics" / name).read_text())] == scores


@pytest.mark.parametrize(("case", "given"), [("copy", "in/finding final.txt"), ("thread", "request.eml")])
def test_an_answer_among_the_references_is_flagged(tmp_path, case, given):
    human = {path.name: path.read_bytes() for path in (FILES / "leaks" / case / "out").iterdir()}
    files = attempt(RunFolder(tmp_path), {"a.txt": b"x"}, human, references=[FILES / "leaks" / case / given])
    asyncio.run(grading.flag_incomplete(files))
    row = results._row(RunFolder(tmp_path), files.info.parent.name, 1)
    assert (row.status, row.flags) == ("not-completed", ["answer-given"])
    assert graded(files, scripted.judge()).flags == ["answer-given"]


def test_an_edited_copy_of_the_answer_is_flagged(tmp_path):
    memo = (FILES / "leaks/thread/out/memo.txt").read_bytes()
    files = attempt(
        RunFolder(tmp_path), {"a.md": b"filler\n" * 20_000 + memo.upper() + b"filler\n" * 20_000}, {"memo.txt": memo}
    )
    assert graded(files, scripted.judge()).flags == ["shortened", "answer-copied"]


def test_the_judges_markdown_has_no_html_links_or_images():
    html = pages.MARKDOWN.render("**A** <script>x</script> [a](javascript:x) ![b](http://example.org/b)\n\n- one")
    assert "<strong>A</strong>" in html and "<li>one</li>" in html
    assert not any(tag in html for tag in ("<script", "<a", "<img"))


@pytest.mark.deep
def test_the_sandboxs_packages_install_and_write_office_files(tmp_path):
    definition = Path(render.__file__).with_name("sandbox")
    packages = (definition / "packages.txt").read_text().split()
    (tmp_path / "lists/partial").mkdir(parents=True)
    apt = ["apt-get", "-o", f"Dir::State::lists={tmp_path / 'lists'}", "-o", "Dir::State::status=/dev/null"]
    subprocess.run([*apt, "update"], check=True)
    subprocess.run([*apt, "install", "--simulate", "--no-install-recommends", *packages], check=True)
    venv.create(tmp_path / "venv", with_pip=True)
    python = tmp_path / "venv/bin/python"
    subprocess.run([python, "-m", "pip", "install", "--quiet", "-r", definition / "requirements.txt"], check=True)
    script = """
import docx, pandas, pptx, reportlab.pdfgen.canvas
word = docx.Document(); word.add_paragraph("Quillmere"); word.save("a.docx")
pandas.DataFrame({"Quillmere": [1]}).to_excel("a.xlsx")
deck = pptx.Presentation(); deck.slides.add_slide(deck.slide_layouts[0]).shapes.title.text = "Quillmere"
deck.save("a.pptx")
page = reportlab.pdfgen.canvas.Canvas("a.pdf"); page.drawString(99, 99, "Quillmere"); page.save()
"""
    subprocess.run([python, "-c", script], cwd=tmp_path, check=True)
    shutil.rmtree(tmp_path / "venv")
    documents = render.render(render.neutral_names(tmp_path.glob("a.*")), tmp_path / "out").documents
    assert ["Quillmere" in it.text for it in documents] == [True] * 4


def test_html_output_and_hidden_slides_are_shown(tmp_path):
    data = {"text/html": "<style>x</style><table><tr><td>North</td><td>7</td></tr></table>", "text/plain": "<HTML>"}
    (tmp_path / "a.ipynb").write_text(json.dumps({"cells": [{"cell_type": "code", "outputs": [{"data": data}]}]}))
    deck = pptx.Presentation(FILES / "judge-view/speaker-notes.pptx")
    deck.slides[0].element.set("show", "0")
    deck.save(tmp_path / "a.pptx")
    assert "Output: North | 7" in extract.extract(tmp_path / "a.ipynb", "", 0, 1000)[0]
    assert "Hidden slides:\nSlide 1: Storage plan" in extract.extract(tmp_path / "a.pptx", "", 0, 1000)[0]


def test_experts_get_the_files_of_an_archive_under_neutral_names(tmp_path):
    agent, human = {"mine.zip": FILES / "judge-view/bundle.zip"}, {"memo.txt": FILES / "leaks/thread/out/memo.txt"}
    experts._write_sides(agent, human, experts.BlindPair("pair", "A"), tmp_path)
    assert sorted(it.relative_to(tmp_path).as_posix() for it in tmp_path.glob("*/*")) == [
        "A/file-1.txt",
        "B/file-1.txt",
    ]


def test_a_recalculated_path_does_not_say_whose_file_it_is(tmp_path):
    book = openpyxl.Workbook()
    book.active["A1"] = '=CELL("filename")'
    book.save(tmp_path / "a.xlsx")
    (document,) = render.render({"a.xlsx": tmp_path / "a.xlsx"}, tmp_path / "agent").documents
    assert "file-1.xlsx" in document.text and "agent" not in document.text


def test_tracked_changes_hidden_text_and_embedded_pictures_are_shown(tmp_path):
    word = docx.Document()
    paragraph = word.add_paragraph("Cost ")
    for tag, text in [("del", "<w:delText>100</w:delText>"), ("ins", "<w:t>250</w:t>")]:
        paragraph._p.append(parse_xml(f'<w:{tag} {nsdecls("w")} w:id="1" w:author="A"><w:r>{text}</w:r></w:{tag}>'))
    paragraph.add_run("Ask first").font.hidden = True
    word.save(tmp_path / "a.docx")
    Image.new("RGB", (9, 9)).save(tmp_path / "chart.png")
    encoded = base64.b64encode((tmp_path / "chart.png").read_bytes()).decode()
    (tmp_path / "a.html").write_text(f'<img src="data:image/png;base64,{encoded}">')
    document, page = render.render(render.neutral_names(sorted(tmp_path.glob("a.*"))), tmp_path / "out").documents
    assert "Cost [deleted: 100][inserted: 250]" in document.text and "Hidden text:\nAsk first" in document.text
    assert (page.text, len(page.pages)) == ('<img src="(picture 1)">\n', 1)
