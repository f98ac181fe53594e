"""Carries out a plan, and keeps its result."""

from __future__ import annotations

import hashlib
import importlib
import json
import shutil
import sys
import tempfile
from collections.abc import Sequence
from contextlib import AbstractContextManager, nullcontext
from dataclasses import asdict, dataclass
from functools import partial
from pathlib import Path

import torch

import lines
import model
import processes
import train
from plan import CONTEXT, STEP_SECONDS, Plan

PORT = 25520


@dataclass(frozen=True)
class Result:
    loss: float
    seconds: float
    sequences: list[int]
    """The work that each machine did."""
    curve: list[tuple[float, float]]
    """Pairs of seconds and validation loss, of which the last is the final one."""
    peak_memory_mb: int | None
    late_seconds: float | None
    """The most that one machine's steps overran their times in all. A busy computer raises it."""
    seconds_for_all: float | None = None
    """On shaped lines, the time until every machine has the final model."""


class Runs:
    """The runs on one text. Only Estafette's are repeated when the cache has their result."""

    def __init__(self, text: Path, cache: Path, launcher: Path, settings: Sequence[str]) -> None:
        self._text = text
        self._cache = cache / hashlib.sha256(text.read_bytes()).hexdigest()[:16]
        self._cache.mkdir(parents=True, exist_ok=True)
        self._launcher = launcher
        self._settings = settings
        # OpenMP's threads would not survive a fork.
        torch.set_num_threads(1)
        self._model = model.GPT()
        self._validation = model.read(text)[1]

    def cached(self, plan: Plan) -> Result | None:
        file = self._file(plan)
        return Result(**json.loads(file.read_text())) if file.exists() else None

    def result(self, plan: Plan) -> Result:
        if plan.side != "estafette" and (cached := self.cached(plan)):
            return cached
        folder = Path(tempfile.mkdtemp(prefix=f"{plan.side}-", dir=self._cache))
        (folder / "plan.json").write_text(json.dumps(asdict(plan)))
        with self._machines(plan) as machines:
            memory = self._run(plan, folder, machines)
        result = self._read(plan, folder, memory)
        print(f"{self._file(plan).stem}: {result.loss:.4f} in {result.seconds:.1f} s", flush=True)
        if plan.side == "estafette":
            print(f"its output and its run folder are in {folder}", flush=True)
        else:
            (folder / "result.json").write_text(json.dumps(asdict(result)))
            (folder / "result.json").replace(self._file(plan))
            shutil.rmtree(folder)
        return result

    def _file(self, plan: Plan) -> Path:
        name = f"{plan.side},steps={plan.steps},seed={plan.seed},rate={plan.rate}"
        if plan.side == "torchft":
            name += f",round={plan.round_steps},outer={plan.outer_rate}"
            name += f",momentum={plan.outer_momentum}"
        if plan.cost:
            name += f",cost={plan.cost},fragments={plan.fragments}"
            name += f",overlap={plan.overlap},keep={plan.keep}"
        return self._cache / f"{name}{',real-time' * plan.real_time}{',curve' * plan.curve}.json"

    def _machines(self, plan: Plan) -> AbstractContextManager[list[list[str]]]:
        """Gives the words that run a command on each machine."""
        if not plan.has_lines:
            return nullcontext([[]] * plan.machines)
        size = 4 * sum(tensor.numel() for tensor in self._model.parameters())
        return lines.machines(plan.machines, 2 * size / (plan.cost * STEP_SECONDS))

    def _run(self, plan: Plan, folder: Path, machines: list[list[str]]) -> int:
        script = [sys.executable, train.__file__]
        arguments = [str(self._text), str(folder)]

        def job(machine: int, *words: str) -> processes.Job:
            if plan.real_time:
                return processes.command([*machines[machine], *script, *words])
            # A fork saves the imports, which take longer than most of these runs.
            importlib.import_module("torchft" if plan.side == "torchft" else "torch._dynamo")
            return partial(train.main, list(words))

        if plan.side == "estafette":
            commands = zip(machines, self._launchers(plan))
            jobs = [processes.command([*on, *c, "--", *script, *arguments]) for on, c in commands]
        else:
            jobs = [job(machine, *arguments, str(machine)) for machine in range(plan.machines)]
        servers = [job(0, "lighthouse", str(folder))] if plan.side == "torchft" else []
        return processes.run(jobs, servers, folder, 300 + 10 * plan.charged_seconds)

    def _launchers(self, plan: Plan) -> list[list[str]]:
        """Returns the coordinator's command, and those of the nodes if there are any."""
        launcher = str(self._launcher)
        words = [launcher, "train", "--tokens", str(plan.sequences * CONTEXT)]
        words += ["--seed", str(plan.seed)]
        words += [word for setting in self._settings for word in ("--set", setting)]
        if not plan.has_lines:
            return [[*words, "--workers", str(plan.machines)]]
        words += ["--workers", "1", "--host", lines.address(0), "--port", str(PORT), "--open"]
        words += ["--set", f"workers.await-nodes={plan.machines}"]
        node = [launcher, "node", "--join", f"{lines.address(0)}:{PORT}", "--workers", "1"]
        return [words, *[[*node, "--open"]] * (plan.machines - 1)]

    def _read(self, plan: Plan, folder: Path, memory: int) -> Result:
        machines = [json.loads(file.read_text()) for file in sorted(folder.glob("machine-*.json"))]
        starts = (folder / "ready").stat().st_size if plan.machines > 1 else 1
        if not starts == len(machines) == plan.machines:
            raise RuntimeError(
                f"{starts} scripts started and {len(machines)} finished (expected {plan.machines}"
                f" each); read the logs in {folder}"
            )
        began = min(machine["began"] for machine in machines if machine["began"])
        elapsed = max(machine["ended"] for machine in machines) - began
        seconds = elapsed if plan.real_time else plan.charged_seconds
        points = sorted((float(file.stem), file) for file in folder.glob("*.point"))
        if plan.has_lines and plan.side == "estafette":
            # The first machine has just validated the final model. The others still download it.
            seconds = points.pop()[0] - began
        if plan.real_time:
            times = [moment - began for moment, _ in points]
        else:
            times = [seconds * (i + 1) / (len(points) + 1) for i in range(len(points))]
        files = [file for _, file in points] + [folder / "final.pt"]
        curve = [(round(t, 2), self._loss(file)) for t, file in zip([*times, seconds], files)]
        late = round(max(machine["late_seconds"] for machine in machines), 2)
        return Result(
            loss=curve[-1][1],
            seconds=curve[-1][0],
            sequences=[machine["sequences"] for machine in machines],
            curve=curve,
            peak_memory_mb=round(memory / 1e6) if plan.real_time else None,
            late_seconds=late if plan.real_time else None,
            seconds_for_all=round(elapsed, 2) if plan.has_lines else None,
        )

    def _loss(self, file: Path) -> float:
        torch.nn.utils.vector_to_parameters(torch.load(file), self._model.parameters())
        return round(model.validate(self._model, self._validation), 5)
