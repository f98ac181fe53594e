"""A sweep that is interrupted, killed and resumed, and one of real runs."""

from __future__ import annotations

import csv
import os
import signal
from pathlib import Path

import pytest

import samples
from launcher import Estafette, settings

pytestmark = [pytest.mark.nightly, pytest.mark.scalar_kernels]

CONFIGURATION = """estafette {
  recipe = async-local-sgd
  tokens = 6400
  model { kind = mlp, batch = 16, mlp.hidden = [8] }
  data { kind = mixture, mixture = async-local-sgd-small }
}"""


def trials(folder: Path) -> list[dict[str, str]]:
    """The table, without what depends on the machine's speed."""
    with (folder / "trials.csv").open(newline="") as table:
        return [{**row, "real_seconds": ""} for row in csv.DictReader(table)]


def test_a_sweep_that_was_interrupted_and_killed_has_the_trials_of_an_undisturbed_one(
    estafette: Estafette,
) -> None:
    conf = estafette.folder / "small.conf"
    conf.write_text(CONFIGURATION)
    sweep = ["sweep", conf, "--range", "inner.rate=log:1e-4..0.1", "--range", "grace.window=0..2s"]
    estafette.run(*sweep, "--trials", 4, "--out", "whole")
    folder = estafette.folder / "parts"

    first = estafette.start(*sweep, "--trials", 3, "--out", folder)
    first.until((folder / "trials/2.log").exists, "its second trial")
    first.signal(signal.SIGINT)
    assert "sweep --resume" in first.wait(130).screen

    conf.write_text(CONFIGURATION.replace("6400", "64"))
    second = estafette.start("sweep", "--resume", "--out", folder)
    second.until((folder / "trials/3/config.conf").exists, "its third trial")
    second.process.send_signal(signal.SIGSTOP)
    assert "in use" in estafette.run("sweep", "--resume", "--out", folder, status=2).screen
    second.process.kill()
    second.wait(None)

    estafette.run("sweep", "--resume", "--out", folder, "--trials", 4)
    assert len(trials(folder)) == 4
    assert trials(folder) == trials(estafette.folder / "whole")
    assert len(list(folder.glob("trials/*/checkpoints"))) == 1


def test_an_experiment_that_was_killed_has_the_curves_of_one_on_a_single_core(
    estafette: Estafette, monkeypatch: pytest.MonkeyPatch
) -> None:
    conf = estafette.folder / "two.conf"
    experiment = "\nexperiment { variants { a {}, b.strategy = sync }, seeds = 3 }"
    conf.write_text(CONFIGURATION + experiment)
    folder = estafette.folder / "parts"
    first = estafette.start("sweep", conf, "--out", folder)
    first.until((folder / "trials/4/config.conf").exists, "its fourth trial")
    first.until((folder / "trials.jsonl").exists, "the end of a trial")
    first.process.kill()
    first.wait(None)
    ended = (folder / "trials.jsonl").read_text().splitlines()
    estafette.run("sweep", "--resume", "--out", folder)
    assert set(ended) < set((folder / "trials.jsonl").read_text().splitlines())

    options = os.environ.get("ESTAFETTE_OPTS", "")
    monkeypatch.setenv("ESTAFETTE_OPTS", options + " -XX:ActiveProcessorCount=1")
    assert "at a time 1 trial" in estafette.run("sweep", conf, "--out", "whole").screen
    for name in ("curves.csv", "table.csv", "figure.svg"):
        assert (folder / name).read_text() == (estafette.folder / "whole" / name).read_text()


def test_real_trials_go_on_after_a_refusal_and_the_best_one_trains(estafette: Estafette) -> None:
    text = samples.write_text(estafette.folder / "text.txt")
    keys: dict[str, object] = {
        "model.gpt.layers": 1, "model.gpt.width": 16, "model.context": 16, "model.batch": 2,
        "evaluation.sample": 0, "management.port": 0,
    }
    results = estafette.run(
        "sweep", "--real", "--data", text, "--tokens", 1280, "--workers", 2, *settings(keys),
        "--range", "model.gpt.heads=2,3", "--seed", 2, "--trials", 2,
        "--out", "real", "--json",
    ).json()
    assert [row["state"] for row in trials(estafette.folder / "real")] == ["refused", "finished"]
    assert results["best"]["values"] == {"model.gpt.heads": "2"}

    assert estafette.run("train", "real/best.conf", "--json").json()["tokens"] >= 1280
