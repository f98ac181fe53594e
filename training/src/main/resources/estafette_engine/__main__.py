"""Connects to the node, and serves it until it closes the connection."""

import gc
import os
import signal
import sys
import threading
import time
import traceback

from . import environment
from .link import Link


def main() -> None:
    # Ctrl+C reaches every process of the terminal, but the node still has to finish.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    if sys.platform != "win32" and os.environ.get("ESTAFETTE_JOB"):  # So do a scheduler's signals.
        signal.signal(signal.SIGTERM, lambda *_: None)
        signal.signal(signal.SIGUSR1, lambda *_: None)
    link = Link.connect(os.environ["ESTAFETTE_SOCKET"])
    threading.Thread(target=_end_with_node, args=[link], daemon=True).start()
    # The libraries' objects live for ever, and looking through them for garbage takes seconds.
    gc.disable()
    try:
        environment.prepare()
        from .server import Server
    except Exception as error:  # A broken installation fails in many ways.
        traceback.print_exc()
        link.send({"error": f"{type(error).__name__}: {error}"})
        return
    gc.freeze()
    gc.enable()
    Server(link).serve()


def _end_with_node(link: Link) -> None:
    """A step can take minutes, in which a restarted node would find its GPU's memory taken."""
    while not link.is_closed():
        time.sleep(1)
    os._exit(0)


if __name__ == "__main__":
    main()
    os._exit(0)  # An orderly exit takes a second, and there is nothing to save.
