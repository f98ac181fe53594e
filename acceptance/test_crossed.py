"""Features in pairs: each row of the table in crossed.py trains a model that has learned.

Every value meets every value of the other factors in at least one run, unless the planner refuses
the pair. By PyTorch's measure, a pretrained model must then beat its base on new text, and a new
one the frequencies of the letters. test_refused_pairs.py tries the refused pairs.
"""

from __future__ import annotations

import math
import signal
from pathlib import Path
from typing import Any

import pytest

import crossed
from crossed import FACTORS, IN_CI, ONLY_AT_NIGHT
from launcher import Estafette
from learning import UNTRAINED, letter_entropy, losses, margins
from machines import Network
from pairwise import Row
from resident import Resident
from scenario import BUDGET, CORES, KEYS, NOISE, Scenario

#: Tokens of a run that is to be disturbed, so that it cannot end before.
ENDLESS = 10**9
#: What a run says about a value that its saved model does not show.
SHOWN = {"stages": "has 2 stages", "weak-workers": "only the core"}


@pytest.fixture
def scenario(row: Row, estafette: Estafette, request: pytest.FixtureRequest) -> Scenario:
    if row["place"] not in ("namespaces", "guests"):
        return Scenario(row, estafette, [])
    network: Network = request.getfixturevalue("network")
    coordinator, hidden = network.add("a"), row["place"] == "guests"
    names = "bcde" if row["engine"] == "stages" else "bc"
    return Scenario(row, coordinator, [network.add(n, behind_router=hidden) for n in names])


def case(row: Row) -> Any:
    """A tiny GPT has the kernels of users where one JVM compiles them for both workers."""
    marks = [] if row in IN_CI else [pytest.mark.nightly]
    if row["model"] == "pytorch" or (row["model"] == "own" and row["place"] != "jvm"):
        marks.append(pytest.mark.scalar_kernels)
    return pytest.param(row, id=crossed.name(row), marks=marks)


def test_every_choice_of_the_planner_is_run_or_left_out_for_a_reason() -> None:
    run = set(map(crossed.choice_of, [*KEYS, "pytorch"]))
    assert crossed.QUESTIONS.keys() - run == crossed.LEFT_OUT.keys()
    assert run <= crossed.QUESTIONS.keys()


def test_ci_has_every_value() -> None:
    assert all(map(crossed.possible, IN_CI))
    for factor, values in FACTORS.items():
        assert {row[factor] for row in IN_CI} == set(values) - ONLY_AT_NIGHT


@pytest.mark.parametrize("row", [case(row) for row in [*IN_CI, *crossed.nightly()]])
def test_trains(row: Row, scenario: Scenario, resident: Resident) -> None:
    run = scenario
    if row["ending"] == "finish":
        run.begin(run.tokens)
        run.train.wait()
        assert run.folder.summary()["tokens"] >= run.tokens
        assert run.folder.summary()["worker_restarts"] == 0
    else:
        run.begin(ENDLESS)
        run.until_both_have_trained()
    if row["ending"] == "interrupt":
        run.interrupt()
        run.resume()
    elif row["ending"] == "kill-worker":
        run.kill_worker()
        run.until_both_have_trained(since=run.until_recorded("'incarnation': 2"))
        run.interrupt()
    elif row["ending"] == "kill-server" and run.standby:
        run.until_saved()
        run.child("server-0").kill()
        run.until_both_have_trained(since=run.until_recorded("server of epoch 2 goes on from"))
        run.interrupt()
    elif row["ending"] == "kill-server":
        run.until_saved()
        run.train.process.kill()
        run.train.wait(-signal.SIGKILL)
        run.resume()

    for value in run.values & SHOWN.keys():
        assert any(SHOWN[value] in command.screen for command in [run.train, *run.nodes]), run
    at_first = [has_learned(run, model) for model in saved_models(run, resident)]
    # A worker that had begun from other weights than the run's would stand out.
    assert max(push["loss"] for push in run.folder.pushes()) < max(at_first) + 1.5, run
    if row["protection"] == "differential-privacy":
        # No account of so many rounds of the Gaussian mechanism can be lower.
        least = run.folder.summary()["model_version"] / (2 * NOISE**2)
        assert 0 < least < run.folder.summary()["privacy"]["epsilon"] < BUDGET


def saved_models(run: Scenario, resident: Resident) -> list[Path]:
    """The folders of all models that the run has trained, as transformers or PEFT reads them."""
    def export(name: str, *part: object) -> Path:
        folder = run.coordinator.folder / name
        resident.run("checkpoint", "export", run.folder.model(), folder, *part)
        return folder

    if "paths" in run.values:
        return [export(f"path-{path}", "--path", path) for path in (0, 1)]
    return [run.folder.model(), *([export("core", "--core")] if run.values & CORES else [])]


def has_learned(run: Scenario, model: Path) -> float:
    """Fails unless it has, and returns the loss with which its training began."""
    kind = run.row["model"]
    if "preferences" in run.values:
        before, after = margins(model)
        print(f"{model.name}: margin {before:.2f} before, {after:.2f} after")
        assert after > max(before, 0) + 1, run
        return math.log(2)
    before, after = losses(kind, model)
    trivial = letter_entropy(kind) if kind in UNTRAINED else before
    print(f"{model.name}: loss {after:.2f}, against {trivial:.2f}")
    assert after < trivial - 0.1, run
    return before
