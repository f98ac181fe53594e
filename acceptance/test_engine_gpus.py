"""Commands on machines whose GPUs are played: the real engine reports cards, and its CPU computes.

`EngineChoiceTest` has the cases of the choice itself.
"""

from __future__ import annotations

import re
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from safetensors.torch import load_file, save_file

import samples
from joining import join_line, until_pushed
from launcher import Estafette, settings
from pythons import Faulty, without_python
from runs import RunFolder
from test_engine import invitation

pytestmark = [pytest.mark.nightly, pytest.mark.scalar_kernels]

DEVICE = r"device +.*RTX 4060 \(8 GB\) through PyTorch [\d.]+, in bfloat16; agrees with the ref"
Machines = Callable[..., tuple[Estafette, Faulty]]


@pytest.fixture
def with_cards(tmp_path: Path) -> Iterator[Machines]:
    made: list[Estafette] = []

    def make(*precisions: str) -> tuple[Estafette, Faulty]:
        python = Faulty(tmp_path, cards=list(precisions))
        made.append(Estafette(tmp_path, python.prefix))
        return made[-1], python

    yield make
    for each in made:
        each.close()


@pytest.fixture
def bare(tmp_path: Path) -> Iterator[Estafette]:
    """A machine with neither a GPU nor Python."""
    folder = tmp_path / "bare"
    folder.mkdir()
    machine = Estafette(folder, without_python(folder))
    yield machine
    machine.close()


def fine_tune(folder: Path) -> list[object]:
    return [
        "train", "--model", samples.STORIES, "--data", samples.write_text(folder / "text.txt"),
        "--lora", "--context", 32, "--tokens", 1_000_000_000, "--out", folder / "run",
        *settings({"model.batch": 2, "evaluation.sample": 2, "management.port": 0}),
    ]


def test_each_of_two_cards_gets_a_process(with_cards: Machines, tmp_path: Path) -> None:
    machine, python = with_cards("bfloat16", "bfloat16")
    train = machine.start(*fine_tune(tmp_path), "--processes")
    train.until(lambda: python.stepped_on() == {"cuda:0", "cuda:1"}, "both cards train", 600)
    assert re.search(DEVICE, train.screen) and "caution" not in train.screen, train
    # Two for the proofs, one for the server, and one for each worker.
    assert len(python.starts()) <= 5
    assert "device=auto" in (tmp_path / "run" / "config.conf").read_text()


def test_a_card_does_not_vouch_for_another_of_its_model(with_cards: Machines) -> None:
    machine, python = with_cards("float32")
    generate = ["generate", samples.STORIES, "--tokens", 1, "--engine", "torch", "--device", "cuda"]
    for uuid, factor in ("a", 1), ("b", 1.01), ("a", 1):
        python.set(cards=["float32"], card={"uuid": uuid}, wrong_by=factor)
        command = machine.run(*generate)
        assert ("disagrees with the reference" in command.screen) == (uuid == "b")


def test_a_node_takes_its_card(with_cards: Machines, bare: Estafette, tmp_path: Path) -> None:
    train = bare.start(*fine_tune(tmp_path), "--nodes-only", *invitation())
    machine, python = with_cards("bfloat16")
    node = machine.start(*join_line(train))
    until_pushed(node, RunFolder(tmp_path / "run"))
    assert re.search(DEVICE, node.screen) and python.stepped_on() == {"cuda:0"}, node


def test_a_model_that_overflows_goes_on_in_float32(with_cards: Machines, tmp_path: Path) -> None:
    model = shutil.copytree(samples.STORIES, tmp_path / "large-activations")
    weights = load_file(samples.STORIES / "model.safetensors")
    for side, factor in {"up": 2.0**17, "down": 2.0**-17}.items():
        weights[f"model.layers.1.mlp.{side}_proj.weight"] *= factor
    save_file(weights, model / "model.safetensors")
    machine, python = with_cards("float16")
    train = machine.run(
        "train", "--model", model, "--data", samples.write_text(tmp_path / "text.txt"), "--lora",
        "--context", 32, "--tokens", 2000, "--out", tmp_path / "run",
        *settings({"evaluation.sample": 2, "management.port": 0}))
    assert train.screen.count("overflows in float16") == 1 and "diverged" not in train.screen, train
    assert RunFolder(tmp_path / "run").summary()["tokens"] >= 2000 and len(python.starts()) == 1
    story = machine.run("generate", model, "--prompt", "Once upon", "--temperature", 0)
    assert "overflows in float16" in story.screen and " a time" in story.screen, story


def test_an_option_that_gives_nan_is_dropped(with_cards: Machines, tmp_path: Path) -> None:
    machine, python = with_cards("float32")
    python.set(cards=["float32"], bad_options=["fused attention"])
    train = machine.run(
        "train", "--model", samples.STORIES, "--data", samples.write_text(tmp_path / "text.txt"),
        "--lora", "--context", 32, "--tokens", 2000, "--out", tmp_path / "run",
        *settings({"evaluation.sample": 2, "management.port": 0}))
    assert train.screen.count("not finite with fused attention") == 1, train
    assert "diverged" not in train.screen and len(python.starts()) == 1, train


def test_the_proof_leaves_room_in_every_precision(with_cards: Machines) -> None:
    machine, _ = with_cards("bfloat16", "float16")
    report = machine.start("doctor", "--self-test").wait(timeout=600).screen
    for precision, tolerance in {"float32": 1e-3, "float16": 3e-2, "bfloat16": 1e-1}.items():
        row = rf"cuda:.*PyTorch.* in {precision}: loss off by (\S+), gradient by (\S+); "
        errors = re.search(row, report)
        assert errors, report
        assert float(errors[1]) < tolerance / 40 and float(errors[2]) < tolerance / 4, report


def test_the_self_test_reports_on_a_model_that_does_not_fit(with_cards: Machines) -> None:
    machine, python = with_cards("float32")
    python.set(cards=["float32"], memory_needs=["more"])
    doctor = machine.start("doctor", "--self-test", "--model", samples.STORIES)
    report = doctor.wait(status=1, timeout=600).screen
    for row in "planned memory .* on a GPU", "peak on GPU", "precision +float32", "BAD +training":
        assert re.search(row, report), report
    assert "out of memory despite all savings" in report and str(samples.STORIES) not in report
