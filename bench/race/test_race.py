"""Tests the parts of the race that train nothing."""

from __future__ import annotations

import math
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

import pytest

import loopback
import processes
from figure import Series, svg
from plan import BATCH, Plan, schedule
from search import Point, descend, steps_for


def final_loss(steps: float) -> float:
    return 4 - 0.2 * math.log2(steps)


@pytest.mark.parametrize("steps", [80, 500, 600, 700, 2399])
def test_the_lone_time_is_interpolated_in_its_logarithm(steps: int) -> None:
    assert steps_for(final_loss(steps), 600, final_loss) == pytest.approx(steps)


@pytest.mark.parametrize("loss", [final_loss(70), final_loss(2500), math.nan])
def test_the_lone_time_is_never_extrapolated(loss: float) -> None:
    assert steps_for(loss, 600, final_loss) is None


def test_the_lone_machine_runs_only_until_the_loss_is_enclosed() -> None:
    measured = {600: 2.0, 849: 1.9, 1200: 1.8}
    assert steps_for(1.85, 600, measured.__getitem__) == pytest.approx(math.sqrt(849 * 1200))


def test_tuning_finds_the_best_point_and_tries_none_twice() -> None:
    tried = []

    def cost(point: Point) -> float:
        tried.append(point)
        return (point[0] - 4) ** 2 + (point[1] - 10) ** 2

    assert descend([(1, 2, 3, 4, 5), (10, 20, 30)], (2, 30), cost) == (4, 10)
    assert len(tried) == len(set(tried))


def test_tuning_leaves_a_setting_that_diverges() -> None:
    assert descend([(1, 2, 3)], (2,), lambda point: 1 if point == (1,) else math.nan) == (1,)


def test_torchft_gets_steps_by_speed_and_equal_work() -> None:
    plan = Plan("torchft", 600, 1, 0.003, round_steps=12)
    assert plan.steps_by_speed == [12, 9, 4, 2]
    assert plan.sequences == Plan("estafette", 600, 1, 0.003).sequences == 1392 * BATCH
    assert plan.rounds * 27 * BATCH == pytest.approx(plan.sequences, rel=0.01)


def test_a_round_is_charged_for_its_slowest_machine() -> None:
    plan = Plan("torchft", 600, 1, 0.003, round_steps=3)
    assert plan.charged_seconds == pytest.approx(plan.rounds * 0.15 / 0.17)


@pytest.mark.parametrize(("overlap", "steps"), [(0.0, 145), (0.25, 120), (1.0, 100)])
def test_a_round_is_charged_for_the_bytes_that_it_does_not_hide(overlap: float, steps: int) -> None:
    plan = Plan("torchft", 600, 1, 0.003, round_steps=100, cost=240, fragments=4, overlap=overlap)
    assert plan.charged_seconds == pytest.approx(plan.rounds * steps * 0.15)


def test_the_schedule_rises_to_one_and_falls_to_a_tenth() -> None:
    rates = [schedule(step, 600) for step in (0, 17, 309, 599)]
    assert rates == pytest.approx([1 / 18, 1, 0.55, 0.1], abs=1e-4)


def test_the_figure_draws_falling_losses_and_skips_those_that_diverged() -> None:
    curves = [[(0.0, 3.0), (50.0, 2.0), (100.0, 1.0)], [(0.0, 3.0), (50.0, math.nan)]]
    root = ElementTree.fromstring(svg("a < b", [Series("one & two", "red", curves)]))
    lines = [line.attrib["points"] for line in root.findall(".//{*}polyline")]
    assert lines == ["60.0,40.0 380.0,205.0 700.0,370.0", "60.0,40.0"]


def test_the_race_is_refused_with_the_reason_if_no_namespace_can_be_made(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "unshare").write_text("#!/bin/sh\necho Operation not permitted >&2; exit 1\n")
    (tmp_path / "unshare").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(SystemExit, match="can be made: Operation not permitted"):
        loopback.enter()


def test_torchft_is_refused_beside_another_interface(monkeypatch: pytest.MonkeyPatch) -> None:
    links = b'[{"ifname": "lo"}, {}, {"ifname": "eth0"}]'
    monkeypatch.setattr(subprocess, "check_output", lambda _: links)
    with pytest.raises(SystemExit, match="eth0"):
        loopback.require()


@pytest.mark.skipif(sys.platform != "linux", reason="the race needs Linux")
def test_a_failed_machine_ends_the_run(tmp_path: Path) -> None:
    scripts = ["sleep 30; touch finished", "sleep 0.3; exit 3"]
    jobs = [processes.command(["sh", "-c", script]) for script in scripts]
    with pytest.raises(RuntimeError, match="a process has failed"):
        processes.run(jobs, [], tmp_path, 60)
    assert not (tmp_path / "finished").exists()
