"""What worker processes get, and what the screen says about them."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest

import samples
from launcher import ROOT, Estafette, settings

pytestmark = pytest.mark.scalar_kernels


def test_a_process_that_cannot_start_shows_its_cause_and_ends_the_run(
    estafette: Estafette, tmp_path: Path
) -> None:
    text = samples.write_text(tmp_path / "text.txt")
    train = estafette.start(
        "train", "--plain", "--processes", "--workers", 1, "--data", text, "--tokens", 10**9,
        *settings({"model.gpt.layers": 1, "model.gpt.width": 32, "management.port": 0}),
    )
    # The coordinator has read the text by now, and no worker gets as far without it.
    train.until(lambda: "  data  " in train.screen, "the data is read")
    text.unlink()
    screen = train.wait(7).screen
    assert "ended with status 2" in screen
    # Which of the two it is depends on whether the coordinator had taken the file's digest.
    causes = f"cannot read data {text}", "text.txt has changed on the coordinator"
    assert sum(map(screen.count, causes)) == 1
    assert "no worker's process can start" in screen


@pytest.mark.nightly
def test_scripts_in_processes_get_a_gpu_each(
    estafette: Estafette, tmp_path: Path
) -> None:
    report = 'echo "$CUDA_VISIBLE_DEVICES" > gpu-$ESTAFETTE_INDEX; exec "$@"'
    train = estafette.start(
        "train", "--plain", "--processes", "--device", "cuda:3,cuda:5", "--tokens", 10**9,
        *settings({"management.port": 0}),
        "--", "sh", "-c", report, "sh", sys.executable, ROOT / "python/examples/linear.py",
    )
    second = tmp_path / "gpu-1"
    train.until(lambda: second.exists() and second.read_text(), "the second script starts")
    assert second.read_text() == "5\n"
