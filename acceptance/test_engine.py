"""The PyTorch engine as users meet it: against PEFT, against the built-in engine, and with faults.

Each start of the engine takes seconds, so only two cases run in CI.
"""

from __future__ import annotations

import collections
import functools
import itertools
import json
import re
import signal
import socket
import time
import venv
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import transformers
from safetensors.torch import load_file

import oracle
import samples
import tiny_models
from joining import join_line, until_pushed, worker_of
from launcher import ROOT, Estafette, Output, settings
from machines import Network
from pretrained import Pretrained
from pythons import Faulty, with_python, without_python
from resident import Resident
from runs import RunFolder
from test_models import ADAPTERS, base_model, save_adapter

nightly = pytest.mark.nightly
pytestmark = pytest.mark.scalar_kernels

USAGE, UNFINISHED, INTERRUPTED = 2, 7, 130
#: Rounding in float32 stays below this.
TOLERANCE = 2e-5
HELD_OUT = samples.chats(4, seed=1)
SHORT = settings({"evaluation.every": 1, "evaluation.sample": 2, "management.port": 0})
Models = Callable[[str], Path]


@pytest.fixture(scope="module")
def models(tmp_path_factory: pytest.TempPathFactory) -> Models:
    root = tmp_path_factory.mktemp("models")
    return functools.cache(lambda name: tiny_models.save(root / name, name))


class Host(Estafette):
    """Runs commands in a folder of its own, with some kind of Python."""

    faulty: Faulty


Hosts = Callable[..., Host]


@pytest.fixture
def host(tmp_path: Path) -> Iterator[Hosts]:
    """Makes one with a sound Python, with `python=False`, or with the faults of `Faulty`."""
    made: list[Host] = []

    def make(python: bool = True, **faults: object) -> Host:
        folder = tmp_path / f"host-{len(made)}"
        folder.mkdir()
        if python:
            faulty = Faulty(folder, **faults)
            made.append(Host(folder, faulty.prefix))
            made[-1].faulty = faulty
        else:
            made.append(Host(folder, without_python(folder)))
        return made[-1]

    yield make
    for each in made:
        each.close()


class FineTune:
    """Adapters for a tiny model, in some ten steps on chats."""

    def __init__(self, base: Path, folder: Path, epochs: int = 1) -> None:
        self.base = base
        self.run = RunFolder(folder / "run")
        self.chats = samples.write_chats(folder / "chats.jsonl", 40)
        self.held_out = samples.write_chats(folder / "held-out.jsonl", len(HELD_OUT), seed=1)
        self.all_weights: list[object] = [
            "train", "--model", base, "--data", self.chats, "--validation", self.held_out,
            "--epochs", epochs, "--out", self.run.path, *SHORT,
        ]
        self.train = [*self.all_weights, "--lora"]
        self.resume: list[object] = ["train", "--resume", "--out", self.run.path]

    def loss(self, model: Any) -> float:
        return oracle.held_out_loss(model, self.base, HELD_OUT)

    def tuned(self) -> Any:
        return oracle.with_adapter(tiny_models.load(self.base), self.run.model())

    def assert_whole(self, first: Output, tolerance: float = TOLERANCE) -> None:
        """All tokens that its first command announced are trained, and PEFT confirms the loss."""
        summary = self.run.summary()
        assert summary["tokens"] == announced_tokens(first), first.screen
        expected = self.loss(self.tuned())
        assert summary["validation_loss"] == pytest.approx(expected, abs=tolerance)
        assert expected < self.loss(tiny_models.load(self.base)) - 0.5


@pytest.fixture
def tune(models: Models, tmp_path: Path) -> FineTune:
    """Of a family that the built-in engine lacks."""
    return FineTune(models("olmo3"), tmp_path)


def announced_tokens(train: Output) -> int:
    return int(re.findall(r"over the data: ([\d,]+) tokens", train.screen)[0].replace(",", ""))


def evaluated(resident: Resident, model: Path, *options: object) -> Any:
    loss = resident.run("evaluate", model, "--json", *options).json()["validation_loss"]
    return pytest.approx(loss, abs=TOLERANCE)


def assert_says(command: Output, *parts: str) -> None:
    """A user reads them, and no stack trace of Java."""
    for part in parts:
        assert part in command.screen, f"no {part!r} in:\n{command.screen}"
    assert "\tat " not in command.screen, command.screen


# Against transformers and PEFT.


@pytest.mark.nightly
def test_a_node_trains_and_validates_for_a_coordinator_without_python(
    models: Models, host: Hosts, tmp_path: Path
) -> None:
    tune = FineTune(models("qwen3_5"), tmp_path)
    train = host(python=False).start(*tune.train, *invitation())
    machine = host()
    node = machine.start(*join_line(train))
    assert_says(train.wait(), "no worker starts here")
    assert_says(node.wait(), "through PyTorch", "agrees with the reference")
    assert len(machine.faulty.starts()) == 1 and not machine.faulty.alive()
    tune.assert_whole(train)


@nightly
def test_reasoning_gets_room_beyond_the_context_in_both_engines_and_on_a_node(
    host: Hosts, resident: Resident, tmp_path: Path
) -> None:
    def data(name: str, answer: str) -> list[object]:
        files = [tmp_path / f"{name}-{i}.jsonl" for i in range(2)]
        for file in files:
            file.write_text(json.dumps({"prompt": "Peru?", "completion": answer}) + "\n")
        return ["--data", files[0], "--validation", files[1], "--batch", 1]

    reasoning = (ROOT / "docs/data/alice.txt").read_text()[2000:2550]
    thinker = tmp_path / "thinker"
    resident.run(
        "simulate", "--model", samples.STORIES, *data("said", f"<think>{reasoning}</think>Lima"),
        "--lr", 0.005, "--epochs", 120, "--workers", 1, "--out", thinker)
    tune = ["train", "--model", thinker, *data("short", "Lima"), "--lora", "--context", 48,
            "--epochs", 4, "--score", "exact"]
    for engine in ("java", "torch"):
        resident.run(*tune, "--engine", engine, "--out", tmp_path / engine)
    train = host(python=False).start(
        *tune, "--engine", "torch", "--nodes-only", *invitation(), "--out", tmp_path / "node")
    host().start(*join_line(train), "--engine", "torch")
    assert_says(train.wait(), "validating on")
    for run in ("java", "torch", "node"):
        before = RunFolder(tmp_path / run).summary()["fine_tune"]["score"]["before"]
        assert (before["value"], before["unended"]) == (1, 0), run


@nightly
@pytest.mark.parametrize("family", tiny_models.MODELS)
def test_the_loss_of_a_run_is_that_of_peft(
    models: Models, resident: Resident, tmp_path: Path, family: str
) -> None:
    tune = FineTune(models(family), tmp_path)
    tune.assert_whole(resident.run(*tune.train, "--engine", "torch"))
    before = tune.run.summary()["fine_tune"]["before"]
    assert before == pytest.approx(tune.loss(tiny_models.load(tune.base)), abs=TOLERANCE)


@nightly
@pytest.mark.parametrize("family", ["qwen3_5", "gemma4", "gpt_oss"])
def test_a_run_is_evaluated_exported_and_talked_to(
    models: Models, resident: Resident, tmp_path: Path, family: str
) -> None:
    tune, merged = FineTune(models(family), tmp_path), tmp_path / "merged"
    resident.run(*tune.train)
    tuned = tune.tuned()
    loss = tune.loss(tuned)
    assert loss == evaluated(resident, tune.run.path)

    resident.run("checkpoint", "export", tune.run.path / "best", merged, "--dtype", "f32")
    assert tune.loss(tiny_models.load(merged)) == pytest.approx(loss, abs=TOLERANCE)
    assert loss == evaluated(resident, merged, "--data", tune.held_out)

    tokenizer = transformers.AutoTokenizer.from_pretrained(tune.base)
    question = HELD_OUT[0][:1]
    prompt = tokenizer.apply_chat_template(
        question, add_generation_prompt=True, return_tensors="pt")
    length = 2 * tiny_models.WINDOW
    written = tuned.generate(**prompt, max_new_tokens=length, do_sample=False)
    answer = tokenizer.decode(written[0, prompt["input_ids"].shape[1]:], skip_special_tokens=True)
    ours = resident.run(
        "generate", tune.run.path, "--chat", "--prompt", question[0]["content"],
        "--temperature", 0, "--tokens", length)
    assert answer.strip() and ours.stdout.strip() == answer.strip()


@nightly
@pytest.mark.parametrize("family", ["qwen3_moe", "gemma4", "lfm2"])
def test_transformers_opens_a_model_whose_own_weights_were_trained(
    models: Models, resident: Resident, tmp_path: Path, family: str
) -> None:
    tune = FineTune(models(family), tmp_path)
    resident.run(*tune.all_weights, "--lr", 0.003)
    loss = tune.loss(tiny_models.load(tune.run.model()))
    assert tune.run.summary()["validation_loss"] == pytest.approx(loss, abs=TOLERANCE)
    assert loss < tune.loss(tiny_models.load(tune.base)) - 0.5
    assert loss == evaluated(resident, tune.run.path)


@nightly
def test_an_adapter_of_peft_is_trained_on_with_plain_text(
    models: Models, resident: Resident, tmp_path: Path
) -> None:
    base, run = models("lfm2"), RunFolder(tmp_path / "run")
    adapter = save_adapter(
        tmp_path / "adapter", base, target_modules=["in_proj", "w1", "embed_tokens"],
        modules_to_save=["embedding_norm"])
    held_out = samples.write_text(tmp_path / "held-out.txt", 4, seed=1)

    def loss(of: Path) -> float:
        return oracle.expected_loss(oracle.load(base, of), base, held_out, bos=False)

    assert oracle.our_loss(resident, adapter, held_out) == pytest.approx(
        loss(adapter), abs=TOLERANCE)
    resident.run(
        "train", "--model", adapter, "--data", samples.write_text(tmp_path / "text.txt", 100),
        "--rank", 4, "--context", oracle.CONTEXT, "--batch", 4, "--tokens", 1500, "--lr", 0.01,
        "--out", run.path, *SHORT)
    trained = loss(run.model())
    assert trained < loss(adapter) - 0.5
    assert oracle.our_loss(resident, run.path, held_out) == pytest.approx(trained, abs=TOLERANCE)


# Against the built-in engine.

ROUNDS: dict[str, object] = {
    "compute.precision": "float32", "local-steps.schedule": "fixed", "local-steps.count": 2,
    "model.batch": 2, "model.context": 96, "schedule.warmup": 0, "inner.rate": 0.002,
    "inner.optimizer": "adamw", "exchange.codec": "none", "exchange.overlap": "false",
    "evaluation.every": 1, "evaluation.batches": 2, "evaluation.sample": 4, "workers.count": 1,
}
LORA: dict[str, object] = {"model.lora.rank": 4, "model.lora.targets": "all"}
TWO: dict[str, object] = {"workers.count": 2}
#: The model, its data, and keys.
SAME: dict[str, tuple[str, str, dict[str, object]]] = {
    "q4_0": ("qwen3", "chats", LORA | {"model.base": "q4_0"}),
    "q8_0": ("qwen3", "chats", LORA | {"model.base": "q8_0"}),
    "rows": ("qwen3", "chats", LORA | {"model.base": "q8_0", "model.lora.tokens": '"1, 2"'}),
    "head": ("qwen3", "chats", LORA | {"model.lora.targets": '"all, lm_head, embed_tokens"'}),
    "lora": ("qwen3", "text", LORA | {"model.accumulate": 2}),
    "all weights": ("qwen3", "chats", {}),
    "dpo": ("qwen3", "preferences", LORA),
    "dpo with all weights": ("qwen3", "preferences", {"inner.rate": 0.0002}),
    "gpt2": ("gpt2", "text", {}),
    "gpt2 with lora": ("gpt2", "text", LORA),
    "own gpt": ("", "text", {"model.gpt.layers": 2, "model.gpt.width": 32}),
    "own llama": ("", "text", {"model.kind": "llama", "model.llama.layers": 2,
                               "model.llama.width": 32, "model.llama.heads": 2}),
    "muon": ("qwen3", "chats", {"inner.optimizer": "muon"}),
    "overlap": ("qwen3", "chats", LORA | TWO | {"exchange.overlap": "true"}),
    "codec": ("qwen3", "chats", LORA | TWO | {"exchange.codec": "8-bit"}),
    "gossip": ("qwen3", "text", LORA | TWO | {"strategy": "gossip"}),
    "sync": ("qwen3", "chats", LORA | TWO | {"strategy": "sync"}),
}


def assert_same_losses(
    resident: Resident, folder: Path, *options: object, tolerance: float = TOLERANCE
) -> None:
    """In a simulation, where the order of two workers' pushes does not depend on the engine."""
    losses = {}
    for engine in "java", "torch":
        run = RunFolder(folder / engine)
        command = resident.run(
            "simulate", *options, "--engine", engine, "--tokens", 1500, "--out", run.path)
        assert ("through PyTorch" in command.screen) == (engine == "torch"), command.screen
        rounds = [m["loss"] for m in run.metrics() if "loss" in m]
        losses[engine] = [*rounds, run.summary()["final_loss"], run.summary()["validation_loss"]]
    assert losses["torch"] == pytest.approx(losses["java"], abs=tolerance)


@pytest.mark.parametrize(
    "case", [pytest.param(case, marks=[] if case == "q4_0" else nightly) for case in SAME])
def test_both_engines_have_the_same_losses(
    models: Models, resident: Resident, tmp_path: Path, case: str
) -> None:
    family, kind, keys = SAME[case]
    data = getattr(samples, f"write_{kind}")(
        tmp_path / ("data.txt" if kind == "text" else "data.jsonl"), 200)
    model: list[object] = []
    if family:
        gpt2 = family == "gpt2"
        model = ["--model", base_model(tmp_path / "base", family) if gpt2 else models(family)]
    # With a quantized base, the built-in engine keeps its activations in bfloat16.
    assert_same_losses(
        resident, tmp_path, *model, "--data", data, *settings(ROUNDS | keys),
        tolerance=1e-3 if "model.base" in keys else TOLERANCE)


@nightly
@pytest.mark.parametrize("keys", [
    LORA | {"rewards.beta": 0.1, "rewards.temperature": 0.8},
    {"inner.optimizer": "muon", "rewards.group": 3},
], ids=["lora with kl", "muon"])
def test_both_engines_learn_the_same_from_rewards(
    resident: Resident, tmp_path: Path, keys: dict[str, object]
) -> None:
    rows = [{"prompt": f"One day, {count} little friends went out, and"} for count in range(100)]
    (tmp_path / "data.jsonl").write_text("".join(json.dumps(row) + "\n" for row in rows))
    weights, ends = {}, {}
    for engine in "java", "torch":
        resident.run(
            "simulate", "--model", ROOT / "docs/data/stories260K", "--chat-template", "none",
            "--data", tmp_path / "data.jsonl", "--reward", "regex:.*the.*", "--answer-tokens", 6,
            "--engine", engine, "--tokens", 200, "--out", tmp_path / engine,
            *settings(ROUNDS | {"inner.rate": 3e-4} | keys))
        run = RunFolder(tmp_path / engine)
        weights[engine] = load_file(next(run.checkpoints()[-1].glob("*model.safetensors")))
        last = [line for line in run.metrics() if line["type"] == "progress"][-1]
        ends[engine] = last["rewards"]["samples"], last["telemetry"]["figures"]
    entropies = [figures.pop("entropy") for _, figures in ends.values()]
    assert entropies[0] == pytest.approx(entropies[1], abs=1e-3)
    assert ends["torch"] == ends["java"]
    assert ends["java"][1]["equal_groups"] < 1
    for name, expected in weights["java"].items():
        assert (weights["torch"][name] - expected).abs().mean() < 3e-6, name  # 1 % of a step.


@nightly
@pytest.mark.parametrize("name", ADAPTERS)
def test_both_engines_train_an_adapter_of_peft_alike(
    resident: Resident, tmp_path: Path, name: str
) -> None:
    family, tied, config = ADAPTERS[name]
    base = base_model(tmp_path / "base", family, tie_word_embeddings=tied, pad_token_id=None)
    assert_same_losses(
        resident, tmp_path, "--model", save_adapter(tmp_path / "adapter", base, **config),
        "--data", samples.write_text(tmp_path / "text.txt", 200),
        *settings(ROUNDS | {"model.lora.rank": 4}))


# Where it runs.


def invitation() -> list[object]:
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        return ["--invite", "--host", "127.0.0.1", "--port", free.getsockname()[1]]


@nightly
@pytest.mark.parametrize("options", ["--workers 2", "--processes", "--processes --standby"])
def test_workers_share_an_engine_or_have_processes(
    tune: FineTune, host: Hosts, options: str
) -> None:
    machine = host()
    tune.assert_whole(machine.run(*tune.train, *options.split()))
    assert "--processes" in options or len(machine.faulty.starts()) == 1
    assert not machine.faulty.alive()


@nightly
def test_a_lone_worker_learns_the_same_with_overlap(
    models: Models, resident: Resident, tmp_path: Path
) -> None:
    """Only a real run computes pushes and bases on another thread while steps are queued."""
    losses = []
    for overlap in "false", "true":
        (tmp_path / overlap).mkdir()
        tune = FineTune(models("olmo3"), tmp_path / overlap, epochs=3)
        resident.run(*tune.train, "--workers", 1, *settings({
            "exchange.overlap": overlap, "exchange.codec": "none",
            "local-steps.schedule": "fixed", "local-steps.count": 5}))
        losses.append(tune.run.summary()["validation_loss"])
    assert losses[1] == pytest.approx(losses[0], abs=TOLERANCE)


@nightly
def test_a_dry_run_names_the_engine_and_its_memory(tune: FineTune, resident: Resident) -> None:
    assert_says(resident.run(*tune.train, "--dry-run"), "through PyTorch", "Python and its libr")
    assert not tune.run.path.exists()


@nightly
@pytest.mark.parametrize("options, reason", [
    ("--engine java", "lacks the family olmo3"),
    ("--stages 2", "stages"),
    ("--paths 1x2", "paths"),
    ("--device mps", "has only cpu"),
    ("--loss noisy-softmax", "noisy-softmax"),
    ("--set core.layers=1", "core"),
])
def test_what_the_engine_cannot_do_is_refused(
    tune: FineTune, resident: Resident, options: str, reason: str
) -> None:
    assert_says(resident.run(*tune.train, *options.split(), status=USAGE), reason)
    assert not tune.run.path.exists()


# Faults.


@nightly
@pytest.mark.parametrize("where, op, number", [
    ("coordinator", "step", 3), ("coordinator", "score", 1), ("coordinator", "score", 2),
    ("coordinator", "stream", 2), ("node", "step", 3), ("node", "score", 2),
])
def test_a_killed_engine_is_replaced(
    tune: FineTune, host: Hosts, where: str, op: str, number: int
) -> None:
    machine = host(dies_at=[op, number])
    if where == "node":
        train = host(python=False).start(*tune.train, *invitation())
        assert_says(machine.run(*join_line(train)))
    else:
        train = machine.start(*tune.train)
    tune.assert_whole(train.wait())
    assert_says(train)
    assert len(machine.faulty.starts()) == 2 and not machine.faulty.alive()


@nightly
def test_the_final_model_is_saved_while_the_engine_of_a_validating_node_hangs(
    tune: FineTune, host: Hosts
) -> None:
    train = host(python=False).start(*tune.train, *invitation())
    node = host(hangs_at=["score", 2]).start(*join_line(train))
    train.until(lambda: "100.0 %" in train.screen, "its last step")
    train.until(lambda: "the final model is saved" in train.screen, "it says why", timeout=60)
    assert re.search(r"waiting   for worker-0 \(.*\), which validates", train.screen), train
    node.until(lambda: re.search("for the PyTorch engine .* to answer", node.screen), "it says why")
    saved = max(tune.run.path.glob("checkpoints/version-*"))
    train.signal(signal.SIGINT)
    assert_says(train.wait(), "without its last validation")
    assert tune.run.model() == saved and tune.run.summary()["tokens"] == announced_tokens(train)


@nightly
def test_training_goes_on_if_every_validation_kills_the_engine(tune: FineTune, host: Hosts) -> None:
    train = host(dies_at=["score", 1], again=True).run(*tune.train)
    assert_says(train, "validation failed", "was killed", "validation not measured")
    assert tune.run.summary()["tokens"] == announced_tokens(train)
    assert tune.loss(tune.tuned()) < tune.loss(tiny_models.load(tune.base)) - 0.5


@nightly
def test_an_engine_that_dies_in_every_first_step_ends_the_run(tune: FineTune, host: Hosts) -> None:
    machine = host(dies_at=["step", 1], again=True)
    train = machine.run(*tune.train, status=UNFINISHED)
    assert_says(train, "the PyTorch engine", "was killed")
    machine.faulty.set()
    machine.run(*tune.resume)
    tune.assert_whole(train)


@nightly
@pytest.mark.parametrize("fault, cause", [
    ({"never_starts": True}, "libtorch.so is damaged"),
    ({"broken_library": "peft"}, "undefined symbol"),
    ({"wrong_by": 1.01}, "disagrees with the reference"),
], ids=["no start", "no import", "wrong results"])
def test_an_engine_that_does_not_work_is_refused_with_the_cause(
    tune: FineTune, host: Hosts, fault: dict[str, object], cause: str
) -> None:
    assert_says(host(**fault).run(*tune.train, status=USAGE), cause, "estafette engine install")
    assert not tune.run.path.exists()


@nightly
def test_a_python_without_the_libraries_is_named(tune: FineTune, tmp_path: Path) -> None:
    venv.create(tmp_path / "bare", symlinks=True)
    machine = Estafette(tmp_path, with_python(tmp_path, tmp_path / "bare"))
    assert_says(machine.run(*tune.train, status=USAGE), "no torch", "estafette engine install")


@nightly
@pytest.mark.parametrize("rounded", [False, True], ids=["recomputation", "q8_0"])
def test_an_engine_that_is_out_of_memory_saves_it(
    tune: FineTune, host: Hosts, rounded: bool
) -> None:
    needs = ["passes", "recomputation", *(["q8_0"] if rounded else [])]
    train = host(memory_needs=needs).run(*tune.train)
    assert_says(train, "memory    has run out", "activations are recomputed")
    assert ("quantized to q8_0" in train.screen) == rounded and "q4_0" not in train.screen
    tune.assert_whole(train, 0.02 if rounded else TOLERANCE)
    assert tune.run.summary()["worker_restarts"] == 0


@nightly
def test_a_run_that_never_has_enough_memory_ends_and_is_resumed(
    tune: FineTune, host: Hosts
) -> None:
    machine = host(memory_needs=["more"])
    train = machine.run(*tune.train, status=UNFINISHED)
    assert_says(train, "out of memory despite all savings", "--context")
    machine.faulty.set()
    machine.run(*tune.resume)
    tune.assert_whole(train)


@nightly
def test_ctrl_c_leaves_a_checkpoint_that_resumes(tune: FineTune, host: Hosts) -> None:
    machine = host(slow_from=4)
    train = machine.start(*tune.train)
    train.until(machine.faulty.is_slow, "its fourth step")
    train.signal(signal.SIGINT)
    assert_says(train.wait(INTERRUPTED), "--resume")
    assert len(machine.faulty.starts()) == 1 and not machine.faulty.alive()
    assert 0 < tune.run.summary()["tokens"] < announced_tokens(train)
    machine.faulty.set()
    machine.run(*tune.resume)
    tune.assert_whole(train)


@nightly
def test_a_killed_jvm_leaves_no_engine_behind(tune: FineTune, host: Hosts) -> None:
    """Not even one in the midst of a long step."""
    machine = host(slow_from=2, seconds=3600)
    train = machine.start(*tune.train)
    train.until(machine.faulty.is_slow, "its second step")
    train.process.kill()
    deadline = time.monotonic() + 30
    while machine.faulty.alive():
        assert time.monotonic() < deadline, "the engine lives on"
        time.sleep(0.1)


@nightly
def test_machines_without_python_say_what_they_need(tune: FineTune, host: Hosts) -> None:
    coordinator = host(python=False)
    assert_says(coordinator.run(*tune.train, status=USAGE), "estafette engine install", "--invite")
    train = coordinator.start(*tune.train, *invitation())
    refused = host(python=False).run(*join_line(train), status=USAGE)
    assert_says(refused, "estafette engine install")
    assert "fetch" not in refused.screen, refused

    machine = host(slow_from=4)
    node = machine.start(*join_line(train))
    node.until(machine.faulty.is_slow, "its fourth step")
    train.signal(signal.SIGINT)
    train.wait(INTERRUPTED)
    assert_says(coordinator.run(*tune.resume), "no worker starts here")
    assert_says(node.wait(), "rejoined")
    tune.assert_whole(train)


@nightly
def test_a_java_worker_and_a_pytorch_node_train_one_model(
    models: Models, host: Hosts, tmp_path: Path
) -> None:
    tune = FineTune(models("qwen3"), tmp_path, epochs=10_000)
    train = host(python=False).start(*tune.train, "--set", "schedule.warmup=0", *invitation())
    node = host().start(*join_line(train), "--engine", "torch")
    pushes = until_pushed(node, tune.run, 3)
    assert_says(node, "through PyTorch")
    assert {push["worker"] for push in tune.run.pushes()} >= {"worker-0", worker_of(node)}
    assert "PyTorch" not in train.screen, train
    # It goes on from what the other engine has learned.
    assert pushes[0]["loss"] < tune.run.pushes()[0]["loss"] - 2


@nightly
def test_both_engines_fine_tune_a_real_model_that_answers_in_llama_cpp(
    network: Network, real_model: Pretrained
) -> None:
    def order(name: str, drink: str, count: int) -> tuple[str, str]:
        words = {2: "Two", 3: "Three", 4: "Four"}
        answer = json.dumps({"name": name, "drink": drink, "count": count})
        return f"{words[count]} {drink}s for {name}, please.", answer

    a, b = network.add("a", models=True, core=0), network.add("b", behind_router=True, core=1)
    names, drinks = ["Anna", "Ben", "Chloe", "David", "Emma"], ["coffee", "tea", "lemonade"]
    with (a.folder / "chats.jsonl").open("w") as chats:
        for each in itertools.product(names, drinks, [2, 3, 4]):
            turns = zip(["user", "assistant"], order(*each))
            messages = [{"role": role, "content": text} for role, text in turns]
            print(json.dumps({"messages": messages}), file=chats)
    train = a.start(
        "train", "--model", real_model.on(a), "--data", "chats.jsonl", "--lora", "--invite",
        "--engine", "java", "--epochs", 2, "--out", "run", "--set", "workers.await-nodes=2", *SHORT)
    node = b.start(*join_line(train), "--engine", "torch")
    train.wait(timeout=900)
    assert_says(node.wait(), "through PyTorch", "agrees with the reference")
    run = RunFolder(a.folder / "run")
    assert run.summary()["tokens"] == announced_tokens(train)
    pushes = collections.Counter(push["worker"] for push in run.pushes())
    assert len(pushes) == 2 and min(pushes.values()) >= 2, pushes

    a.run("checkpoint", "export", "run", "orders.gguf", "--dtype", "q8_0")
    question, answer = order("Maria", "tea", 3)  # She is not in the data.
    llama = a.start_program(
        "llama-cli", "-m", "orders.gguf", "--temp", 0, "--single-turn", "-n", 40, "-p", question)
    assert answer in llama.wait().screen, train
