"""Paths as users pass them."""

from __future__ import annotations

import os
from collections.abc import Iterable
from typing import Union

PathLike = Union[str, "os.PathLike[str]"]


def expand(path: PathLike) -> str:
    """The path with a leading `~` replaced by the home directory, as a shell would do."""
    return os.path.expanduser(os.fspath(path))


def expand_optional(path: PathLike | None) -> str | None:
    return None if path is None else expand(path)


def expand_each(paths: PathLike | Iterable[PathLike]) -> list[str]:
    """Expands one path or several."""
    return [expand(paths)] if isinstance(paths, (str, os.PathLike)) else [expand(path) for path in paths]
