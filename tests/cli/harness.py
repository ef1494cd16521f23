"""Loads FOLDER/release with Hugging Face `datasets`, and prints its rows as JSON. Usage: harness.py datasets FOLDER"""

import json
import sys
from pathlib import Path
from typing import Any


def with_datasets(folder: Path) -> Any:
    import datasets

    return datasets.load_dataset(str(folder / "release"), cache_dir=str(folder / "cache"))["train"].to_list()


if __name__ == "__main__":
    print(json.dumps({"datasets": with_datasets}[sys.argv[1]](Path(sys.argv[2]))))
