"""Scripts under torchrun, whose ranks are one worker. They use gloo on the CPU."""

from __future__ import annotations

import contextlib
import re
import signal
import sys
from pathlib import Path

import psutil
import pytest
import torch
from safetensors.torch import load_file

import samples
from launcher import ROOT, Command, Estafette
from runs import RunFolder

pytestmark = [pytest.mark.nightly, pytest.mark.scalar_kernels]

GUIDE = ROOT / "docs/guides/train-with-pytorch.md"
FSDP = """
torch.distributed.init_process_group()
from torch.distributed.fsdp import fully_shard
fully_shard(model)
"""


def write_script(folder: Path, name: str, wrapping: str | None = None) -> Path:
    """That of the guide, with steps that leave the test time to act."""
    script, of_guide = re.findall(r"```python\n(.*?)```", GUIDE.read_text(), re.DOTALL)
    script = script.replace("optimizer = ", f"{wrapping or of_guide}optimizer = ")
    script = script.replace("    worker.step(", "    time.sleep(0.1)\n    worker.step(")
    (folder / name).write_text(f"import time\n{script}")
    return folder / name


def torchrun(ranks: int, *script: object) -> list[object]:
    launcher = [sys.executable, "-m", "torch.distributed.run", "--standalone"]
    return ["--", *launcher, "--nproc-per-node", ranks, *script]


def ranks_of(command: Command) -> list[psutil.Process]:
    ranks = []
    for child in psutil.Process(command.process.pid).children(recursive=True):
        with contextlib.suppress(psutil.NoSuchProcess):  # The last island may still be ending.
            if "LOCAL_RANK" in child.environ():
                ranks.append(child)
    return ranks


def test_islands_share_a_run_and_outlast_a_rank(estafette: Estafette) -> None:
    """The guide's script, with one, two and three ranks."""
    run = RunFolder(estafette.folder / "run")
    ddp = write_script(estafette.folder, "ddp.py")
    fsdp = write_script(estafette.folder, "fsdp.py", FSDP)
    train = estafette.start(
        "train", "--plain", "--invite", "--host", "127.0.0.1", "--port", 0, "--out", run.path,
        "--tokens", 10**7, "--set", "management.writes=true", "--set", "evaluation.every=0.0005",
        *torchrun(3, ddp),
    )
    train.until(run.pushes, "a push")
    join = ["node", "--plain", "--join", f"file:{run.path}/invitation.txt"]
    two, one = (estafette.start(*join, *each) for each in (torchrun(2, fsdp), torchrun(1, ddp)))

    def until_all_push() -> None:
        since = len(run.metrics())

        def points_of_steps() -> list[float]:
            latest = {push["worker"]: push["tokens"] / push["steps"] for push in run.pushes(since)}
            return sorted(latest.values())

        # A step has three batches, as in the first island, and two ranks divide their samples.
        train.until(lambda: points_of_steps() == [120, 120, 120], "pushes of all islands")

    until_all_push()
    before = ranks_of(two)
    before[1].kill()
    two.until(lambda: not any(rank.is_running() for rank in before), "the end of its ranks")
    two.until(lambda: len(ranks_of(two)) == 2, "new ranks")
    until_all_push()
    # A stopped run reports its last validation, and makes no further one.
    train.until(lambda: sum(push["tokens"] for push in run.pushes()) > 60_000, "enough training")

    ranks = [rank for each in (train, two, one) for rank in ranks_of(each)]
    one.signal(signal.SIGINT)
    one.wait(None)
    estafette.run("stop", "--run", run.path)
    train.wait(130)
    two.wait()
    assert len(ranks) == 6 and not psutil.wait_procs(ranks, timeout=10)[1]
    assert run.summary()["validation_loss"] < 0.1
    assert "0.weight" in load_file(run.model() / "model.safetensors")


@pytest.mark.parametrize(("failure", "said"), [
    ("1 / 0", "status 1: [rank1]: ZeroDivisionError"),
    ("os.kill(os.getpid(), 9)", "Signal 9 (SIGKILL)"),
])
def test_a_failed_rank_shows_its_cause(estafette: Estafette, failure: str, said: str) -> None:
    wrapping = f"import os\n{FSDP}if os.environ['RANK'] == '1':\n    {failure}\n"
    script = write_script(estafette.folder, "failing.py", wrapping)
    ended = estafette.run("train", "--plain", *torchrun(2, script), status=7)
    assert any(said in line for line in ended.screen.splitlines() if "status 1" in line), ended


def test_an_island_with_a_hanging_rank_is_replaced(estafette: Estafette) -> None:
    run = RunFolder(estafette.folder / "run")
    train = estafette.start(
        "train", "--plain", "--out", run.path, "--tokens", 10**7, "--set", "workers.timeout=3s",
        *torchrun(2, write_script(estafette.folder, "fsdp.py", FSDP)),
    )
    train.until(run.pushes, "a push")
    before = ranks_of(train)
    before[1].suspend()
    train.until(lambda: not any(rank.is_running() for rank in before), "the end of its ranks")
    since = len(run.metrics())
    train.until(lambda: run.pushes(since), "a push of new ranks")


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGUSR1])
def test_a_task_of_a_job_is_one_island(estafette: Estafette, number: int) -> None:
    """The scheduler signals all processes, and the islands still hand in their rounds."""
    run = RunFolder(estafette.folder / "run")
    line = ["train", "--plain", "--job", "--host", "127.0.0.1", "--out", run.path,
            "--tokens", 10**7, "--set", "local-steps.count=40",
            *torchrun(2, write_script(estafette.folder, "ddp.py"))]
    first = estafette.start(*line)
    first.until(run.pushes, "a push")
    second = estafette.start(*line)
    second.until(lambda: len({push["worker"] for push in run.pushes()}) == 2, "two islands")
    ranks = ranks_of(first) + ranks_of(second)
    since = len(run.metrics())
    for process in psutil.Process(second.process.pid).children(recursive=True):
        process.send_signal(number)
    second.signal(number)
    second.wait(130)
    assert "worker-1" in {push["worker"] for push in run.pushes(since)}, second
    estafette.signal(number)
    first.wait(130)
    assert len(ranks) == 4 and not psutil.wait_procs(ranks, timeout=10)[1]


@pytest.mark.parametrize(
    "library",
    ["transformers", "accelerate", "lightning", "transformers-fsdp", "trl-fsdp", "accelerate-fsdp"],
)
def test_the_islands_of_a_library_train_each_sample_once(
    estafette: Estafette, library: str
) -> None:
    folder, run = estafette.folder, RunFolder(estafette.folder / "run")
    samples.save_model(folder / "base")
    estafette.run(
        "train", "--plain", "--out", run.path, "--workers", 2, "--set", "local-steps.count=5",
        "--set", "local-steps.schedule=auto",
        *torchrun(2, Path(__file__).with_name("fine_tune.py"), library, "base", 1),
    )
    seen = [int(word) for file in folder.glob("seen-*") for word in file.read_text().split()]
    assert sorted(seen) == list(range(10, 250))
    file = "adapter_model.safetensors" if library.startswith("trl") else "model.safetensors"
    final = {
        name.removeprefix("inner."): each for name, each in load_file(run.model() / file).items()
    }
    for index in range(2):
        saved = load_file(folder / f"saved-{index}" / file)
        torch.testing.assert_close({name: saved[name] for name in final}, final)
    if library.startswith("transformers"):
        base = load_file(folder / "base" / file)
        assert final.keys() == base.keys()
        for name, tensor in base.items():
            assert torch.equal(final[name], tensor) == (".layers.0." in name), name
