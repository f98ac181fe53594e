"""A member trains behind a line with a short queue, which also loses packets at random."""

from __future__ import annotations

import signal
from pathlib import Path

import pytest

import samples
from joining import until_pushed
from launcher import Estafette, settings
from machines import Link, Network
from runs import RunFolder

pytestmark = [pytest.mark.nightly, pytest.mark.scalar_kernels]

INTERRUPTED = 130
#: 1.3 million parameters, so a push and its answer each overflow the queue many times.
GPT = settings({
    "model.gpt.layers": 2, "model.gpt.heads": 4, "model.gpt.width": 224, "model.context": 8,
    "model.batch": 2, "local-steps.count": 2, "exchange.codec": "none", "evaluation.sample": 0,
    "evaluation.batches": 1, "management.port": 0,
})


@pytest.mark.parametrize("loss", [0, 0.01])
def test_a_member_stays_and_little_is_sent_in_vain(
    network: Network, estafette: Estafette, tmp_path: Path, loss: float
) -> None:
    keys = tmp_path / "keys"
    estafette.run("keys", "create", "--out", keys)
    desktop = network.add("desktop")
    laptop = network.add("laptop", link=Link(20, 50, queue_ms=10, loss=loss))
    run = RunFolder(desktop.folder / "run")
    train = desktop.start(
        "train", "--data", samples.write_text(desktop.folder / "text.txt"), "--tokens", 10**6,
        "--nodes-only", "--workers", 1, "--out", run.path, "--keys", keys,
        "--host", desktop.address, "--port", 25520, *GPT,
    )
    node = laptop.start(
        "node", "--join", f"{desktop.address}:25520", "--keys", keys, "--workers", 1)
    until_pushed(node, run, count=6)
    train.signal(signal.SIGINT)
    train.wait(INTERRUPTED)
    assert "over UDP" in node.screen and "lost" not in train.screen
    packets = laptop.traffic()[0] / 1400
    assert 0 < laptop.dropped() < 0.1 * packets
