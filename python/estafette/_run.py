"""Training from Python: a thin layer over the commands, which have all defaults and rules."""

from __future__ import annotations

import json
import sys
import time
import warnings
from pathlib import Path
from typing import TYPE_CHECKING, Any, Mapping

from . import _activity, _command, _display, _inputs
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
    given = Given(options)
    out, keys = given.out, options.get("set") or {}
    if not wait or sys.platform == "win32":
        given.options["set"] = {"management.writes": True, **keys}
    launch = {name: options.get(name) for name in ("nodes_only", "processes", "standby")}
    again = [f"{name}={value!r}" for name, value in launch.items() if value is not None]
    arguments = ["train", "--plain", *([] if conf is None else [str(conf)]), *words(given.options)]
    resumable = [out] if out else []
    if options.get("resume") and not out:
        resumable = [Path(conf or "."), *Path(str(keys.get("run.folder", "runs"))).glob("*")]
        out = Path(conf).absolute() if conf is not None and Path(conf).is_dir() else None
    training = Training(
        arguments, out, resumable, given.functions, callback, given.written, again + given.again)
    training.attend(wait)
    return Run(training.folder or "runs", training)


class Given:
    """The keywords of a call, with files in place of the data and the functions in memory."""

    def __init__(self, options: Mapping[str, Any]) -> None:
        self.options = given = dict(options)
        self.out = Path(given["out"]).absolute() if given.get("out") else None
        self.functions = Functions()
        self.written: dict[str, str] = {}
        self.again: list[str] = []
        inputs = (self.out.parent if self.out else Path("runs").absolute()) / ".inputs"
        for name in "data", "validation":
            if name in given:
                given[name] = _inputs.as_option(name, given[name], inputs)
                if isinstance(given[name], Path) and inputs in given[name].parents:
                    self.written[str(given[name])] = f"{name}=... (whose rows count from 1 here)"
        for name in "reward", "score":
            each = given[name] if isinstance(given.get(name), (list, tuple)) else [given.get(name)]
            if any(map(callable, each)):
                self.again.append(f"{name}=...")
            given[name] = self.functions.as_option(given.get(name), inputs)


class Run:
    """A run by its folder, whether it is going on or has ended."""

    def __init__(self, folder: File, _training: Training | None = None) -> None:
        self.folder = Path(folder).absolute()
        self._training = _training or Training.active_in(self.folder)
        if self._training is None and not (self.folder / "config.conf").is_file():
            raise _command.Error(f"{folder} has no config.conf (expected the folder of a run)", 2)

    @property
    def summary(self) -> Row:
        """The content of summary.json, once the run has ended."""
        if self._is_active():
            raise _command.Error(
                f"the run in {self.folder} is still active (expected one that has ended); call"
                " wait() or stop() first", 2,
            )
        if (summary := summary_in(self.folder)) is None:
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
        if training := self._active_training():
            training.stop()
        elif _activity.await_start(self.folder):
            self._ask("stop")
        return self.wait()

    def wait(self) -> Run:
        """Until the run is over, whoever has started it. An interrupt only ends the wait."""
        if self._active_training() is None:
            while _activity.is_active(self.folder):
                time.sleep(0.2)
        if self._training is not None:
            self._training.wait()
        return self

    def generate(
        self, prompt: str, *, checkpoint: File | None = None, **options: Unpack[GenerateOptions]
    ) -> str:
        """As `estafette generate`. A run whose summary says that it has learned chats answers.

        `checkpoint` is "best", "last" or a checkpoint's folder; by default, the verdict chooses.
        """
        chat = (summary_in(self.folder) or {}).get("fine_tune", {}).get("chat")
        given = {"prompt": prompt, "chat": chat, **options}
        return _command.call("generate", self._model(checkpoint), *words(given)).removesuffix("\n")

    def export(
        self, target: File, *, checkpoint: File | None = None, **options: Unpack[ExportOptions]
    ) -> Path:
        """As `estafette checkpoint export`. `checkpoint` is as for `generate`.

        Without it, a run whose verdict recommends none of its models is refused.
        """
        model = self.folder if checkpoint is None else self._model(checkpoint)
        sys.stderr.write(_command.call("checkpoint", "export", model, target, *words(options)))
        return Path(target)

    def _model(self, checkpoint: File | None) -> Path:
        if checkpoint is None:
            verdict = (self._final_summary() or {}).get("verdict", {})
            checkpoint = "best" if verdict.get("recommended") == "best" else "last"
            if verdict.get("recommended") == "none":
                reasons = "".join(f" {each['text']}" for each in verdict.get("findings", []))
                warnings.warn(
                    f"The verdict of {self.folder} recommends none of its models, so this takes the"
                    f' last one, as checkpoint="last" does without a warning.{reasons}',
                    stacklevel=3,
                )
        if checkpoint in ("best", "last"):
            return self.folder / ("best" if checkpoint == "best" else "checkpoints")
        for folder in self.folder / "checkpoints" / checkpoint, Path(checkpoint):
            if folder.is_dir():
                return folder
        raise _command.Error(
            f'checkpoint={checkpoint!r} (expected "best", "last", or a folder such as those in'
            f" {self.folder / 'checkpoints'})", 2,
        )

    def _active_training(self) -> Training | None:
        """The command that this Python runs in the folder, which may be a later resume."""
        if self._training is None or self._training.ended.is_set():
            self._training = Training.active_in(self.folder) or self._training
        return None if self._training is None or self._training.ended.is_set() else self._training

    def _is_active(self) -> bool:
        return self._active_training() is not None or _activity.is_active(self.folder)

    def _final_summary(self) -> Row | None:
        """While a resumed run goes on, its folder still has the summary from before."""
        return None if self._is_active() else summary_in(self.folder)

    def _ask(self, command: str) -> str:
        return _command.call(command, "--json", f"--run={self.folder}")

    def __repr__(self) -> str:
        return f"estafette.Run({str(self.folder)!r})"

    def _repr_html_(self) -> str:
        page = _display.Page()
        for line in lines_of_metrics(self.folder):
            if b'"progress"' in line:  # Only these have the curves.
                page.row(json.loads(line))
        return page.html(self._final_summary())
