"""Uses a release as a lab would, and prints what it found as JSON. Usage: harness.py datasets|inspect FOLDER

FOLDER has `release`, `trust.policy` and room for output.
"""

import json
import runpy
import sys
from pathlib import Path
from typing import Any

EXAMPLE = Path(__file__).parents[2] / "docs" / "examples" / "inspect_eval.py"


def with_datasets(folder: Path) -> Any:
    import datasets

    return datasets.load_dataset(str(folder / "release"), cache_dir=str(folder / "cache"))["train"].to_list()


def with_inspect(folder: Path) -> Any:
    """Runs the example with a mock model that lists its sandbox into the output folder."""
    from inspect_ai.log import read_eval_log
    from inspect_ai.model import ModelOutput, ModelUsage, get_model

    def reply(messages: list[Any], *_: Any) -> ModelOutput:
        command = "find . -type f; mkdir output; echo done > output/answer.txt"
        tool, arguments = (
            ("submit", {"answer": "done"}) if messages[-1].role == "tool" else ("bash", {"command": command})
        )
        output = ModelOutput.for_tool_call("mockllm/model", tool, arguments)
        # Otherwise Inspect downloads a tokenizer.
        output.usage = ModelUsage(input_tokens=1, output_tokens=1, total_tokens=2)
        return output

    model, logs = get_model("mockllm/model", custom_outputs=reply), folder / "logs"
    runpy.run_path(str(EXAMPLE))["evaluate"](
        folder / "release", folder / "trust.policy", model, "mock-1", logs, "local"
    )
    (log,) = logs.glob("*.eval")
    return [
        {
            "id": sample.id,
            "input": sample.input,
            "files": next(message.text for message in sample.messages if message.role == "tool").split(),
            "is_saved": (logs / f"{sample.id}.tar").is_file(),
        }
        for sample in read_eval_log(log).samples
    ]


if __name__ == "__main__":
    print(json.dumps({"datasets": with_datasets, "inspect": with_inspect}[sys.argv[1]](Path(sys.argv[2]))))
