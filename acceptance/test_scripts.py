"""A script gets the run that it asked for: its epochs and schedule, one model, and its errors."""

from __future__ import annotations

import json
import random
import sys
from pathlib import Path
from typing import Any

import numpy
import pytest
import torch
from safetensors.torch import load_file

from launcher import Estafette, settings

pytestmark = pytest.mark.scalar_kernels

SAMPLES = 250  # Those of drawn_script.py.
STRATEGIES = ["async", "sync", "gossip", "relay"]
NIGHTLY = pytest.mark.nightly


def summary(folder: Path) -> Any:
    return json.loads((folder / "run/summary.json").read_text())


def findings(folder: Path) -> dict[str, str]:
    return {each["kind"]: each["text"] for each in summary(folder)["verdict"]["findings"]}


@pytest.mark.parametrize("seed", [0, *(pytest.param(n, marks=NIGHTLY) for n in range(1, 12))])
def test_any_script_trains_its_epochs_whole_across_a_kill_and_a_resume(
    estafette: Estafette, tmp_path: Path, seed: int
) -> None:
    draw = random.Random(seed)
    workers = draw.randint(2, 3) if seed else 2
    choices = {
        "speeds": [1, *(draw.choice([1, 0.6, 0.3, 0.1]) for _ in range(workers - 1))],
        "epochs": draw.randint(2, 4),
        "loop_for_each_epoch": draw.random() < 0.4,
        "buffers": draw.random() < 0.6,
        "accumulated": draw.randint(1, 3),
        "divide": draw.random() < 0.5,
        "loader_workers": draw.randint(0, 1),
        "kill_at": draw.uniform(0.1, 0.9),
        "stop_at": draw.uniform(0.2, 0.7),
    }
    file = Path(__file__).with_name("drawn_script.py")
    script = ["--", sys.executable, file, json.dumps(choices)]
    options = ["train", "--plain", "--out", "run"]
    strategy = settings({"strategy": STRATEGIES[seed % 4]})
    estafette.run(*options, "--workers", workers, *strategy, *script, status=130)
    assert not list(tmp_path.glob("final-*")), "a stopped run must not pass for a finished one"
    estafette.run(*options, "--resume", *script)
    assert (tmp_path / "killed").exists()

    epoch = sum(random.Random(sample).randrange(10**6) for sample in range(SAMPLES))
    assert summary(tmp_path)["tokens"] == choices["epochs"] * epoch
    assert {"other-length", "data-left-out", "data-differs"}.isdisjoint(findings(tmp_path))
    saved = load_file(tmp_path / "run" / summary(tmp_path)["checkpoint"] / "model.safetensors")
    for shard in range(workers):
        final = torch.load(tmp_path / f"final-{shard}.pt")
        torch.testing.assert_close(final, saved, rtol=0, atol=0, check_dtype=False)
        assert float((tmp_path / f"rate-{shard}").read_text()) == 0


def run_script(
    estafette: Estafette, *options: object, before: str = "", within: str = "", after: str = "",
    status: int = 0,
) -> str:
    """Two workers fit a number for 3 epochs of 40 steps. Returns what the run has printed."""
    (estafette.folder / "script.py").write_text(
        f"""
import estafette, numpy, os, sys, time
model, data = {{"w": numpy.zeros(1, "f4")}}, list(range(40))
worker = estafette.join(model)
worker.evaluate(lambda: float((model["w"][0] - 20) ** 2))
{before}
for batch in worker.share(data, epochs=3):
    time.sleep(0.02)
    model["w"] += 0.01 * (numpy.mean(batch) - model["w"])
    worker.step(float(numpy.mean(batch) + model["w"][0]), tokens=10)
    {within}
{after}
"""
    )
    words = ["train", "--plain", "--out", "run", "--workers", 2, *options]
    return estafette.run(*words, "--", sys.executable, "script.py", status=status).screen


def test_a_script_without_a_seed_or_share_holds_the_same_data_out_and_runs_to_its_end(
    estafette: Estafette, tmp_path: Path
) -> None:
    (tmp_path / "script.py").write_text(
        """
import numpy
order = numpy.random.permutation(100)
import estafette
model = {"w": numpy.zeros(1, "f4")}
worker = estafette.join(model)
for epoch in range(3):
    for row in order[:80][worker.shard :: worker.shards]:
        model["w"] = model["w"] + 0.01
        worker.step(numpy.random.rand(), tokens=20_000)
numpy.save(f"final-{worker.shard}", [model["w"][0], *order[80:]])
"""
    )
    words = ["train", "--plain", "--out", "run", "--workers", 2, "--seed", 7]
    estafette.run(*words, "--", sys.executable, "script.py")
    assert summary(tmp_path)["tokens"] == 3 * 80 * 20_000
    assert "other-length" not in findings(tmp_path)
    saved = load_file(tmp_path / "run" / summary(tmp_path)["checkpoint"] / "model.safetensors")
    held_out = numpy.random.RandomState(7).permutation(100)[80:]
    for shard in range(2):
        final = numpy.load(tmp_path / f"final-{shard}.npy")
        assert final.tolist() == [saved["w"].item(), *held_out] and final[0] > 0


def test_code_after_the_loop_that_fails_is_not_restarted_and_fails_the_run(
    estafette: Estafette, tmp_path: Path
) -> None:
    before = "open('starts', 'a').write('.')"
    screen = run_script(estafette, before=before, after="sys.exit('the disk is full')", status=7)
    assert "the disk is full" in findings(tmp_path)["script-failed"]
    assert "training is complete" in screen and "--resume" not in screen
    assert (summary(tmp_path)["tokens"], (tmp_path / "starts").read_text()) == (1200, "..")


@NIGHTLY
@pytest.mark.parametrize("options", [[], ["--processes"], ["--set", "strategy=gossip"]])
def test_the_same_after_tokens_that_cut_the_epochs_short(
    estafette: Estafette, tmp_path: Path, options: list[str]
) -> None:
    after = "open('no/such/file', 'w')"
    run_script(estafette, "--tokens", 500, *options, after=after, status=7)
    assert "FileNotFoundError" in findings(tmp_path)["script-failed"]
    assert "have ended the script's loop" in findings(tmp_path)["other-length"]


@NIGHTLY
def test_scripts_that_exit_with_an_error_in_the_loop_fail_the_run(
    estafette: Estafette, tmp_path: Path
) -> None:
    within = "worker.position > 12 and sys.exit('the loss is not finite')"
    screen = run_script(estafette, within=within, status=7)
    assert "left gracefully" not in screen
    assert "the loss is not finite" in findings(tmp_path)["worker-failed"]


@NIGHTLY
@pytest.mark.parametrize("queue", ["true", "false"])
def test_nobody_waits_for_a_worker_that_has_failed_for_good(
    estafette: Estafette, tmp_path: Path, queue: str
) -> None:
    before = "assert worker.shard == 1, 'image 4711 is truncated'"
    options = settings({"shards.queue": queue, "workers.timeout": "1h"})
    run_script(estafette, *options, before=before, within="time.sleep(0.1)")
    failed = findings(tmp_path)["worker-failed"]
    assert "image 4711" in failed and ("left out" in failed) == (queue == "false")
    assert summary(tmp_path)["tokens"] == (1200 if queue == "true" else 600)


@NIGHTLY
@pytest.mark.parametrize("strategy", STRATEGIES)
def test_one_script_stops_the_whole_run(
    estafette: Estafette, tmp_path: Path, strategy: str
) -> None:
    within = "worker.shard == 1 and worker.position >= 5 and worker.stop()"
    after = "open(f'final-{worker.shard}', 'w').write(f'{model} {worker.interrupted}')"
    run_script(estafette, "--set", f"strategy={strategy}", within=within, after=after)
    one, other = ((tmp_path / f"final-{shard}").read_text() for shard in range(2))
    assert one == other and one.endswith("False")
    assert summary(tmp_path)["tokens"] < 1200
    assert "worker-1" in findings(tmp_path)["other-length"]
    assert set(findings(tmp_path)) <= {"other-length", "no-gain"}  # So few steps may teach nothing.


@NIGHTLY
def test_a_worker_with_another_loader_or_other_samples_is_refused(
    estafette: Estafette, tmp_path: Path
) -> None:
    run_script(estafette, before="data = data[: 40 - 20 * worker.shard]")
    assert "steps, and the run's has" in findings(tmp_path)["worker-failed"]
    (tmp_path / "run").rename(tmp_path / "first")
    run_script(estafette, before="data = data[:: 1 - 2 * worker.shard]")
    assert "held-out ones might be trained on" in findings(tmp_path)["worker-failed"]
    assert summary(tmp_path)["tokens"] == 1200


@NIGHTLY
def test_a_slow_worker_takes_few_steps_and_is_advised_to_divide(
    estafette: Estafette, tmp_path: Path
) -> None:
    before = "data = [numpy.full(4, n) for n in data * 2]"
    slow = "time.sleep(0.1 * worker.shard)"
    screen = run_script(estafette, before=before, within=slow)
    steps = summary(tmp_path)["worker_steps"]
    assert steps["worker-0"] > 2 * steps["worker-1"] and sum(steps.values()) == 240
    assert "divide=True" in screen and not findings(tmp_path)


@NIGHTLY
@pytest.mark.parametrize("ending", ["pass", "worker.shard == 1 and epoch == 1 and worker.stop()"])
def test_a_worker_that_is_slow_between_its_epochs_ends_with_the_model_of_the_last(
    estafette: Estafette, tmp_path: Path, ending: str
) -> None:
    after = f"""
for epoch in range(3):
    time.sleep(2 * (worker.shard == 0))
    {ending}
    for batch in worker.share(data):
        model["w"] += 0.01
        worker.step()
numpy.save(f"final-{{worker.shard}}", model["w"])
"""
    run_script(estafette, after=after)
    saved = load_file(tmp_path / "run" / summary(tmp_path)["checkpoint"] / "model.safetensors")
    for shard in range(2):
        assert numpy.load(tmp_path / f"final-{shard}.npy") == saved["w"].numpy()


@NIGHTLY
def test_a_look_at_a_batch_does_not_lift_the_default_length(
    estafette: Estafette, tmp_path: Path
) -> None:
    before = """
next(iter(worker.share(data)))
for batch in worker.share(data, epochs=None):
    model["w"] += 0.01
    worker.step(tokens=10_000)
"""
    run_script(estafette, before=before)
    assert summary(tmp_path)["tokens"] == pytest.approx(2_000_000, rel=0.2)
