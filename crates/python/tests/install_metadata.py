"""Registers the entry points of pyproject.toml, as installing a wheel would. Usage: install_metadata.py SITE"""

import sys
from configparser import ConfigParser
from pathlib import Path

import tomllib

project = tomllib.loads((Path(__file__).parents[1] / "pyproject.toml").read_text())["project"]
site = Path(sys.argv[1])
info = site / "attestry_ledger-0.dist-info"
info.mkdir()
(info / "METADATA").write_text(f"Metadata-Version: 2.1\nName: {project['name']}\nVersion: 0\n")
entry_points = ConfigParser()
entry_points.read_dict({"console_scripts": project["scripts"], **project["entry-points"]})
with (info / "entry_points.txt").open("w") as file:
    entry_points.write(file)
# With a record of its files, pip can replace the package.
(info / "RECORD").touch()
files = [path for folder in (info, site / "attestry") for path in folder.rglob("*") if path.is_file()]
(info / "RECORD").write_text("".join(f"{path.relative_to(site)},,\n" for path in files))
