"""Starts and disturbs the run that some values of the crossed table describe."""

from __future__ import annotations

import json
import shutil
import signal
import sys
from collections.abc import Collection
from pathlib import Path

import psutil

import bigram
import crossed
import samples
from joining import join_line
from launcher import Command, Estafette, settings
from machines import Machine
from pairwise import Row
from runs import Metric, RunFolder

STEP = 64
INTERRUPTED = 130
REGIONS = ["eu", "us"]
#: Two workers learn nothing under the noise of a useful epsilon, so this one protects nobody.
NOISE, BUDGET = 0.0005, 1e12
#: The keys that ask for each value that is a choice of the planner.
KEYS: dict[str, dict[str, object]] = {
    "stages": {"stages.count": 2, "workers.count": 2},
    "core": {},  # Its size depends on the model,
    "weak-workers": {"core.weak-workers": [1]},
    "epochs": {},  # and their number on the data.
    "preferences": {"loss.kind": "dpo", "inner.rate": 0.001},
    "paths": {"paths.modules": "1x2"},
    "async": {"strategy": "async"},
    "sync": {"strategy": "sync"},
    "regions": {
        "strategy": "async",
        "regions.names": json.dumps(REGIONS),
        "regions.pushes": 2,
        # In so short a run, their models can stay so far apart that the run's, which lies between
        # them, has learned nothing. Rounds that follow the timing would make that a matter of luck.
        "regions.merge": 0.75,
        "local-steps.schedule": "fixed",
        "local-steps.count": 2,
    },
    "gossip": {"strategy": "gossip"},
    "relay": {"strategy": "relay"},
    "differential-privacy": {"privacy.epsilon": BUDGET, "privacy.noise": NOISE, "privacy.clip": 4},
    "secure-aggregation": {"privacy.secure-aggregation": "true"},
}
CORES = {"core", "weak-workers"}


def write_files(folder: Path) -> None:
    samples.write_text(folder / "text.txt")
    samples.write_chats(folder / "chats.jsonl")
    samples.write_preferences(folder / "preferences.jsonl")
    shutil.copytree(samples.STORIES, folder / "base")


class Options:
    """What the command line says for some values. Its files are those of write_files."""

    def __init__(self, values: Collection[str], folder: Path = Path()) -> None:
        self.values = set(values)
        self._folder = folder
        self._data = (
            "preferences.jsonl" if "preferences" in values
            else "chats.jsonl" if "lora-on-chats" in values
            else "text.txt"
        )

    def program(self) -> list[object]:
        pytorch = "pytorch" in self.values
        return ["--", sys.executable, bigram.__file__, self._folder / "text.txt"] if pytorch else []

    def files(self, model_option: str) -> list[object]:
        if "pytorch" in self.values:
            return []
        pretrained = self.values & {"pretrained", "lora-on-chats"}
        model = [model_option, self._folder / "base"] if pretrained else []
        return ["--data", self._folder / self._data, *model]

    def length(self, tokens: int) -> list[object]:
        """For at least so many tokens, or for more than a test can wait for."""
        if "epochs" not in self.values:
            return ["--tokens", tokens]
        # A little fewer than the training data has.
        sizes = {"chats.jsonl": 11_000, "preferences.jsonl": 23_000}
        size = 88_000 if "own" in self.values else sizes.get(self._data, 25_000)
        return ["--epochs", min(1000, round(tokens / size, 3))]

    def description(self) -> list[object]:
        """Those that describe the run, and are not repeated when it is resumed."""
        values, lora = self.values, "lora-on-chats" in self.values
        keys: dict[str, object] = {
            "exchange.codec": next((c for c in crossed.FACTORS["codec"] if c in values), "none"),
            "schedule.warmup": 0,
            "checkpoint.every": "1s",
            "evaluation.every": 1,
            "management.port": 0,
            "channel.mtu": 1408,
        }
        for value in sorted(values & KEYS.keys()):
            keys |= KEYS[value]
        if "pytorch" not in values:
            keys |= {"model.batch": 2, "model.context": STEP // 2, "evaluation.sample": 8}
        if "own" in values:
            layers = 2 if values & {"stages", "paths", *CORES} else 1
            keys |= {"model.gpt.layers": layers, "model.gpt.width": 32, "model.gpt.heads": 2}
        if self._data != "text.txt":
            keys |= {"model.batch": 1, "model.context": 192}
        if lora and "jvm" not in values:
            keys |= {"model.base": "q8_0"}  # Each process or machine has to come by the same base.
        if values & CORES:
            # Frozen matrices cannot be sliced.
            keys |= {"core.layers": 1 if "own" in values else 4, "core.width": 1 if lora else 0.75}
        if values & {"namespaces", "guests"}:
            keys.pop("core.weak-workers", None)  # A node says so itself.
            if values & {*crossed.FACTORS["protection"]} - {crossed.USUAL}:
                keys |= {"files.serve-data": "true"}  # A private run would keep it.
        return [*self.files("--model"), *(["--lora"] if lora else []), *settings(keys)]


class Scenario:
    """A run of two workers as a row describes it. With stages, each is a chain of two."""

    def __init__(self, row: Row, coordinator: Estafette, machines: list[Machine]) -> None:
        self.row = row
        self.values = set(row.values())
        self.options = Options(self.values)
        self.coordinator = coordinator
        self.machines = machines
        self.folder = RunFolder(coordinator.folder / "run")
        #: What a run trains on, and a resumed one adds. The bigram needs more, but is cheap.
        self.tokens = STEP * (1000 if row["model"] == "pytorch" else 100)
        if {"own", "finish"} <= self.values and self.values & {"paths", "regions", *CORES}:
            self.tokens *= 3  # A model that is measured gets only some of the steps.
        #: Those who push to the run's own model.
        self.pushers = {f"{'region' if 'regions' in self.values else 'worker'}-{i}" for i in (0, 1)}
        self.standby = (
            (row["place"], row["ending"]) == ("processes", "kill-server")
            and not crossed.refused([*self.values, crossed.STANDBY])
        )
        self.nodes: list[Command] = []
        self.guests = row["place"] == "guests"
        # Guests get the files from the run; only a PyTorch script reads its own.
        copies = machines if not self.guests or row["model"] == "pytorch" else []
        for machine in [coordinator, *copies]:
            write_files(machine.folder)

    def begin(self, tokens: int) -> None:
        self.start(*self.options.length(tokens), *self.options.description())

    def start(self, *options: object) -> None:
        place = {"jvm": [], "processes": ["--processes"]}.get(self.row["place"])
        if self.guests:
            place = ["--nodes-only", "--invite"]
        elif isinstance(self.coordinator, Machine):
            place = ["--nodes-only", "--open", "--host", self.coordinator.address]
            place += ["--port", "25520"]
        self.train = self.coordinator.start(
            "train", "--plain", "--out", self.folder.path, *options,
            *(place or []), *(["--standby"] if self.standby else []), *self.options.program(),
        )
        self.nodes = [self._join(machine) for machine in self.machines]

    def _join(self, machine: Machine) -> Command:
        assert isinstance(self.coordinator, Machine)
        number = self.machines.index(machine)
        own: list[object] = ["--key", machine.name]
        if "stages" not in self.values:
            own += ["--workers", 1]
        if "regions" in self.values:
            own += ["--region-server", REGIONS[number]]
        if "weak-workers" in self.values and number == 1:
            own += ["--core"]
        if self.guests:
            return machine.start(*join_line(self.train), *own, *self.options.program())
        return machine.start(
            "node", "--join", f"{self.coordinator.address}:25520", "--open", *own,
            *self.options.files("--base"), *self.options.program(),
        )

    def pushes(self, since: int = 0) -> list[Metric]:
        """Without those within regions, whose tokens would count twice."""
        pushes = self.folder.pushes(since)
        if "regions" in self.values:
            return [push for push in pushes if push["worker"] in self.pushers]
        return pushes

    def until_both_have_trained(self, since: int = 0) -> None:
        def trained() -> bool:
            assert all(node.process.poll() is None for node in self.nodes), self
            pushes = self.pushes(since)
            enough = sum(push["tokens"] for push in pushes) >= self.tokens
            return enough and {push["worker"] for push in pushes} == self.pushers

        self.train.until(trained, "both workers have trained")

    def until_saved(self) -> None:
        before = self.folder.checkpoints()
        self.train.until(lambda: set(self.folder.checkpoints()) - set(before), "a checkpoint")

    def until_recorded(self, text: str) -> int:
        """Returns the number of the first line of the metrics that has the text."""
        def lines() -> list[int]:
            return [i for i, metric in enumerate(self.folder.metrics()) if text in str(metric)]

        return int(self.train.until(lines, f"the metrics say {text}")[0])

    def interrupt(self) -> None:
        self.train.signal(signal.SIGINT)
        self.train.wait(INTERRUPTED)

    def resume(self) -> None:
        for node in self.nodes:
            node.signal(signal.SIGKILL)
        saved = self.folder.checkpoints()[-1]
        tokens = sum(push["tokens"] for push in self.pushes()) + self.tokens
        self.start("--tokens", tokens, "--resume")
        self.train.wait()
        assert f"resumed from {saved}" in self.train.screen
        # With noise, each worker has its own chats, and the steps follow from their mean size.
        estimated = {"lora-on-chats", "differential-privacy"} <= self.options.values
        assert self.folder.summary()["tokens"] >= (0.99 if estimated else 1) * tokens
        assert self.folder.model() > saved

    def child(self, word: str) -> psutil.Process:
        """A process of the run with that word on its command line."""
        children = psutil.Process(self.train.process.pid).children(recursive=True)
        return next(child for child in children if word in child.cmdline())

    def kill_worker(self) -> None:
        if self.nodes:
            self.nodes[1].signal(signal.SIGKILL)
            self.nodes[1] = self._join(self.machines[1])
        else:
            self.child(bigram.__file__ if self.row["place"] == "jvm" else "process-1").kill()

    def __repr__(self) -> str:
        return "\n".join(map(str, [self.train, *self.nodes]))
