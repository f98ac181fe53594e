"""The PyTorch engine's memory plan at real sizes. With -rP, it prints its figures.

The allowances for CPUs were fitted to two LoRA steps in float32 on two cores of a Zen 3, with the
resident memory of Java and Python added up. Plan and peak were 2.86 and 2.58 GB for SmolLM2-135M at
a context of 512. With random weights and a context of 256, they were 3.01 and 2.72 GB for two
layers of Qwen3-4B, 4.74 and 4.29 for four of Qwen3.5-4B, and 3.78 and 3.47 for four of Gemma 4 E2B.
The output layer stays frozen, since training it fragments a CPU's heap.
"""

from __future__ import annotations

import contextlib
import re
import time
from pathlib import Path
from typing import Any

import psutil
import pytest

import real_sizes
import samples
from launcher import Command, Estafette, settings
from pretrained import Pretrained
from pythons import Faulty, with_python
from runs import RunFolder

pytestmark = pytest.mark.nightly

GIB = 1 << 30

#: The fastest precision of each card, what it reports, and the main memory that a run may use.
MACHINES: dict[str, tuple[str, dict[str, Any], str]] = {
    "RTX 3060": ("bfloat16", dict(memory=12 * GIB, free=11 * GIB), "13GB"),
    "RX 7600": ("bfloat16", dict(memory=8 * GIB, free=7 * GIB, unfused="all"), "13GB"),
    "GTX 1660": ("float32", dict(memory=6 * GIB, free=11 * GIB // 2, unfused="grouped"), "13GB"),
    "Mac": (
        "bfloat16", dict(name="mps", memory=32 * GIB // 3, free=32 * GIB // 3, unfused="all"),
        "13GB"),
}


def peak_of_all_processes(command: Command) -> int:
    """The largest sum of their resident memory, until the command ends."""
    root, peak = psutil.Process(command.process.pid), 0
    while command.process.poll() is None:
        with contextlib.suppress(psutil.NoSuchProcess):
            processes = [root, *root.children(recursive=True)]
            for _ in range(50):
                peak = max(peak, sum(each.memory_info().rss for each in processes))
                time.sleep(0.01)
    return peak


@pytest.mark.parametrize("name, layers, context", [
    ("SmolLM2", 30, 512), ("qwen3_4b", 2, 256), ("qwen3_5_4b", 4, 256), ("gemma4_e2b", 4, 256)])
def test_the_plan_is_a_little_above_the_peak(
    name: str, layers: int, context: int, tmp_path: Path
) -> None:
    if name == "SmolLM2":
        model = Pretrained(real=True).path
    else:
        model = real_sizes.save(tmp_path / name, getattr(real_sizes, name)(layers), random=True)
    with contextlib.closing(Estafette(tmp_path, with_python(tmp_path))) as machine:
        train = machine.start(
            "train", "--model", model, "--data", samples.write_text(tmp_path / "text.txt"),
            "--lora", "--engine", "torch", "--device", "cpu", "--context", context, "--batch", 1,
            "--tokens", 2 * context, "--out", tmp_path / "run",
            *settings({"evaluation.batches": 1, "evaluation.sample": 2, "management.port": 0}))
        measured = peak_of_all_processes(train)
        train.wait()
    planned = RunFolder(tmp_path / "run").summary()["estimated_memory_bytes"]
    print(f"\n| {name} | {planned / 1e9:.2f} | {measured / 1e9:.2f} | {planned / measured:.2f} |")
    assert 1 <= planned / measured <= 1.15


@pytest.mark.parametrize("card", MACHINES)
@pytest.mark.parametrize("name", ["qwen3_5_4b", "gemma4_e2b"])
def test_a_dry_run_says_what_a_card_would_do(name: str, card: str, tmp_path: Path) -> None:
    model = real_sizes.save(tmp_path / name, getattr(real_sizes, name)(), random=False)
    precision, reported, memory = MACHINES[card]
    python = Faulty(tmp_path, cards=[precision], card={"title": card, **reported})
    with contextlib.closing(Estafette(tmp_path, python.prefix)) as machine:
        screen = machine.start(
            "train", "--model", model, "--data", samples.write_text(tmp_path / "text.txt", 5000),
            "--lora", "--context", 1024, "--batch", 4, "--dry-run",
            *settings({"compute.memory": memory})).wait(timeout=600).screen
    print(screen)
    assert re.search(f"device +{card}", screen) and "cannot be traced" not in screen
    assert ("no fused kernel" in screen) == ("unfused" in reported)
    assert ("flash-linear-attention" in screen) == (name == "qwen3_5_4b")
    assert ("lookup tables" in screen) == (name == "gemma4_e2b")
