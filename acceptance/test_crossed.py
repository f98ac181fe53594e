"""Features in pairs: each pair trains a model that has learned, or is refused with the reason.

To add a feature, add its value to FACTORS and to a row of IN_CI, and say below what it does.
"""

from __future__ import annotations

import shutil
import signal
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import peft
import psutil
import pytest
import safetensors.torch
import torch
import transformers

import bigram
import oracle
import pairwise
import samples
from joining import join_line
from launcher import Command, Estafette, settings
from machines import Machine, Network
from pairwise import Row
from runs import RunFolder

FACTORS = {
    "model": ["own", "pretrained", "lora-on-chats", "pytorch"],
    "place": ["jvm", "processes", "namespaces", "guests"],
    "strategy": ["async", "sync", "relay", "gossip"],
    "codec": ["none", "8-bit", "fragments"],
    "ending": ["finish", "interrupt", "kill-worker", "kill-server"],
}
#: Every value is in one of these rows. The long tests add rows for the pairs that they lack.
IN_CI = [
    dict(zip(FACTORS, row.split()))
    for row in [
        "own jvm gossip none kill-server",
        "own processes async 8-bit kill-server",
        "own namespaces relay none kill-worker",
        "pretrained jvm sync fragments interrupt",
        "lora-on-chats jvm async 8-bit finish",
        "lora-on-chats processes gossip none finish",
        "pytorch guests async fragments finish",
    ]
]
SERVERLESS = ["relay", "gossip"]
#: Pairs that Estafette refuses, each with a part of the reason that it gives.
REFUSED = [
    ({"strategy": strategy, "codec": codec}, f"one that works with strategy = {strategy}: none")
    for strategy in SERVERLESS
    for codec in FACTORS["codec"][1:]
]

STEP = 64
#: Tokens of a run that is to be disturbed, so that it cannot end before.
ENDLESS = 10**9
INTERRUPTED = 130
WORKERS = {"worker-0", "worker-1"}
NEW_TEXTS = samples.stories(20, seed=1)
#: Models of bytes that begin with random weights.
UNTRAINED = ["own", "pytorch"]


def possible(row: Row) -> bool:
    if any(pair.items() <= row.items() for pair, _ in REFUSED):
        return False
    # In the coordinator's JVM only a PyTorch worker has a process that could be killed alone.
    return (row["place"], row["ending"]) != ("jvm", "kill-worker") or row["model"] == "pytorch"


def jvms(row: Row) -> float:
    """Starting JVMs takes most of a row's time."""
    return (1 if row["place"] == "jvm" else 3) * (1 if row["ending"] == "finish" else 2)


def name(row: Row) -> str:
    return " ".join(row.values())


class Scenario:
    """A run of two workers as a row describes it."""

    def __init__(self, row: Row, coordinator: Estafette, machines: list[Machine]) -> None:
        self.row = row
        self.coordinator = coordinator
        self.machines = machines
        self.folder = RunFolder(coordinator.folder / "run")
        #: What a run trains on, and a resumed one adds. The bigram needs more, but is cheap.
        self.tokens = STEP * (1000 if row["model"] == "pytorch" else 100)
        self.chats = row["model"] == "lora-on-chats"
        self.standby = (
            (row["place"], row["ending"]) == ("processes", "kill-server")
            and row["strategy"] not in SERVERLESS
        )
        self.nodes: list[Command] = []
        self.guests = row["place"] == "guests"
        # Guests get the files from the run; only a PyTorch script reads its own.
        copies = machines if not self.guests or row["model"] == "pytorch" else []
        for machine in [coordinator, *copies]:
            samples.write_text(machine.folder / "text.txt")
            samples.write_chats(machine.folder / "chats.jsonl")
            shutil.copytree(samples.STORIES, machine.folder / "base")

    def _program(self) -> list[object]:
        pytorch = self.row["model"] == "pytorch"
        return ["--", sys.executable, bigram.__file__, "text.txt"] if pytorch else []

    def _files(self, model_option: str) -> list[str]:
        if self.row["model"] == "pytorch":
            return []
        model = [] if self.row["model"] == "own" else [model_option, "base"]
        return ["--data", "chats.jsonl" if self.chats else "text.txt", *model]

    def options(self) -> list[str]:
        """Those that describe the run, and are not repeated when it is resumed."""
        keys: dict[str, object] = {
            "strategy": self.row["strategy"],
            "exchange.codec": self.row["codec"],
            "schedule.warmup": 0,
            "checkpoint.every": "1s",
            "evaluation.every": 1,
            "management.port": 0,
            "channel.mtu": 1408,
        }
        if self.row["model"] != "pytorch":
            keys |= {"model.batch": 2, "model.context": STEP // 2, "evaluation.sample": 8}
        if self.row["model"] == "own":
            keys |= {"model.gpt.layers": 1, "model.gpt.width": 32, "model.gpt.heads": 2}
        if self.chats:
            keys |= {"model.batch": 1, "model.context": 192}
        if self.chats and self.row["place"] != "jvm":
            keys |= {"model.base": "q8_0"}  # Each process or machine has to come by the same base.
        return self._files("--model") + (["--lora"] if self.chats else []) + settings(keys)

    def start(self, tokens: int, *options: str) -> None:
        place = {"jvm": [], "processes": ["--processes"]}.get(self.row["place"])
        if self.guests:
            place = ["--nodes-only", "--invite"]
        elif isinstance(self.coordinator, Machine):
            place = ["--nodes-only", "--host", self.coordinator.address, "--port", "25520"]
        self.train = self.coordinator.start(
            "train", "--plain", "--out", self.folder.path, "--tokens", tokens, *options,
            *(place or []), *(["--standby"] if self.standby else []), *self._program(),
        )
        self.nodes = [self._join(machine) for machine in self.machines]

    def _join(self, machine: Machine) -> Command:
        assert isinstance(self.coordinator, Machine)
        if self.guests:
            join = join_line(self.train)
            return machine.start(*join, "--key", machine.name, "--workers", 1, *self._program())
        return machine.start(
            "node", "--join", f"{self.coordinator.address}:25520", "--key", machine.folder.name,
            "--workers", 1,
            *self._files("--base"), *self._program(),
        )

    def until_both_have_trained(self, since: int = 0) -> None:
        def trained() -> bool:
            assert all(node.process.poll() is None for node in self.nodes), self
            pushes = self.folder.pushes(since)
            enough = sum(push["tokens"] for push in pushes) >= self.tokens
            return enough and {push["worker"] for push in pushes} == WORKERS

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
        tokens = sum(push["tokens"] for push in self.folder.pushes()) + self.tokens
        self.start(tokens, "--resume")
        self.train.wait()
        assert f"resumed from {saved}" in self.train.screen
        assert self.folder.summary()["tokens"] >= tokens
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


@pytest.fixture
def scenario(row: Row, estafette: Estafette, request: pytest.FixtureRequest) -> Iterator[Scenario]:
    if row["place"] in ("namespaces", "guests"):
        network: Network = request.getfixturevalue("network")
        coordinator, hidden = network.add("a"), row["place"] == "guests"
        yield Scenario(row, coordinator, [network.add(n, behind_router=hidden) for n in "bc"])
    else:
        yield Scenario(row, estafette, [])


def case(row: Row) -> Any:
    """A tiny GPT has the kernels of users where one JVM compiles them for both workers."""
    marks = [] if row in IN_CI else [pytest.mark.nightly]
    if row["model"] == "pytorch" or (row["model"] == "own" and row["place"] != "jvm"):
        marks.append(pytest.mark.scalar_kernels)
    return pytest.param(row, id=name(row), marks=marks)


def test_ci_has_every_value() -> None:
    for factor, values in FACTORS.items():
        assert {row[factor] for row in IN_CI} == set(values)


@pytest.mark.parametrize(
    "row", [case(row) for row in [*IN_CI, *pairwise.cover(FACTORS, possible, jvms, IN_CI)]]
)
def test_trains(row: Row, scenario: Scenario) -> None:
    run = scenario
    if row["ending"] == "finish":
        run.start(run.tokens, *run.options())
        run.train.wait()
        assert run.folder.summary()["tokens"] >= run.tokens
        assert run.folder.summary()["worker_restarts"] == 0
    else:
        run.start(ENDLESS, *run.options())
        run.until_both_have_trained()
    if row["ending"] == "interrupt":
        run.interrupt()
        run.resume()
    elif row["ending"] == "kill-worker":
        run.kill_worker()
        run.until_both_have_trained(since=run.until_recorded("'incarnation': 2"))
        run.interrupt()
    elif row["ending"] == "kill-server" and run.standby:
        run.until_saved()
        run.child("server-0").kill()
        run.until_both_have_trained(since=run.until_recorded("server of epoch 2 goes on from"))
        run.interrupt()
    elif row["ending"] == "kill-server":
        run.until_saved()
        run.train.process.kill()
        run.train.wait(-signal.SIGKILL)
        run.resume()

    before, after = losses(row["model"], run.folder.model())
    trivial = letter_entropy(row["model"]) if row["model"] in UNTRAINED else before
    assert after < trivial - 0.1, run
    # A worker that had begun from other weights than the run's would stand out.
    assert max(push["loss"] for push in run.folder.pushes()) < before + 1.5, run


def losses(kind: str, checkpoint: Path) -> tuple[float, float]:
    """The loss on new text before and after the run, as PyTorch and transformers compute it."""
    with torch.no_grad():
        if kind == "pytorch":
            text = new_bytes(kind)
            net = bigram.new_model()
            before = bigram.loss(net, text).item()
            net.load_state_dict(safetensors.torch.load_file(checkpoint / "model.safetensors"))
            return before, bigram.loss(net, text).item()
        load = transformers.AutoModelForCausalLM.from_pretrained
        if kind == "own":
            ids = new_bytes(kind)
            return torch.tensor(256.0).log().item(), load(checkpoint)(ids, labels=ids).loss.item()
        base = load(samples.STORIES)
        if kind == "lora-on-chats":
            chats = samples.chats(10, seed=1)
            before = oracle.answer_loss(base, checkpoint, chats)
            tuned = peft.PeftModel.from_pretrained(base, checkpoint)
            return before, oracle.answer_loss(tuned, checkpoint, chats)
        tokenizer = transformers.AutoTokenizer.from_pretrained(checkpoint)
        ids = torch.tensor(tokenizer("\n".join(NEW_TEXTS)).input_ids[:640]).view(-1, 32)
        return base(ids, labels=ids).loss.item(), load(checkpoint)(ids, labels=ids).loss.item()


def new_bytes(kind: str) -> torch.Tensor:
    """The text on which a model of bytes is measured; our GPT gets a row for each story."""
    if kind == "own":
        return torch.tensor([list(text.encode()[:32]) for text in NEW_TEXTS])
    return torch.tensor(list("\n".join(NEW_TEXTS).encode()))


def letter_entropy(kind: str) -> float:
    """The lowest loss on that text of a model that knows only how frequent each letter is."""
    counts = new_bytes(kind)[..., 1:].flatten().bincount()
    return float(torch.distributions.Categorical(counts / counts.sum()).entropy())


@pytest.mark.parametrize(
    ("row", "reason"),
    [
        pytest.param({key: values[0] for key, values in FACTORS.items()} | pair, why, id=name(pair))
        for pair, why in REFUSED
    ],
)
def test_is_refused_before_the_first_step(row: Row, reason: str, scenario: Scenario) -> None:
    scenario.start(scenario.tokens, *scenario.options())
    assert reason in scenario.train.wait(2).screen
    assert not scenario.folder.path.exists()
