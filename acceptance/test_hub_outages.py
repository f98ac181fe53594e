"""Streamed runs through the launcher, with a Hub that fails."""

from __future__ import annotations

import gzip
import json
import random
from pathlib import Path

import pyarrow as pa
import pyarrow.parquet as pq
import pytest

import samples
from faulty_hub import FaultyHub
from joining import join_line, until_pushed
from launcher import Estafette, settings
from runs import RunFolder
from test_engine import invitation

pytestmark = pytest.mark.nightly

CARD = """---
configs:
- {config_name: tables, data_files: "tables/*"}
- {config_name: packed, data_files: "packed/*"}
---
"""
RUN = (
    "--model", samples.STORIES, "--from-scratch", "--context", 64, "--batch", 8, *settings({
        "data.stream": "on", "evaluation.batches": 1, "evaluation.sample": 0}))


@pytest.fixture
def corpus(tmp_path: Path) -> Path:
    folder, draw = tmp_path / "set", random.Random(1)
    for subset in "tables", "packed":
        (folder / subset).mkdir(parents=True)
    (folder / "README.md").write_text(CARD)
    for file in range(32):
        texts = [" ".join(draw.choices(["little", "friend", "wanted"], k=30)) for _ in range(600)]
        table = pa.table({"text": texts})
        pq.write_table(table, folder / f"tables/{file}.parquet", 100, compression="none")
        lines = "".join(json.dumps({"text": text}) + "\n" for text in texts)
        (folder / f"packed/{file}.json.gz").write_bytes(gzip.compress(lines.encode(), 0))
    return folder


def sit_at(machine: Path, hub: FaultyHub, monkeypatch: pytest.MonkeyPatch) -> None:
    own = {"ESTAFETTE_CACHE": str(machine / "cache"), "HF_HUB_DOWNLOAD_TIMEOUT": "2"}
    for variable, value in (hub.environment(machine) | own).items():
        monkeypatch.setenv(variable, value)


def test_faults_and_a_minute_without_the_hub_cost_neither_tokens_nor_bytes(
    estafette: Estafette, tmp_path: Path, corpus: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    sent: list[int] = []
    for fail_one_in in 0, 20:
        with FaultyHub(fail_one_in) as hub:
            hub.publish("org/set", corpus)
            sit_at(tmp_path / f"machine-{fail_one_in}", hub, monkeypatch)
            command = estafette.start(
                "simulate", *RUN, "--data", "org/set:tables", "--data", "org/set:packed",
                "--set", "data.weights=[1,1]", "--workers", 1, "--tokens", 300_000,
                "--out", tmp_path / f"run-{fail_one_in}")
            if sent:
                command.until(lambda: hub.sent > sent[0] / 2, "half of the bytes have come")
                hub.go_down(60)
            command.wait(timeout=600)
            sent.append(hub.sent)

    print(f"bytes {sent}, faults {dict(hub.faults)}")
    assert "for the Hub, because" in command.screen and len(hub.faults) > 3
    assert sent[1] <= 1.1 * sent[0]
    calm, troubled = (RunFolder(tmp_path / f"run-{n}").model() for n in (0, 20))
    assert (calm / "model.safetensors").read_bytes() == (
        troubled / "model.safetensors").read_bytes()


def test_an_invited_node_reads_a_corpus_that_it_names_itself(
    estafette: Estafette, tmp_path: Path, corpus: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    run = RunFolder(tmp_path / "run")
    with FaultyHub(20) as hub:
        hub.publish("org/set", corpus)
        sit_at(tmp_path / "coordinator", hub, monkeypatch)
        train = estafette.start(
            "train", *RUN, "--data", "org/set:tables", "--tokens", 100_000, "--nodes-only",
            "--out", run.path, *invitation(), "--set", "management.port=0")
        line = join_line(train)
        sit_at(tmp_path / "node", hub, monkeypatch)
        node = estafette.start(
            *line, "--workers", 1, "--route", "tls", "--data", "org/set:tables")
        until_pushed(node, run)
        train.wait(timeout=600)
        node.wait()
    assert "comes block by block from org/set:tables@" in node.screen
