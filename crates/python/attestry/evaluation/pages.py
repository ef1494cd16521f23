"""Loads the templates of the HTML reports."""

import re
from pathlib import Path

from jinja2 import Environment, FileSystemLoader, StrictUndefined, Template
from markdown_it import MarkdownIt
from markupsafe import Markup

# A judge may quote a deliverable, so its text gets no HTML, links or images.
MARKDOWN = MarkdownIt("zero", {"breaks": True}).enable(
    ["backticks", "blockquote", "emphasis", "escape", "fence", "heading", "hr", "list", "newline", "table"]
)


def _markdown(text: str) -> Markup:
    return Markup(MARKDOWN.render(re.sub(r"\A(Agent as [AB]): ", r"**\1**\n\n", text)))


def _inline_markdown(text: str) -> Markup | str:
    return Markup(MARKDOWN.renderInline(text)) if re.search("[*_`]", text) else text


def _duration(seconds: float | None) -> str:
    if seconds is None:
        return "unknown"
    size, unit = (3600, "h") if seconds >= 3600 else (60, "min") if seconds >= 60 else (1, "s")
    return f"{seconds / size:.1f} {unit}"


def template(name: str) -> Template:
    environment = Environment(
        loader=FileSystemLoader(Path(__file__).parent), autoescape=True, undefined=StrictUndefined, trim_blocks=True
    )
    environment.filters.update(
        percent="{:.1%}".format, duration=_duration, markdown=_markdown, inline_markdown=_inline_markdown
    )
    return environment.get_template(name)
