"""Runs a command, and ends it when the input says so or the parent dies.

_guard.py COMMAND_JSON [FILE_TO_DELETE_AFTERWARDS ...]
"""

import contextlib
import json
import os
import select
import signal
import subprocess
import sys
import threading

# For the checkpoint of a run whose Python has died.
GRACE_SECONDS = 120


def watch(child: "subprocess.Popen[bytes]") -> None:
    if sys.platform == "win32":
        os.read(0, 1)
        subprocess.call(["taskkill", "/T", "/F", "/PID", str(child.pid)])
    else:
        parent = os.getppid()
        # A process that the parent has forked may keep the input open after its death.
        while os.getppid() == parent:
            if select.select([0], [], [], 1)[0]:
                if not os.read(0, 1):
                    break
                child.terminate()
        child.terminate()
        threading.Event().wait(GRACE_SECONDS)
        os.killpg(0, signal.SIGKILL)


if __name__ == "__main__":
    command = subprocess.Popen(json.loads(sys.argv[1]), stdin=subprocess.DEVNULL)
    threading.Thread(target=watch, args=[command], daemon=True).start()
    status = command.wait()
    for file in sys.argv[2:]:
        with contextlib.suppress(OSError):  # A cleaner of temporary files may have been faster.
            os.remove(file)
    sys.exit(status if status >= 0 else 128 - status)
