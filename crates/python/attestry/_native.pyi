"""The verifier itself; answers are JSON."""

import os
from typing import Optional, Sequence, Union

_Path = Union[str, os.PathLike[str]]

def call(arguments: Sequence[str]) -> str: ...
def verify(
    paths: Sequence[_Path],
    trust: _Path,
    *,
    status: tuple[Optional[_Path], Optional[int], bool],
    sample: Optional[int] = None,
    jobs: Optional[int] = None,
    cache: Optional[_Path] = None,
) -> str: ...
def open_pairs(
    path: _Path, trust: _Path, *, status: Optional[_Path] = None, jobs: Optional[int] = None, strict: bool = False
) -> Union[Pairs, str]: ...

class Pairs:
    def release(self) -> str: ...
    def ignored(self) -> list[str]: ...
    def read(self) -> Optional[str]: ...
