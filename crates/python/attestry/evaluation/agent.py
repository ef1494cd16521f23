"""The default agent, its tools and its sandbox."""

import base64
from pathlib import Path

from inspect_ai.agent import Agent, react
from inspect_ai.model import ContentImage
from inspect_ai.tool import Tool, ToolError, bash, python, tool
from inspect_ai.util import sandbox

TOOL_SECONDS = 300
# Encoded, this stays below the 5 MB that common providers accept.
MAX_IMAGE_BYTES = 3 << 20
SIGNATURES = {b"\x89PNG\r\n": "png", b"\xff\xd8\xff": "jpeg"}
COMPOSE = Path(__file__).with_name("sandbox") / "compose.yaml"
OWN_DEFINITIONS = ("compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml", "Dockerfile")


def default_agent() -> Agent:
    return react(tools=[bash(timeout=TOOL_SECONDS), python(timeout=TOOL_SECONDS), view_image()])


def default_sandbox() -> str | tuple[str, str]:
    """As elsewhere in Inspect, a definition in the current directory takes precedence."""
    return "docker" if any(Path(name).is_file() for name in OWN_DEFINITIONS) else ("docker", str(COMPOSE))


@tool
def view_image() -> Tool:
    async def execute(path: str) -> ContentImage:
        """Look at a PNG or JPEG file. To see a document, first run `soffice --convert-to pdf` and `pdftoppm -png`.

        Args:
            path: The image's path.
        """
        content = await sandbox().read_file(path, text=False)
        kind = next((kind for signature, kind in SIGNATURES.items() if content.startswith(signature)), None)
        if kind is None or len(content) > MAX_IMAGE_BYTES:
            raise ToolError(f"Convert {path} to a PNG or JPEG file of at most {MAX_IMAGE_BYTES >> 20} MiB first.")
        return ContentImage(image=f"data:image/{kind};base64,{base64.b64encode(content).decode()}")

    return execute
