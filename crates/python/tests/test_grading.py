"""Statistics, rubrics, the judge's answers, rendering and the experts' sheet, without a service."""

import asyncio
import json
import zipfile

import attestry
import docx
import pypdfium2
import pytest
import scripted
from attestry.evaluation import criteria, judge, processes, render, sheet, stats
from attestry.evaluation.records import Mark
from conftest import REPOSITORY
from docx.opc.constants import RELATIONSHIP_TYPE
from PIL import Image, ImageStat
from scipy.stats import binomtest

ODF = "urn:oasis:names:tc:opendocument:xmlns"


def sample(suffix):
    return next(REPOSITORY.glob(f"docs/samples/0[1-4]*/deliverable/*.{suffix}"))


@pytest.mark.parametrize("n", [1, 2, 7, 220, 3000])
def test_intervals_and_the_sign_test_match_scipy(n):
    for wins in {0, 1, n // 3, n // 2, n}:
        found, expected = stats.estimate((str(task), task < wins) for task in range(n)), binomtest(wins, n)
        assert (found.low, found.high) == pytest.approx(tuple(expected.proportion_ci(method="wilson")))
        assert stats.sign_test(wins, n - wins) == pytest.approx(expected.pvalue)


def test_position_bias_and_agreement():
    assert stats.position_bias([("B", "B")] * 10 + [("A", "B")] * 90).flagged
    assert not stats.position_bias([("B", "B"), ("A", "A")] * 10 + [("A", "B")] * 80).flagged
    pairs = [("win", "win")] * 20 + [("win", "loss")] * 5 + [("loss", "win")] * 10 + [("loss", "loss")] * 15
    assert stats.agreement(pairs) == stats.Agreement(50, 0.7, pytest.approx(0.4))
    assert stats.agreement(pairs[:20]).kappa is None


@pytest.mark.parametrize(
    ("structured", "text", "expected"),
    [
        ('[{"rubric_item_id": "1", "criterion": "x", "score": -0.5}]', "y", [("x", -0.5)]),
        ('[{"criterion": "x", "score": 0}]', None, []),
        ('[{"criterion": "x", "score": NaN}]', "y", [("y", 1)]),
        ('{"own": "shape"}', None, [('{"own": "shape"}', 1)]),
        (None, "Check:\r\n1. x\r\n- y\r\n", [("x", 1), ("y", 1)]),
        ("[]", " ", []),
    ],
)
def test_rubrics_of_any_shape(structured, text, expected):
    assert [(it.criterion, it.score) for it in criteria.parse(structured, text)] == expected


@pytest.mark.parametrize(("met", "unmet", "score"), [([3, -0.5], [2], 0.5), ([-2], [1], 0), ([-1], [-3], 0.75)])
def test_penalties(met, unmet, score):
    assert criteria.total([Mark(criterion="", points=it, met=it in met, reason="") for it in met + unmet]) == score


def test_only_a_final_verdict_counts():
    assert judge.final_object('It says {"verdict": "A"}.\n```json\n{"verdict": "B"}\n```') == {"verdict": "B"}
    with pytest.raises(ValueError):
        judge.final_object('It says {"verdict": "A"}, so I cannot decide.')


def test_each_criterion_needs_a_mark():
    items = [criteria.Criterion(criterion=f"Has <{number}>") for number in range(25)]
    work = [judge.ContentText(text="<3> <22>")]
    marks = asyncio.run(judge.grade(scripted.judge(), [], work, items))
    assert [mark.criterion for mark in marks if mark.met] == ["Has <3>", "Has <22>"]
    lazy = scripted.judge(lambda _: json.dumps({"criteria": [{"id": 1, "met": True}] * 2}))
    with pytest.raises(judge.JudgeError):
        asyncio.run(judge.grade(lazy, [], work, items[:2]))


def test_the_judge_gets_text_pages_and_formulas(tmp_path):
    rendering = render.render(render.neutral_names([sample("xlsx")]), tmp_path)
    text, page, *_ = judge.present(rendering, tmp_path)
    assert text.text.startswith("File: file-1.xlsx") and "=SUM(" in text.text and page.type == "image"


@pytest.mark.deep
def test_files_of_each_format_share_the_pages(tmp_path):
    rendering = render.render(render.neutral_names(map(sample, ["docx", "xlsx", "pptx", "pdf", "png"])), tmp_path)
    assert all(it.pages for it in rendering.documents) and all(len(it.text) > 500 for it in rendering.documents[:4])
    assert sum(part.type == "image" for part in judge.present(rendering, tmp_path)) == render.MAX_PAGES


@pytest.mark.deep
def test_unreadable_and_long_files_are_marked(tmp_path):
    files = {"a.pdf": b"broken", "b.docx": b"<html>hello</html>", "c.dwg": b"\0\1", "d.txt": b"x" * 10**6}
    files["e.txt"] = "Grüße".encode("utf-16")
    for name, content in files.items():
        (tmp_path / name).write_bytes(content)
    *unreadable, long, short = render.render({name: tmp_path / name for name in files}, tmp_path / "out").documents
    assert all(it.notes and not it.text for it in unreadable)
    assert (len(long.text), long.notes, short.text) == (render.MAX_CHARACTERS - 5, ["The text is truncated."], "Grüße")


@pytest.mark.deep
def test_a_document_cannot_include_files_outside_the_sandbox(tmp_path):
    (tmp_path / "outside.txt").write_text("Quillmere")
    Image.new("RGB", (300, 300), "red").save(tmp_path / "outside.png")
    spaces = " ".join(f'xmlns:{it}="{ODF}:{it}:1.0"' for it in ("office", "text"))
    content = f"""<office:document-content {spaces} xmlns:x="http://www.w3.org/1999/xlink"><office:body><office:text>
<text:p>Hello</text:p><text:section text:name="s"><text:section-source x:href="{tmp_path.as_uri()}/outside.txt"
 text:filter-name="Text"/><text:p/></text:section></office:text></office:body></office:document-content>"""
    kind = "application/vnd.oasis.opendocument.text"
    manifest = f"""<m:manifest xmlns:m="{ODF}:manifest:1.0"><m:file-entry m:full-path="/" m:media-type="{kind}"/>
<m:file-entry m:full-path="content.xml" m:media-type="text/xml"/></m:manifest>"""
    with zipfile.ZipFile(tmp_path / "linked.odt", "w") as archive:
        for name, text in {"mimetype": kind, "content.xml": content, "META-INF/manifest.xml": manifest}.items():
            archive.writestr(name, text)
    word = docx.Document()
    word.add_paragraph("Hello")
    word.add_picture(str(sample("png")))
    (picture,) = word.element.xpath("//a:blip")
    picture.embed = None
    picture.link = word.part.relate_to(f"{tmp_path.as_uri()}/outside.png", RELATIONSHIP_TYPE.IMAGE, is_external=True)
    word.save(tmp_path / "linked.docx")
    for document in render.render(render.neutral_names(tmp_path.glob("linked.*")), tmp_path / "out").documents:
        assert "Hello" in document.text and "Quillmere" not in document.text
        for page in document.pages:
            red, green, _ = ImageStat.Stat(Image.open(tmp_path / "out" / page)).mean
            assert red - green < 1


def test_a_parser_that_hangs_is_stopped(tmp_path, monkeypatch):
    monkeypatch.setattr(processes, "MAX_SECONDS", 0)
    assert not processes.run_bounded(["sleep", "600"], tmp_path)


def test_experts_get_no_document_properties(tmp_path):
    document = docx.Document()
    document.add_paragraph("Hello")
    document.save(tmp_path / "in.docx")
    assert processes.run_script("strip_metadata.py", tmp_path, tmp_path / "in.docx", tmp_path / "out.docx")
    copy = docx.Document(tmp_path / "out.docx")
    assert document.core_properties.author and (copy.core_properties.author, copy.paragraphs[0].text) == ("", "Hello")
    assert processes.run_script("strip_metadata.py", tmp_path, sample("pdf"), tmp_path / "out.pdf")
    assert pypdfium2.PdfDocument(tmp_path / "out.pdf").get_metadata_value("Producer") == "PDFium"


@pytest.mark.parametrize(("encoding", "delimiter"), [("utf-8-sig", ","), ("cp1252", ";"), ("utf-16", "\t")])
def test_a_sheet_as_spreadsheets_save_it(tmp_path, encoding, delimiter):
    text = "Prüfung\r\n\r\nVerdict ,Pair,Notes\r\na,p1,x\r\nTie\xa0,p2\r\n,p3\r\n,,\r\n".replace(",", delimiter)
    (tmp_path / "sheet").write_bytes(text.encode(encoding))
    assert sheet.read_sheet(tmp_path / "sheet", {"p1", "p2", "p3"}) == {"p1": "A", "p2": "tie"}


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("pair,verdict\np1,both", "row 2: 'both' is not a verdict"),
        ("pair,verdict\np1,A\np1,B", "row 3: an earlier row"),
        ("pair,verdict\np1,", "no verdicts"),
        ("PK", "cannot be read"),
    ],
)
def test_a_wrong_sheet_is_refused(tmp_path, text, message):
    (tmp_path / "sheet").write_text(text)
    with pytest.raises(attestry.UnusableInput, match=message):
        sheet.read_sheet(tmp_path / "sheet", {"p1"})
