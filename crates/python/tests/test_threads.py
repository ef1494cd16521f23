"""Long calls leave the interpreter to others, and end when somebody presses Ctrl-C.

The trust policy is a named pipe here: the call waits for it, for as long as nobody writes.
"""

import os
import subprocess
import sys
from pathlib import Path

WRITTEN_MEANWHILE = """
import threading, attestry
verified = []
call = threading.Thread(target=lambda: verified.append(attestry.verify_dir("release", "pipe")))
call.start()
with open("pipe", "wb") as pipe, open("log.policy", "rb") as policy:
    pipe.write(policy.read())
call.join()
print(verified[0]["verdict"])
"""

INTERRUPTED = """
import os, signal, threading, attestry
# Whatever a shell starts in the background inherits that Ctrl-C is ignored.
signal.signal(signal.SIGINT, signal.default_int_handler)
threading.Timer(0.2, os.kill, [os.getpid(), signal.SIGINT]).start()
try:
    attestry.verify_dir("release", "pipe")
except KeyboardInterrupt:
    print("interrupted", flush=True)
"""


def run(program: str) -> str:
    os.mkfifo("pipe")
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, timeout=60)
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


def test_others_run_while_something_is_verified(held: Path) -> None:
    assert run(WRITTEN_MEANWHILE) == "verified"


def test_a_call_can_be_interrupted(held: Path) -> None:
    assert run(INTERRUPTED) == "interrupted"
