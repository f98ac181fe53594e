"""Scripts draw the same random numbers for their data, and their own ones while they train."""

from __future__ import annotations

import importlib.util
import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

TESTS = Path(__file__).parent
HAS_TORCH = importlib.util.find_spec("torch") is not None

SCRIPT = """
import importlib.util, json, os, random, subprocess, sys
if sys.argv[1] == "torch":
    importlib.util.find_spec("torch")  # As libraries look for it before they import it.
    import torch
import numpy as np
from mock_node import Queue, estafette

kept = np.random.default_rng()

def draw():
    drawn = [random.random(), np.random.rand(), kept.random(), np.random.default_rng().random()]
    return drawn + ([torch.rand(()).item()] if "torch" in sys.modules else [])

seen, index = {"start": draw()}, int(sys.argv[2])
with Queue(lambda step: step % 3 == 0 if index else step % 3 > 0):
    worker = estafette.join({"w": np.zeros(1)})
    seen["joined"] = draw()
    for epoch in range(2):
        for batch in worker.share(list(range(6))):
            seen[f"in {epoch}"] = draw()
            worker.step()
        seen[f"after {epoch}"] = draw()
with Queue():
    worker = estafette.join({"w": np.zeros(1)})
    if "torch" in sys.modules:
        loader = torch.utils.data.DataLoader(range(999), 9, True)
        seen["in a loader"] = [next(iter(loader)).tolist()]
    np.random.seed(5)
    worker.shard
    worker.step()
    python, numpy, *rest = draw()
    seen["in an own loop"], seen["own seed"] = [python, *rest], [numpy]
helper = [sys.executable, "-c", "import random; print(random.random())"]
seen["in a helper"] = [subprocess.check_output(helper, text=True)]
print(json.dumps(seen))
"""


def run(code: str, *arguments: object, seed: int = 1, path: str = "") -> Any:
    folders = os.pathsep.join([str(TESTS.parent), str(TESTS), path])
    environment = {**os.environ, "PYTHONPATH": folders, "ESTAFETTE_SEED": str(seed)}
    command = [sys.executable, "-c", code, *map(str, arguments)]
    return json.loads(subprocess.check_output(command, env=environment))


def test_workers_draw_alike_except_while_they_train() -> None:
    one, other = (run(SCRIPT, "torch" if HAS_TORCH else "", index) for index in range(2))
    for place in one:
        alike = {mine == theirs for mine, theirs in zip(one[place], other[place])}
        assert alike == {not place.startswith("in ")}, place
    assert not set(one["after 0"]) & set(one["after 1"])


def test_the_seed_of_the_run_counts_unless_the_script_sets_its_own() -> None:
    code = """
import random, numpy as np
first = [random.random(), np.random.rand(), np.random.default_rng().random()]
random.seed(3), np.random.seed(3)
print([first, [random.random(), np.random.rand(), np.random.default_rng(3).random()]])
"""
    (first, own), (other, same) = run(code), run(code, seed=-7)
    assert not set(first) & set(other)
    assert own == same == pytest.approx([0.237965, 0.550798, 0.085649], abs=1e-6)


def test_the_installations_own_sitecustomize_still_runs(tmp_path: Path) -> None:
    (tmp_path / "sitecustomize.py").write_text("import sys; sys.customized = 4")
    assert run("import sys; print(sys.customized)", path=str(tmp_path)) == 4
