"""Training from Python: a thin layer over the commands, which have all defaults and rules."""

from __future__ import annotations

import json
import sys
import threading
from pathlib import Path
from typing import TYPE_CHECKING, Any

from . import _command, _display, _inputs
from ._functions import Functions
from ._options import ExportOptions, File, GenerateOptions, TrainOptions, words
from ._training import Callback, Row, Training, lines_of_metrics, summary_in

if TYPE_CHECKING:
    from typing_extensions import Unpack


def train(
    conf: File | None = None, *, wait: bool = True, callback: Callback = None,
    **options: Unpack[TrainOptions],
) -> Run:
    """Does what `estafette train` does, whose options are the keywords.

    With `wait=False`, it returns once the run has begun. `callback` gets each row of metrics.jsonl.
    An interrupt saves a checkpoint, and a refusal raises `estafette.Error`.
    """
    given: dict[str, Any] = dict(options)
    out = Path(given["out"]).absolute() if given.get("out") else None
    inputs = (out.parent if out else Path("runs").absolute()) / ".inputs"
    functions = Functions()
    for name in "data", "validation":
        given[name] = _inputs.as_option(name, given.get(name), inputs)
    for name in "reward", "score":
        given[name] = functions.as_option(given.get(name), inputs)
    if not wait or sys.platform == "win32":
        given["set"] = {"management.writes": True, **(given.get("set") or {})}
    arguments = ["train", "--plain", *([] if conf is None else [str(conf)]), *words(given)]
    resumable = [out] if out else []
    if given.get("resume") and not out:
        runs = Path((given.get("set") or {}).get("run.folder", "runs"))
        resumable = [Path(conf or "."), *runs.glob("*")]
    training = Training(arguments, out, resumable, functions, callback)
    try:
        training.follow(training.ended if wait else training.begun)
    except KeyboardInterrupt:
        training.stop()
        training.follow(training.ended)
        raise
    threading.Thread(target=training.follow, args=[training.ended], daemon=True).start()
    run = Run(training.folder or "runs", training)
    return run.wait() if training.ended.is_set() else run


class Run:
    """A run by its folder, whether it is going on or has ended."""

    def __init__(self, folder: File, _training: Training | None = None) -> None:
        self.folder = Path(folder).absolute()
        self._training = _training
        if _training is None and not (self.folder / "config.conf").is_file():
            raise _command.Error(f"{folder} has no config.conf (expected the folder of a run)", 2)

    @property
    def summary(self) -> Row:
        """The content of summary.json."""
        running = self._training is not None and not self._training.ended.is_set()
        if running or (summary := summary_in(self.folder)) is None:
            raise _command.Error(f"{self.folder} has no summary (expected a run that has ended)", 2)
        return summary

    @property
    def metrics(self) -> list[Row]:
        """The rows of metrics.jsonl so far."""
        return [json.loads(line) for line in lines_of_metrics(self.folder)]

    def status(self) -> Row:
        """What GET /estafette/run answers, while the run goes on."""
        return dict(json.loads(self._ask("status")))

    def pause(self) -> None:
        self._ask("pause")

    def resume(self) -> None:
        """Ends a pause. `train(resume=True, out=...)` continues a run that has stopped."""
        self._ask("resume")

    def stop(self) -> Run:
        """Saves a checkpoint, and ends the run."""
        if self._training is None:
            self._ask("stop")
        else:
            self._training.stop()
        return self.wait()

    def wait(self) -> Run:
        """Until a run that this Python has started is over. An interrupt only ends the wait."""
        if self._training is not None:
            while not self._training.ended.wait(0.2):
                pass  # Windows cannot interrupt a wait without a limit.
            if self._training.failure is not None:
                raise self._training.failure
        return self

    def generate(self, prompt: str, **options: Unpack[GenerateOptions]) -> str:
        """As `estafette generate`. A run whose summary says that it has learned chats answers."""
        chat = (summary_in(self.folder) or {}).get("fine_tune", {}).get("chat")
        given = {"prompt": prompt, "chat": chat, **options}
        return _command.call("generate", self.folder, *words(given)).removesuffix("\n")

    def export(self, target: File, **options: Unpack[ExportOptions]) -> Path:
        """As `estafette checkpoint export`."""
        said = _command.call("checkpoint", "export", self.folder, target, *words(options))
        sys.stderr.write(said)
        return Path(target)

    def _ask(self, command: str) -> str:
        return _command.call(command, "--json", f"--run={self.folder}")

    def __repr__(self) -> str:
        return f"estafette.Run({str(self.folder)!r})"

    def _repr_html_(self) -> str:
        page = _display.Page()
        for row in self.metrics:
            page.row(row)
        return page.html(summary_in(self.folder))
