"""Lets a run call functions of this Python, so that closures and loaded models need no copy."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import inspect
import json
import os
import re
import threading
import traceback
from multiprocessing import AuthenticationError
from multiprocessing.connection import Client, Listener
from pathlib import Path
from typing import Any, Callable, Iterable

from . import _inputs, _stand_in


class Functions:
    """It listens on a local socket or pipe, and answers only the holder of a new key."""

    def __init__(self) -> None:
        self.environment: dict[str, str] = {}
        self._named: dict[str, Callable[..., Any]] = {}
        self._listener: Listener | None = None

    def as_option(self, given: Any, folder: Path) -> object:
        """FILE.py:FUNCTION in place of each callable."""
        if isinstance(given, (list, tuple)):
            return [self.as_option(each, folder) for each in given]
        if not callable(given):
            return given
        inner = getattr(given, "func", given)
        name = re.sub(r"\W", "", getattr(inner, "__name__", type(inner).__name__), flags=re.ASCII)
        if not name or name in self._named or hasattr(_stand_in, name):
            name += f"_{len(self._named) + 1}"
        self._named[name] = given
        parameters = [
            (each.name, int(each.kind), each.default is not each.empty)
            for each in inspect.signature(given).parameters.values()
        ]
        awaits = any(map(inspect.iscoroutinefunction, [given, type(given).__call__]))
        code = (
            f"{inspect.getsource(_stand_in)}\n\n"
            f"globals()[{name!r}] = _stand_in({name!r}, {parameters!r}, {awaits})\n"
        )
        file = _inputs.stored(folder, "python.py", lambda to: to.write_bytes(code.encode()))
        return f"{file}:{name}"

    def start(self) -> None:
        if self._named:
            key = os.urandom(32)
            self._listener = Listener(authkey=key, backlog=16)
            self.environment[_stand_in.VARIABLE] = json.dumps([self._listener.address, key.hex()])
            threading.Thread(target=self._accept, args=[self._listener], daemon=True).start()

    def _accept(self, listener: Listener) -> None:
        with listener:
            while self._listener is not None:
                with contextlib.suppress(OSError, EOFError, AuthenticationError):
                    # A function that hangs must not hold up the calls after its timeout.
                    caller = listener.accept()
                    threading.Thread(target=self._answer, args=[caller], daemon=True).start()

    def _answer(self, caller: Any) -> None:
        with caller, contextlib.suppress(OSError, EOFError):
            name, given, logs = caller.recv()
            logged: list[object] = []
            for log in logs:
                given[log] = functools.partial(lambda to, *a, **k: logged.append((to, a, k)), log)
            try:
                result = self._named[name](**given)
                if inspect.iscoroutine(result):
                    result = asyncio.run_coroutine_threadsafe(result, _loop()).result()
                reply = json.dumps({"result": result, "logged": logged}, default=_plain)
            except (Exception, SystemExit):
                reply = json.dumps({"error": traceback.format_exc()})
            caller.send_bytes(reply.encode())

    def close(self) -> None:
        listener, self._listener = self._listener, None
        if listener is not None:
            with contextlib.suppress(OSError):
                Client(listener.address).close()  # Closing the listener would not end its wait.


@functools.cache
def _loop() -> asyncio.AbstractEventLoop:
    """One for all calls, since a function's clients are bound to the loop of their first use."""
    loop = asyncio.new_event_loop()
    threading.Thread(target=loop.run_forever, daemon=True).start()
    return loop


def _plain(value: Any) -> object:
    if hasattr(value, "tolist"):
        return value.tolist()
    return list(value) if isinstance(value, Iterable) else str(value)
