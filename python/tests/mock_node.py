"""A worker played by the tests."""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import socket
import sys
import tempfile
import threading
from pathlib import Path
from typing import Any, Callable, Iterator
from unittest import mock

import numpy as np

sys.path.insert(0, str(Path(__file__).parent.parent))
import estafette  # noqa: E402

IN, OUT, EVALUATED = range(3)
TOKEN = "0123abcd"
FINAL = 0.125
"""Every parameter of the model that a Run hands over."""


class Worker:
    """The worker's side of the protocol, with a script of commands."""

    abilities: dict[str, Any] = {}

    def __init__(self, script: Callable[[Worker], None], tcp: bool = False) -> None:
        self.folder = tempfile.TemporaryDirectory()
        self.tcp = tcp or sys.platform == "win32"
        if self.tcp:
            self.server = socket.create_server(("127.0.0.1", 0))
            self.path = f"tcp://127.0.0.1:{self.server.getsockname()[1]}/{TOKEN}"
        else:
            self.path = self.folder.name + "/worker"
            self.server = socket.socket(socket.AF_UNIX)
            self.server.bind(self.path)
        self.server.listen()
        self.error: BaseException | None = None
        self.thread = threading.Thread(target=self._run, args=(script,), daemon=True)
        self.thread.start()

    def _run(self, script: Callable[[Worker], None]) -> None:
        connection, _ = self.server.accept()
        self.lines = connection.makefile("rw")
        try:
            assert not self.tcp or self.lines.readline() == TOKEN + "\n"
            self.joined = self.hear()
            sizes = [int(np.prod(shape)) for _, shape in self.joined["tensors"]]
            self.offsets = [sum(sizes[:i]) for i in range(len(sizes))]
            file = self.folder.name + "/vectors"
            self.vectors = np.memmap(file, "float32", "w+", shape=(3, sum(sizes)))
            starts = [i * sum(sizes) * 4 for i in range(3)]
            place = {"file": file, "vectors": starts, "offsets": self.offsets}
            self.ask("map", **place, state={"seen": 1}, **self.abilities)
            script(self)
            self.tell("end", reason="over")
        except BaseException as error:
            self.error = error
        finally:
            connection.close()

    def hear(self) -> Any:
        return json.loads(self.lines.readline())

    def tell(self, do: str, **fields: Any) -> None:
        self.lines.write(json.dumps({"do": do, **fields}) + "\n")
        self.lines.flush()

    def ask(self, do: str, **fields: Any) -> Any:
        self.tell(do, **fields)
        return self.hear()

    def environment(self) -> Any:
        return mock.patch.dict(os.environ, ESTAFETTE_SOCKET=self.path)

    def join(self, model: Any, **options: Any) -> estafette.Worker:
        with self.environment():
            client = estafette.join(model, **options)
        assert not client.should_stop  # After this check, step() does not exit.
        return client

    def check(self) -> None:
        self.thread.join(10)
        self.server.close()
        with contextlib.suppress(OSError):  # Windows keeps a file that is mapped.
            self.folder.cleanup()
        if self.error:
            raise self.error


class Run(Worker):
    """Orders steps on a shard until `steps` are taken or the script ends. A context manager."""

    def __init__(self, shard: int = 0, shards: int = 2, at: int = 0, steps: int = 10**6) -> None:
        self.shard, self.shards, self.at, self.steps = shard, shards, at, steps
        self.tokens: list[int] = []
        self.reports: list[Any] = []
        self.waits: list[int] = []
        super().__init__(lambda _: self._train())
        self._environment = self.environment()

    def _train(self) -> None:
        while len(self.tokens) < self.steps:
            answer = self.ask("step", shard=self.shard, shards=self.shards, at=self.at)
            if not answer.get("last"):
                self.tokens.append(answer["tokens"])
                self.reports.append(self.ask("losses"))
                self.at += 1
            elif "wait" not in answer:
                return
            else:
                self.waits.append(answer["wait"])
                self.vectors[IN] = FINAL
                self.ask("read", vector=IN)
                if self.ask("idle").get("last"):
                    return
        self.vectors[IN] = FINAL
        self.ask("read", vector=IN, final=True)

    def __enter__(self) -> Run:
        self._environment.start()
        self._exit = mock.patch("atexit.register")
        self._at_exit = self._exit.start()
        return self

    def __exit__(self, failed: Any, *details: Any) -> None:
        self._environment.stop()
        self._exit.stop()
        if not failed:
            for (function, *_), _ in self._at_exit.call_args_list:
                if isinstance(getattr(function, "__self__", None), estafette.Worker):
                    function()
            self.check()


UNITS = 6720


class Queue(Run):
    """A run with a queue, in which other workers take at once whatever this one does not get."""

    abilities = {"loops": True}
    alone = False
    """Whether nobody takes the steps of a loop that this worker leaves."""

    def __init__(
        self,
        mine: Callable[[int], bool] = lambda _: True,
        *,
        orders: Iterator[tuple[int, int]] | None = None,
        steps: int = 10**6,
        at: int = 0,
        answer: dict[str, Any] | None = None,
    ) -> None:
        """mine: the steps that it gets, unless `orders` gives the first unit and count of each."""
        self.loops: list[Any] = []
        self.lasts: list[Any] = []
        self._orders = orders or ((n * UNITS, UNITS) for n in itertools.count() if mine(n))
        self._starts: dict[int, int] = {}
        self._end: int | None = None
        self._done, self._skipped, self._answer = 0.0, 0.0, answer
        super().__init__(at=at, steps=steps)

    def _ask_through_loops(self, do: str, **fields: Any) -> Any:
        answer = self.ask(do, shard=0, shards=self.shards, at=self.at, units=UNITS, **fields)
        while loop := answer.get("loop"):
            self.loops.append(loop)
            if loop.get("number", -1) not in self._starts:
                self._skipped += (self._end or 0) - self._done
                self._done = self._starts[loop.get("number", -1)] = self._end or 0
            start = self._starts[loop.get("number", -1)]
            self._end = None if loop.get("steps") is None else start + loop["steps"]
            reply = {"start": start, "past": False, "done": self._done, "end": self._end}
            reply["skipped"] = self._skipped
            reply, self._answer = self._answer or reply, None
            answer = self.ask("loop", **reply)
        return answer

    def _train(self) -> None:
        first, count = next(self._orders)
        while len(self.tokens) < self.steps:
            if self._end is None or first < self._end * UNITS:
                step = {"first": first, "count": count, "left": 1, "progress": first / UNITS}
                answer = self._ask_through_loops("step", **step)
                if "refusal" in answer:
                    return self.lasts.append(answer)
                self.reports.append(self.ask("losses"))
                if not answer.get("last"):
                    self.tokens.append(answer["tokens"])
                    self.at += 1
                    first, count = next(self._orders)
                    continue
                self.lasts.append(answer)
                if "wait" not in answer:
                    return None
                if answer.get("stop"):
                    break
            has_left = self.alone and self._end is not None and first < self._end * UNITS
            self._done = first / UNITS if has_left else self._end or 0
            while first < (self._end or 0) * UNITS:
                first, count = next(self._orders)
            self.vectors[IN] = FINAL
            self.ask("read", vector=IN)
            if self._ask_through_loops("idle").get("last"):
                return None
        self.vectors[IN] = FINAL
        self.ask("read", vector=IN, final=True, interrupted=len(self.tokens) == self.steps)

    def warnings(self) -> str:
        return " ".join(report["warning"] for report in self.reports if "warning" in report)
