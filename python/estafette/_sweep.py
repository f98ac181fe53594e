"""Experiments and searches from Python: the command `sweep`, and its results as rows."""

from __future__ import annotations

import csv
import html
import re
import sys
import time
from pathlib import Path
from typing import TYPE_CHECKING, Callable, Sequence

from . import _activity, _command
from ._options import File, SweepOptions, words
from ._run import Given
from ._training import Row, Training

if TYPE_CHECKING:
    from typing_extensions import Unpack

_FOLDER = re.compile(r"  folder    (.*) \(trials/")
_TEXTS = "state", "variant", "verdict", "note"
_KINDS: dict[str, Callable[[str], object]] = {
    r"-?\d+": int,
    r"-?(\d*\.?\d+([eE][-+]?\d+)?|Infinity)|NaN": float,
    "true|false": "true".__eq__,
}


def sweep(conf: File | None = None, *, wait: bool = True, **options: Unpack[SweepOptions]) -> Sweep:
    """Does what `estafette sweep` does, whose options are the keywords.

    With `wait=False`, it returns once the sweep has begun. An interrupt keeps the trials that have
    ended, and a refusal raises `estafette.Error`.
    """
    given = Given(options)
    arguments = ["sweep", "--plain", *([] if conf is None else [str(conf)]), *words(given.options)]
    trials = _Trials(arguments, given.out, [], given.functions, None, given.written, given.again)
    trials.attend(wait)
    return Sweep(trials.folder or "runs", trials)


class _Trials(Training):
    """Follows the command `sweep`, which has no management to ask."""

    def _show(self, line: str) -> None:
        if found := _FOLDER.match(line):
            self.folder = self._here / found[1]
            self.begun.set()
        elif line.startswith("  resume    "):
            keywords = ["resume=True", f"out={str(self.folder)!r}", *self._again]
            line = f"  resume    estafette.sweep({', '.join(keywords)})"
        super()._show(line)

    def stop(self) -> None:
        self._stopped = True
        _command.interrupt(self.process)

    def _cancelled(self) -> bool:
        # Windows can only kill the command, which costs a sweep no trial that has ended.
        return super()._cancelled() or (self._stopped and sys.platform == "win32")


class Sweep:
    """An experiment or a search by its folder, whether it is going on or has ended."""

    def __init__(self, folder: File, _trials: Training | None = None) -> None:
        self.folder = Path(folder).absolute()
        self._trials = _trials or Training.active_in(self.folder)
        if self._trials is None and not (self.folder / "sweep.json").is_file():
            raise _command.Error(f"{folder} has no sweep.json (expected the folder of a sweep)", 2)

    @property
    def table(self) -> list[Row]:
        """The rows of table.csv so far, the best first. A random search has none."""
        return _rows(self.folder / "table.csv")

    @property
    def curves(self) -> list[Row]:
        """The rows of curves.csv so far: one for each point of each trial that has ended."""
        return _rows(self.folder / "curves.csv")

    @property
    def trials(self) -> list[Row]:
        """The rows of trials.csv so far."""
        return _rows(self.folder / "trials.csv")

    def stop(self) -> Sweep:
        """Ends the trials that are running. `sweep(resume=True, out=...)` begins them again."""
        if trials := Training.active_in(self.folder):
            trials.stop()
        elif _activity.is_locked(self.folder / ".lock"):
            raise _command.Error(
                f"another process runs the sweep in {self.folder} (expected one of this Python);"
                " interrupt it there", 2,
            )
        return self.wait()

    def wait(self) -> Sweep:
        """Until the sweep is over, whoever has started it. An interrupt only ends the wait."""
        self._trials = Training.active_in(self.folder) or self._trials
        if self._trials is not None:
            self._trials.wait()
        while _activity.is_locked(self.folder / ".lock"):
            time.sleep(0.2)
        return self

    def __repr__(self) -> str:
        return f"estafette.Sweep({str(self.folder)!r})"

    def _repr_html_(self) -> str:
        rows, figure = self.table or self.trials, self.folder / "figure.svg"
        lines = [list(row) for row in rows[:1]] + [list(row.values()) for row in rows]
        table = "".join(f"<tr>{''.join(map(_cell, line))}</tr>" for line in lines)
        return f"<table>{table}</table>{figure.read_text('utf-8') if figure.exists() else ''}"


def _cell(value: object) -> str:
    text = f"{value:.5g}" if isinstance(value, float) else "" if value is None else str(value)
    return f"<td>{html.escape(text)}</td>"


def _rows(file: Path) -> list[Row]:
    if not file.exists():
        return []
    with file.open(encoding="utf-8", newline="") as opened:
        heads, *lines = csv.reader(opened)
    columns = [_typed(head, cells) for head, cells in zip(heads, zip(*lines))]
    return [dict(zip(heads, values)) for values in zip(*columns)]


def _typed(head: str, cells: Sequence[str]) -> list[object]:
    """All values of a column have one type, and an empty cell is None."""
    fitting = (
        kind for form, kind in _KINDS.items()
        if head not in _TEXTS and all(re.fullmatch(form, cell) for cell in set(cells) - {""})
    )
    kind = next(fitting, _text)
    return [kind(cell) if cell else None for cell in cells]


def _text(cell: str) -> str:
    """The file puts an apostrophe before a text that a spreadsheet would take for a formula."""
    return re.sub(r"^'(?=[=+@-].)", "", cell)
