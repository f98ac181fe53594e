"""Carries out a plan, and keeps its result."""

from __future__ import annotations

import hashlib
import importlib
import json
import shutil
import sys
import tempfile
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from functools import partial
from pathlib import Path

import torch

import model
import processes
import train
from plan import CONTEXT, Plan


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
        result = self._read(plan, folder, self._run(plan, folder))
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
        return self._cache / f"{name}{',real-time' * plan.real_time}{',curve' * plan.curve}.json"

    def _run(self, plan: Plan, folder: Path) -> int:
        script = [sys.executable, train.__file__]
        arguments = [str(self._text), str(folder)]

        def job(*words: str) -> processes.Job:
            if plan.real_time:
                return processes.command([*script, *words])
            # A fork saves the imports, which take longer than most of these runs.
            importlib.import_module("torchft" if plan.side == "torchft" else "torch._dynamo")
            return partial(train.main, list(words))

        if plan.side == "estafette":
            words = [str(self._launcher), "train", "--workers", str(plan.machines)]
            words += ["--tokens", str(plan.sequences * CONTEXT), "--seed", str(plan.seed)]
            words += [word for setting in self._settings for word in ("--set", setting)]
            jobs = [processes.command([*words, "--", *script, *arguments])]
        else:
            jobs = [job(*arguments, str(machine)) for machine in range(plan.machines)]
        servers = [job("lighthouse")] if plan.side == "torchft" else []
        return processes.run(jobs, servers, folder, 300 + 10 * plan.charged_seconds)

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
        )

    def _loss(self, file: Path) -> float:
        torch.nn.utils.vector_to_parameters(torch.load(file), self._model.parameters())
        return round(model.validate(self._model, self._validation), 5)
