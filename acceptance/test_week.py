"""A tiny model goes through the blocks, the pushes and the faults of a week of pre-training."""

from __future__ import annotations

import json
import os
import re
import shlex
import signal
import subprocess
import time
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

import pytest

import numbered
from faulty_hub import FAULTS, FaultyHub
from joining import join_line, worker_of
from launcher import Command, Estafette, settings
from runs import Metric, RunFolder

pytestmark = pytest.mark.nightly

CONTEXT, BATCH = 32, 2
PUSHES = 100_000
#: Each push has one step.
TOKENS = PUSHES * CONTEXT * BATCH
#: 2.7 billion tokens of FineWeb-Edu's sample, as in the first example of docs/pretraining.md.
BLOCKS = 1_000
DOCUMENTS_OF_GROUP = 180
DISK = "48m"
#: The windows of the rounds that may be under way when a checkpoint is written or a node dies.
UNDER_WAY = 8 * BATCH


def tokens_of(checkpoint: Path) -> int:
    return int(json.loads((checkpoint / "manifest.json").read_text())["attributes"]["tokens"])


@dataclass
class Week:
    """Starts the coordinator again and again, and keeps the windows that stay in the model."""

    estafette: Estafette
    monkeypatch: pytest.MonkeyPatch
    run: RunFolder
    train: Command = field(init=False)
    windows: list[bytes] = field(default_factory=list)
    memory: list[int] = field(default_factory=list)
    _log: Path = field(init=False)
    _first: int = 0

    def start(self, *arguments: object) -> None:
        self._log = self.estafette.folder / f"windows-{time.monotonic_ns()}"
        self.monkeypatch.setenv("TRAINED_WINDOWS", str(self._log))
        self.train = self.estafette.start(*arguments)

    def tokens(self) -> int:
        return self._first + (self._log.stat().st_size if self._log.exists() else 0)

    def until(self, share: float) -> None:
        self.train.until(lambda: self.tokens() >= share * TOKENS, f"{share:.0%}", timeout=900)

    def end(self, number: int, status: int | None = None) -> None:
        self.memory.append(self.train.peak_memory())
        self.train.signal(number)
        self.train.wait(status)

    def keep(self, checkpoint: Path) -> None:
        """The run goes on from that checkpoint, so the windows that came after it are undone."""
        count = max(0, tokens_of(checkpoint) - self._first - UNDER_WAY * CONTEXT)
        log = self._log.read_bytes()[:count]
        self.windows += [log[at:at + CONTEXT] for at in range(0, len(log), CONTEXT)]
        self._first = tokens_of(checkpoint)

    def visit(self, share: float, number: int) -> None:
        """A node with a cache of its own joins, and goes at that share of the run."""
        with self.monkeypatch.context() as other:
            other.setenv("ESTAFETTE_CACHE", str(self.estafette.folder / "node"))
            node = self.estafette.start(*join_line(self.train), "--workers", 1, "--threads", 1)
        worker_of(node)
        self.until(share)
        node.signal(number)
        node.wait(None)
        assert number == signal.SIGKILL or re.search(r"trained +[1-9]", node.screen), node


@pytest.fixture
def disk(tmp_path: Path) -> Iterator[Path]:
    if os.geteuid() != 0:
        pytest.skip("mounting a small disk needs root")
    folder = tmp_path / "disk"
    folder.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={DISK}", "tmpfs", folder], check=True)
    yield folder
    subprocess.run(["umount", "--lazy", folder], check=True)


def speed(points: list[Metric], first: float, last: float) -> float:
    """Tokens a second between these shares of the run."""
    part = [p for p in points if first * TOKENS <= p["tokens"] <= last * TOKENS]
    return float(
        (part[-1]["tokens"] - part[0]["tokens"]) / (part[-1]["seconds"] - part[0]["seconds"]))


def test_a_week_loses_nothing(
    estafette: Estafette, disk: Path, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.delenv("ESTAFETTE_OPTS")
    estafette.run("compile", Path(__file__).with_name("TrainedWindows.java"), "--to", "classes")
    monkeypatch.setenv("ESTAFETTE_CLASSPATH", str(tmp_path / "classes"))
    monkeypatch.setenv("ESTAFETTE_CACHE", str(disk / "cache"))
    week = Week(estafette, monkeypatch, RunFolder(disk / "run"))
    # A request without an answer costs a timeout, and the run has thousands of faults.
    with FaultyHub(20, [fault for fault in FAULTS if fault != "silent"]) as hub:
        hub.publish("org/web", numbered.save_parquet(
            tmp_path / "web", "web", 26, 200, DOCUMENTS_OF_GROUP))
        hub.publish("org/code", numbered.save_compressed(tmp_path / "code", "code", 64, 4_300))
        for name, value in hub.environment(tmp_path / "home").items():
            monkeypatch.setenv(name, value)
        began = time.monotonic()
        week.start(
            "train", "--model", numbered.save_model(tmp_path / "tiny"), "--from-scratch",
            "--data", "org/web", "--data", "org/code", "--out", week.run.path, "--workers", 1,
            "--threads", 1, "--context", CONTEXT, "--batch", BATCH, "--tokens", TOKENS * 3 // 4,
            "--lr", 0.003, *settings({
                "data.weights": "[4, 1]", "data.transform": "TrainedWindows",
                "data.validation": 0.01, "local-steps.count": 1, "checkpoint.every": "3s",
                "local-steps.schedule": "auto",
                "evaluation.batches": 8, "evaluation.sample": 0, "management.port": 0}))
        week.until(0.11)
        week.visit(0.17, signal.SIGINT)
        hub.go_down(60)
        week.until(0.22)
        week.visit(0.28, signal.SIGKILL)
        week.until(0.35)
        week.end(signal.SIGKILL)
        week.keep(week.run.checkpoints()[-1])

        week.start("train", "--resume", week.run.path)
        week.until(0.5)
        week.end(signal.SIGINT)
        healthy = week.run.checkpoints()[-1]
        diverged = estafette.run(
            "train", "--resume", week.run.path, "--lr", 300,
            "--tokens", tokens_of(healthy) + TOKENS // 50, *settings({"inner.optimizer": "sgd"}),
            status=None)
        back = shlex.split(re.findall(r"go back .*?estafette (train .*)", diverged.screen)[-1])
        checkpoint = Path(back[back.index("--resume") + 1])
        assert tokens_of(healthy) - TOKENS // 50 < tokens_of(checkpoint) <= tokens_of(healthy)
        week.keep(checkpoint)

        # The copy is extended, and takes so much of the small source that it must be counted.
        week.run = RunFolder(Path(back[back.index("--out") + 1]))
        week.start(*back, "--tokens", TOKENS * 5 // 4, *settings({"data.weights": "[2, 1]"}))
        week.until(0.6)
        week.visit(0.7, signal.SIGINT)
        week.until(0.8)
        week.end(signal.SIGINT)
        week.keep(week.run.checkpoints()[-1])

        week.start("train", "--resume", week.run.path, "--tokens", TOKENS)
        week.until(0.99)
        week.memory.append(week.train.peak_memory())
        week.train.wait()
        week.keep(week.run.model())

    seen = Counter(document for window in week.windows for document in numbered.documents(window))
    web = [number for source, number in seen if source == "web"]
    blocks = len({number // DOCUMENTS_OF_GROUP for number in web}) // numbered.GROUPS_OF_BLOCK
    points = [m for m in week.run.metrics() if m["type"] == "progress"]
    rates = [(p["tokens"], p.get("telemetry", {}).get("learning_rate")) for p in points]
    stable = [rate for tokens, rate in rates if rate is not None and 0.1 < tokens / TOKENS < 0.78]
    summary = week.run.summary()
    folder = sum(
        file.stat().st_size for file in week.run.path.rglob("*")
        if file.is_file() and "checkpoints" not in file.parts)
    cached = len(list((disk / "cache/blocks").iterdir()))
    print(
        f"{time.monotonic() - began:.0f} s, {summary['pushes']}, {blocks} blocks of web",
        f"{cached} blocks are left in the cache",
        f"{len(week.windows):,} windows, of which {len(set(week.windows)):,} differ",
        f"{seen.total():,} documents, of which {len(seen):,} differ; {len(web):,} of web",
        f"tokens/s: {speed(points, 0, 0.1):.0f} in the first tenth, {speed(points, 0.9, 1):.0f} in"
        " the last",
        f"peak memory of each coordinator: {[size >> 20 for size in week.memory]} MiB",
        f"folder without checkpoints: {folder / 1e6:.1f} MB",
        f"Hub: {hub.sent / 1e6:.0f} MB, {dict(hub.requests)}, faults {dict(hub.faults)}",
        week.train.screen[-1500:], sep="\n")

    assert summary["pushes"]["accepted"] + summary["pushes"]["merged"] >= PUSHES
    assert blocks >= BLOCKS > cached
    assert len(week.windows) >= TOKENS // CONTEXT - 4 * UNDER_WAY
    # Only the last round of the killed node is trained again.
    assert len(week.windows) - len(set(week.windows)) <= UNDER_WAY
    # The last window of a block overlaps the one before it.
    assert seen.total() - len(seen) <= (blocks + 64) * CONTEXT // numbered.DOCUMENT_TOKENS
    assert len(web) / len(seen) == pytest.approx((4 / 5 + 2 / 3) / 2, abs=0.02)
    assert min(stable) == pytest.approx(0.003) and max(stable) <= 2 * 0.003
    assert rates[-1][1] < 0.0003
