"""Scripted agents and judges, on Inspect's mock model."""

import json
import re
from collections.abc import Callable

from inspect_ai.model import ChatMessage, Model, ModelOutput, ModelUsage, get_model


def mock(name: str, reply: Callable[[list[ChatMessage]], ModelOutput]) -> Model:
    def generate(messages: list[ChatMessage], *_: object) -> ModelOutput:
        calls.append(list(messages))
        output = reply(messages)
        # Otherwise Inspect downloads a tokenizer.
        output.usage = ModelUsage(input_tokens=1, output_tokens=1, total_tokens=2)
        return output

    model = get_model(f"mockllm/{name}", custom_outputs=generate, memoize=False)
    calls = model.calls = []
    return model


def agent(command: str | Callable[[str], str], name: str = "agent") -> Model:
    """Runs one shell command, which may depend on the prompt."""

    def reply(messages: list[ChatMessage]) -> ModelOutput:
        if messages[-1].role == "tool":
            return ModelOutput.for_tool_call(name, "submit", {"answer": "done"})
        script = command(messages[-1].text) if callable(command) else command
        return ModelOutput.for_tool_call(name, "bash", {"command": script})

    return mock(name, reply)


def sections(messages: list[ChatMessage]) -> dict[str, str]:
    found = re.findall(r"^BEGIN ([A-Z ]+) (\w{24})\n(.*?)\nEND \1 \2$", messages[1].text, re.DOTALL | re.MULTILINE)
    return {title: text for title, _, text in found}


def fair(shown: dict[str, str]) -> str:
    """Prefers the deliverable that says "balanced" more often. A criterion is met if its last word is there."""
    if "CRITERIA" in shown:
        criteria = json.loads(shown["CRITERIA"])
        marks = [{"id": it["id"], "met": it["criterion"].split()[-1] in shown["DELIVERABLE"]} for it in criteria]
        return json.dumps({"criteria": marks})
    a, b = (shown[f"DELIVERABLE {side}"].count("balanced") for side in "AB")
    return "I <b>counted</b>. " + json.dumps({"verdict": "A" if a > b else "B" if b > a else "tie"})


def judge(answer: Callable[[dict[str, str]], str] = fair) -> Model:
    return mock("judge", lambda messages: ModelOutput.from_content("judge", answer(sections(messages))))
