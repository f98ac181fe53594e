"""One machine of two computes garbage or cannot deliver, and the run is as good as without it."""

from __future__ import annotations

import re

import pytest

import samples
from joining import join_line, worker_of
from launcher import Estafette, settings
from runs import RunFolder

pytestmark = [pytest.mark.nightly, pytest.mark.scalar_kernels]


def fine_tune(estafette: Estafette, run: RunFolder) -> list[object]:
    text = samples.write_text(estafette.folder / "text.txt", count=150)
    keys: dict[str, object] = {"model.context": 32, "model.batch": 4, "management.port": 0}
    return [
        "train", "--model", samples.STORIES, "--lora", "--data", text, "--epochs", 1,
        "--workers", 2, "--out", run.path, *settings(keys),
    ]


def assert_whole_and_better(run: RunFolder) -> None:
    summary = run.summary()
    assert summary["tokens"] == summary["planned_tokens"]
    assert summary["fine_tune"]["after"] < 0.9 * summary["fine_tune"]["before"]
    assert summary["fine_tune"]["warning"] is None


@pytest.mark.parametrize("rate", [3, 1e6, 1e38])
def test_a_node_that_computes_garbage_stays_out_and_both_screens_name_it(
    estafette: Estafette, rate: float
) -> None:
    run = RunFolder(estafette.folder / "run")
    train = estafette.start(
        *fine_tune(estafette, run), "--invite", "--nodes-only", "--set", "gateway.port=0"
    )
    join = [*join_line(train), "--workers", 1, "--threads", 1, "--set", "management.port=0"]
    good, bad = estafette.start(*join), estafette.start(*join, "--set", f"inner.rate={rate}")
    worker = worker_of(bad)
    for command in train, good, bad:
        command.wait()

    assert_whole_and_better(run)
    # The schedule begins at rate 0, where no machine can do harm.
    assert len([push for push in run.pushes() if push["worker"] == worker]) <= 1
    assert [doubt["worker"] for doubt in run.summary()["doubts"]] == [worker]
    refusals = [m for m in run.metrics() if m.get("outcome") == "refused" and m["worker"] == worker]
    reasons = [m["reason"].split(":")[0] for m in refusals]
    assert reasons[0] in ("norm_too_large", "not_finite", "diverged")
    # The doubt names a later refusal, and only a worker that has overflowed may push zeros by then.
    named = "norm_too_large|not_finite|diverged" + ("|only_zeros" if rate == 1e38 else "")
    assert re.search(f"doubt +{worker} .*({named})", train.screen)
    assert re.search(f"refused +{worker}: ", bad.screen)
    assert "refused" not in good.screen


def test_an_idle_worker_repeats_the_steps_that_are_stuck_on_a_bad_link(
    estafette: Estafette,
) -> None:
    run = RunFolder(estafette.folder / "run")
    plan = estafette.folder / "cut.conf"
    plan.write_text(
        "faults.list = [{ kind = cut, from = worker-1, to = server, at-version = 4,"
        " seconds = 10000 }]"
    )
    estafette.run(*fine_tune(estafette, run), "--faults", plan)
    assert_whole_and_better(run)
