"""Follows the command `train`: its lines go to a display, and its metrics to a callback too."""

from __future__ import annotations

import collections
import json
import sys
import threading
from pathlib import Path
from typing import Any, Callable, ClassVar, Iterator, Mapping, Optional, Sequence

from . import _command, _display, _suggestions
from ._functions import Functions

Row = dict[str, Any]
Callback = Optional[Callable[[Row], object]]
FOLDER_LINE = "  run       "
INTERRUPTED, TERMINATED = 130, 143


def summary_in(folder: Path | None) -> Row | None:
    if folder is None or not (folder / "summary.json").exists():
        return None
    return dict(json.loads((folder / "summary.json").read_bytes()))


def lines_of_metrics(folder: Path | None, offset: int = 0) -> Iterator[bytes]:
    """Without one that is still being written."""
    if folder is not None and (folder / "metrics.jsonl").exists():
        with (folder / "metrics.jsonl").open("rb") as file:
            file.seek(offset)
            while (line := file.readline()).endswith(b"\n"):
                yield line


def end_of_metrics(folder: Path) -> int:
    """Where its last whole line ends. A long run's file is too large to read it all."""
    file = folder / "metrics.jsonl"
    size = file.stat().st_size if file.exists() else 0
    length = 1 << 16
    while True:
        start = max(0, size - length)
        whole = sum(map(len, lines_of_metrics(folder, start)))
        if whole or start == 0:
            return start + whole
        length *= 16


class Training:
    _active: ClassVar[list[Training]] = []

    def __init__(
        self, arguments: list[str], out: Path | None, resumable: list[Path], functions: Functions,
        callback: Callback, written: Mapping[str, str], again: Sequence[str],
    ) -> None:
        """`written` says what errors call the files that hold data from memory.

        `again` has the keywords that a resume must repeat.
        """
        self._written, self._again = written, again
        self.folder = out
        self.begun, self.ended = threading.Event(), threading.Event()
        self.failure: Exception | None = None
        self._functions, self._callback = functions, callback
        self._offset = 0
        self._stopped = False
        # A resumed run has earlier rows, and only the command knows which run that is.
        self._earlier = {run.resolve(): end_of_metrics(run) for run in resumable}
        self._display = _display.for_this_python()
        self._unread: collections.deque[str] = collections.deque()
        self._latest: collections.deque[str] = collections.deque(maxlen=200)
        self._closed = threading.Event()
        self._here = Path.cwd()
        functions.start()
        self.process = _command.start(arguments, functions.environment)
        self._active.append(self)
        threading.Thread(target=self._read, daemon=True).start()

    @classmethod
    def active_in(cls, folder: Path) -> Training | None:
        """The command that this Python has started in a folder, unless it has ended."""
        for each in list(cls._active):
            if each.folder and each.folder.resolve() == folder.resolve():
                return each
        return None

    def attend(self, to_end: bool) -> None:
        """Follows the command here until it has ended or begun, and then in another thread."""
        try:
            self.follow(self.ended if to_end else self.begun)
        except KeyboardInterrupt:
            self.stop()
            self.follow(self.ended)
            raise
        threading.Thread(target=self.follow, args=[self.ended], daemon=True).start()
        if self.ended.is_set():
            self.wait()

    def wait(self) -> None:
        """Until another thread has followed the command to its end. It raises its failure."""
        while not self.ended.wait(0.2):
            pass  # Windows cannot interrupt a wait without a limit.
        if self.failure is not None:
            raise self.failure

    def _read(self) -> None:
        with self.process:
            for line in self.process.stdout or ():
                self._unread.append(line.rstrip("\n"))
            self.process.wait()
        self._active.remove(self)
        self._functions.close()
        self._closed.set()

    def follow(self, until: threading.Event) -> None:
        """In one thread at a time. After an interrupt, it can be called again."""
        while not until.is_set() and not self.ended.is_set():
            closed = self._closed.wait(0.2)
            while self._unread:
                self._show(self._unread.popleft())
            earlier = self._earlier.get(self.folder.resolve(), 0) if self.folder else 0
            self._offset = max(self._offset, earlier)
            for line in lines_of_metrics(self.folder, self._offset):
                self._offset += len(line)
                self._report(json.loads(line))
            succeeded = closed and self.process.returncode in (0, INTERRUPTED)
            self._display.refresh(summary_in(self.folder) if succeeded else None, closed)
            if closed:
                if not succeeded and not self._cancelled() and self.failure is None:
                    output = "\n".join(self._latest)
                    for file, name in self._written.items():
                        output = output.replace(f"data {file}", name).replace(file, name)
                    self.failure = _command.Error(output, self.process.returncode)
                self.ended.set()

    def _cancelled(self) -> bool:
        """A command that is stopped while it starts has not yet taken over the signal."""
        return self._stopped and self.process.returncode == TERMINATED

    def _show(self, line: str) -> None:
        if self.folder is not None:
            line = _suggestions.in_python(line, self.folder, self._again)
        self._latest.append(line)
        self._display.line(line)
        if self.folder is None and line.startswith(FOLDER_LINE):
            self.folder = self._here / line[len(FOLDER_LINE) :]
        if line.startswith("  dashboard ") or _display.PROGRESS.match(line):
            self.begun.set()

    def _report(self, row: Row) -> None:
        self._display.row(row)
        if self._callback is not None and self.failure is None:
            try:
                self._callback(row)
            except Exception as error:
                self.failure = error
                self.stop()

    def stop(self) -> None:
        self._stopped = True
        # Windows has no signal that would let the run save a checkpoint.
        if sys.platform == "win32" and self.begun.is_set() and not self._closed.is_set():
            _command.call("stop", f"--run={self.folder}")
        else:
            _command.interrupt(self.process)
