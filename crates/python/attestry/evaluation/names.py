"""What graders are told of file names. One rule applies to both sides of a pair."""

import re
from collections.abc import Sequence
from pathlib import PurePath

LITTER = {".git", "__pycache__", "node_modules", ".venv", ".ipynb_checkpoints", ".pytest_cache", ".mypy_cache"}
LITTER |= {".ruff_cache", "__MACOSX", ".DS_Store", "Thumbs.db", "desktop.ini"}
SOURCE_CODE = re.compile(
    r"\.(py|r|jl|m|[cm]?[jt]sx?|vue|s?css|rs|go|[ch](pp)?|cc|cs|java|kt|scala|swift|dart|rb|php|pl|lua|exs?|hs"
    r"|sh|ps1|sql|tf|sol|tex|ya?ml)$|(^|/)(dockerfile|makefile)$",
    re.IGNORECASE,
)
# These are part of a repository, not a wrapper around it.
SOURCE_FOLDERS = {"src", "lib", "app", "test", "tests", "scripts", ".github"}
MAX_COMPONENT = 60
MAX_DEPTH = 12


def _components(path: str) -> list[str]:
    return [part for part in re.split(r"[/\\]", path) if part not in ("", ".", "..")] or ["file"]


def is_litter(path: str) -> bool:
    parts = _components(path)
    return not LITTER.isdisjoint(parts) or parts[-1].startswith(("~$", "._", ".~lock."))


def suffix_of(path: str | PurePath) -> str:
    suffix = PurePath(path).suffix
    return suffix.lower() if re.fullmatch(r"\.[A-Za-z0-9]{1,8}", suffix) else ""


def count_sources(paths: Sequence[str]) -> int:
    return sum(bool(SOURCE_CODE.search(path)) for path in paths)


def numbered(paths: Sequence[str]) -> list[str]:
    return [f"file-{number}{suffix_of(path)}" for number, path in enumerate(paths, 1)]


def _within_repository(paths: Sequence[str]) -> list[str]:
    """Safe relative paths, without the archive or folder that wraps them all."""
    split = [[re.sub(r"[\x00-\x1f:]", "_", part)[-MAX_COMPONENT:] for part in _components(path)] for path in paths]
    while split and split[0][0] not in SOURCE_FOLDERS and all(len(it) > 1 and it[0] == split[0][0] for it in split):
        split = [it[1:] for it in split]
    return ["/".join(it[-MAX_DEPTH:]) for it in split]


def for_pair(agent: Sequence[str], human: Sequence[str]) -> tuple[list[str], list[str]]:
    """Code cannot be understood without its paths. Other files are numbered."""
    name = _within_repository if count_sources(human) or count_sources(agent) > 1 else numbered
    return name(agent), name(human)
