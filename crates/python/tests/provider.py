"""Scripted models behind an OpenAI-compatible server on loopback."""

import json
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from types import SimpleNamespace

import scripted

CONTEXT_CHARACTERS = 20_000
COMMANDS = {
    "strong": "echo balanced balanced > output/a.txt",
    "weak": "seq 100000 > output/a.txt",
}


def _text(message):
    content = message["content"]
    return content if isinstance(content, str) else "\n".join(part.get("text", "") for part in content)


def _reply(request):
    """A message, or the text of an error."""
    model, messages = request["model"], request["messages"]
    if model in COMMANDS:
        is_done = messages[-1]["role"] == "tool"
        name, arguments = ("submit", {"answer": "done"}) if is_done else ("bash", {"command": COMMANDS[model]})
        call = {"id": "1", "type": "function", "function": {"name": name, "arguments": json.dumps(arguments)}}
        return {"tool_calls": [call]}
    if model == "broken":
        return "No such model."
    if model == "plain" and "response_format" in request:
        return "response_format is not supported."
    if sum(len(_text(it)) for it in messages) > CONTEXT_CHARACTERS:
        return "This model's maximum context length is 5000 tokens."
    return {"content": scripted.fair(scripted.sections([SimpleNamespace(text=_text(it)) for it in messages]))}


@contextmanager
def serve(monkeypatch):
    """Serves the models `openai-api/local/NAME`, and yields the list of requests."""
    requests = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            requests.append(request := json.loads(self.rfile.read(int(self.headers["content-length"]))))
            reply = _reply(request)
            if isinstance(reply, str):
                status, body = 400, {"error": {"message": reply, "type": "invalid_request_error"}}
            else:
                choice = {"index": 0, "finish_reason": "stop", "message": {"role": "assistant", **reply}}
                usage = {"prompt_tokens": 1, "completion_tokens": 1, "total_tokens": 2}
                status, body = 200, {"id": "1", "model": request["model"], "choices": [choice], "usage": usage}
            self.send_response(status)
            self.send_header("content-type", "application/json")
            self.end_headers()
            self.wfile.write(json.dumps(body).encode())

        def log_message(self, *_):
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        monkeypatch.setenv("LOCAL_BASE_URL", f"http://127.0.0.1:{server.server_port}/v1")
        monkeypatch.setenv("LOCAL_API_KEY", "unused")
        try:
            yield requests
        finally:
            server.shutdown()
