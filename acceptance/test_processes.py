"""What the screen says about worker processes."""

from __future__ import annotations

from pathlib import Path

import samples
from launcher import Estafette, settings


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
    assert screen.count(f"cannot read data {text}") == 1
    assert "no worker's process can start" in screen
