"""A release on a cluster: damage, datasets, and processes that fork, spawn and share one directory."""

import multiprocessing
import os
import pickle
import re
import subprocess
import sys
import warnings
from pathlib import Path

import attestry
import pytest
from conftest import REPOSITORY
from test_client import admin, command, wait_until  # noqa: F401

START_METHODS = pytest.mark.parametrize("method", ["fork", "spawn"])


def ids(tasks):
    return [task["submission"] for task in tasks]


def in_children(method, work, *arguments, count=2):
    """The results of `work` in so many processes at once. Forked ones inherit the arguments."""
    context = multiprocessing.get_context(method)
    results = context.Queue()
    children = [context.Process(target=report, args=(results, work, arguments)) for _ in range(count)]
    for child in children:
        child.start()
    try:
        return [results.get(timeout=120) for _ in children]
    finally:
        for child in children:
            child.kill()
            child.join()


def report(results, work, arguments):
    try:
        results.put(work(*arguments))
    except Exception as error:
        results.put(repr(error))


def test_a_damaged_task_warns_or_raises_and_an_extra_file_costs_nothing(mail):
    damaged, other = sorted(os.listdir("release/submissions"))
    extra = Path("release/submissions", other, "deliverable/__pycache__/a.pyc")
    leftover = Path("release/submissions", other, "request/.ipynb_checkpoints")
    for path in (extra, leftover / "a-checkpoint.ipynb"):
        path.parent.mkdir()
        path.write_text("Mine.")
    pairs = attestry.pairs("release", "log.policy", on_damage="raise")
    tasks = list(pairs)
    assert ids(tasks) == [damaged, other] and "__pycache__" not in str(tasks)
    assert (pairs.extra, pairs.ignored) == ([str(extra)], [str(leftover)])

    mail.write_text(mail.read_text().swapcase())
    for read in (attestry.pairs, attestry.Dataset):
        with pytest.warns(attestry.DamageWarning, match=f"task {damaged} .*mail.txt.*export") as caught:
            assert ids(read("release", "log.policy")) == [other]
        assert [Path(it.filename).name for it in caught] == ["test_cluster.py"]
        with pytest.raises(attestry.NotVerified, match="file-changed"):
            list(read("release", "log.policy", on_damage="raise"))
    dataset = attestry.Dataset("release", "log.policy")
    with pytest.raises(attestry.NotVerified, match="file-changed"):
        dataset[0]
    assert dataset[1] == tasks[1]
    with pytest.raises(attestry.UnusableInput, match="on_damage"):
        attestry.pairs("release", "log.policy", on_damage="ignore")


def test_a_dataset_has_a_length_indexes_and_shards(held, monkeypatch):
    monkeypatch.setenv("HOME", str(held))
    dataset, tasks = attestry.Dataset("~/release", "~/log.policy"), list(attestry.pairs("~/release", "~/log.policy"))
    monkeypatch.chdir("/")
    assert len(dataset) == 2 and list(dataset) == list(dataset) == dataset[:] == tasks
    assert [dataset[0], dataset[-1]] == dataset.__getitems__([0, 1]) == tasks
    assert [list(dataset.shard(3, index)) for index in range(3)] == [tasks[:1], tasks[1:], []]
    assert list(dataset.shard(2, 1).shard(2, 0)) == tasks[1:]
    assert Path(tasks[0]["request"][0]["path"]).is_file()
    for index in (2, -3):
        with pytest.raises(IndexError):
            dataset[index]
    with pytest.raises(attestry.UnusableInput, match="no shard 2 of 2"):
        dataset.shard(2, 2)
    assert attestry.verify_dir("~/release", "~/log.policy")["members_read"] == 2


def read_everything(unread, begun, dataset):
    verified = attestry.verify_dir("release", "log.policy")["verdict"]
    return ids(unread), ids(begun), ids(dataset), verified, attestry.scan(["log.policy", "release/README.md"])["clean"]


@START_METHODS
def test_children_continue_by_themselves(held, method):
    every = sorted(os.listdir("release/submissions"))
    is_clean = attestry.scan(["log.policy", "release/README.md"])["clean"]
    unread, begun = attestry.pairs("release", "log.policy"), attestry.pairs("release", "log.policy")
    next(begun)
    results = in_children(method, read_everything, unread, begun, attestry.Dataset("release", "log.policy"))
    assert results == [(every, every[1:], every, "verified", is_clean)] * 2
    assert (ids(unread), ids(begun)) == (every, every[1:])
    assert list(pickle.loads(pickle.dumps(begun))) == []


@pytest.fixture
def lab(admin, monkeypatch):  # noqa: F811
    """The consumer of release 1.0, which has three tasks. The current directory is also the home directory."""
    monkeypatch.setenv("HOME", os.getcwd())
    monkeypatch.setenv("ATTESTRY_KEY", "~/lab.pem")
    roles = {"ana": "contractor", "eve": "admin", "lab": "consumer", "rosa": "reviewer"}
    for name, role in roles.items():
        attestry.Client.enroll(admin.invite(name, f"{name}@example.org", role=role)["link"], f"~/{name}.pem")
    ana = attestry.Client(key="ana.pem")
    for topic in ("The budget stays as it is.", "Shipping moves to rail in May.", "Nobody needs a second warehouse."):
        Path("work/memo.txt").write_text(topic)
        sent = ana.submit("~/request.txt", "~/work", answers="~/answers.toml", out=f"~/{topic[:3]}", sign=True)
        command("review", sent["submission"], "--accept", "--yes", "--key", "rosa.pem")
        wait_until(lambda sent=sent: "evaluation" in ana.status(sent["submission"])["cleared_for"])
    command("release", "create", "main", "--purpose", "evaluation", "--version", "1.0", "--key", "eve.pem")
    return attestry.Client()


def start_rank(client):
    received = client.download("main", "1.0", "~/release")["files_received"]
    client.sync("~/log.state")
    return received, client.record_use("main", "1.0", run="run-1", model="m", out="~/receipts")["is_new"]


def by_index(dataset, length):
    return ids(dataset[index] for index in range(length))


def test_ranks_share_a_download_and_every_reader_learns_of_a_recall(lab):
    results = in_children("fork", start_rank, lab, count=3)
    assert [sum(column) for column in zip(*results, strict=True)] == [6, 1], results
    assert not Path("~").exists()

    dataset = attestry.Dataset("release", "lab.pem.log", status="log.state")
    first, second, third = ids(dataset)
    pickled, unread = pickle.dumps(dataset), attestry.pairs("release", "lab.pem.log")
    epoch, begun = iter(dataset), attestry.pairs("release", "lab.pem.log", status="log.state")
    assert next(epoch) == next(begun)
    command("withdraw", second, "--yes", "--key", "ana.pem")
    wait_until(lambda: lab.sync("log.state")["recalled"] == [second])
    # An epoch that has begun loses no other task, and the next one has each task once.
    assert ids(epoch) == ids(begun) == [third]
    assert in_children("fork", by_index, dataset, 3, count=1) == [[first, third, third]]
    assert len(dataset) == 2 and by_index(dataset, 2) == [first, third]
    with pytest.raises(IndexError):
        dataset[2]
    assert ids(pickle.loads(pickled)) == [first, third] and pickle.dumps(dataset) != pickled
    assert ids(dataset.shard(2, 0)) == [first, third] and len(dataset.shard(2, 1)) == 0

    assert lab.purge("~/release", state="~/log.state")["removed"] == [second]
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        assert ids(unread) == ids(dataset) == [first, third]


@pytest.mark.deep
@START_METHODS
def test_the_manual_s_example_runs_in_a_data_loader(lab, method):
    text = (REPOSITORY / "docs/command-line/using-a-release-on-a-cluster.md").read_text()
    training, loading = re.findall(r"^```python\n(.*?)^```$", text, re.MULTILINE | re.DOTALL)
    start = f"import multiprocessing\nif __name__ == '__main__':\n    multiprocessing.set_start_method({method!r})\n"
    Path("train.py").write_text(start + training)
    Path("load.py").write_text(loading)

    def run(script):
        done = subprocess.run([sys.executable, script], capture_output=True, text=True, timeout=600, check=False)
        assert done.returncode == 0, done.stderr
        return done.stdout.split()

    trained, every = run("train.py"), sorted(os.listdir("release/submissions"))
    assert sorted(trained) == sorted(every * 2) and run("load.py") == ["3"]
    command("withdraw", every[0], "--yes", "--key", "ana.pem")
    wait_until(lambda: lab.sync("log.state")["recalled"] == every[:1])
    assert sorted(run("train.py")) == sorted(every[1:] * 2) and run("load.py") == ["2"]


def test_a_use_takes_its_kind_from_the_release_and_a_withdrawn_purpose_changes_every_cache_key(lab):
    command("release", "create", "main", "--purpose", "training", "--version", "2.0", "--key", "eve.pem")
    lab.record_use("main", "1.0", run="scores", model="m")
    lab.record_use("main", "2.0", run="tuning", model="m")
    assert [use["kind"] for run in ("scores", "tuning") for use in lab.uses(run)] == ["evaluation", "training"]
    for at, reason in (("2020-01-01T00:00:00Z", "only created at"), ("2099-01-01T00:00:00Z", "in the future")):
        with pytest.raises(attestry.UnusableInput, match=reason):
            lab.record_use("main", "2.0", run="misdated", model="m", at=at)
    assert lab.uses("misdated") == []

    lab.download("main", "1.0", "release")
    size = lab.sync("log.state")["size"]
    readers = [read("release", "lab.pem.log", status="log.state") for read in (attestry.Dataset, attestry.pairs)]
    before, first = [pickle.dumps(it) for it in readers], readers[0][0]
    assert "training" in first["permitted_purposes"] and [pickle.dumps(it) for it in readers] == before
    command("withdraw", first["submission"], "--purpose", "training", "--yes", "--key", "ana.pem")
    wait_until(lambda: lab.sync("log.state")["size"] > size and "training" not in readers[0][0]["permitted_purposes"])
    assert all(pickle.dumps(it) != old for it, old in zip(readers, before, strict=True))
    assert len(readers[0]) == 3 and "training" not in next(readers[1])["permitted_purposes"]
