"""conf/slurm.sbatch on a real Slurm, with a real model."""

from __future__ import annotations

import json
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

import pretrained
import samples
import slurm
from launcher import ROOT, settings
from runs import RunFolder

pytestmark = pytest.mark.nightly

#: A proxy at which nothing listens in the cluster's namespace, and an interactive job's limit.
FROM_LOGIN = ["https_proxy=http://127.0.0.1:3128", "no_proxy=", "NO_PROXY=", "SLURM_MEM_PER_CPU=99"]


@pytest.fixture
def cluster(real_model: pretrained.Pretrained, tmp_path: Path) -> Iterator[slurm.Slurm]:
    assert slurm.available(), "needs root and Slurm, which `dev/nightly slurm` installs"
    started = slurm.Slurm(tmp_path)
    yield started
    started.close()


def kept_tokens(run: RunFolder) -> int:
    """Those of all pushes, except the ones that a lost coordinator had not saved."""
    pushed = saved = 0
    for line in run.metrics():
        if line["type"] == "push" and line["outcome"] != "refused":
            pushed += line["tokens"]
        elif line.get("kind") == "checkpoint":
            saved = pushed
        elif "goes on from version" in line.get("text", ""):
            pushed = saved
    return pushed


def test_a_run_outlasts_a_requeue_a_lost_node_a_time_limit_and_a_cancelled_job(
    cluster: slurm.Slurm,
) -> None:
    run = RunFolder(cluster.folder / "run")
    chats = samples.write_chats(cluster.folder / "chats.jsonl", 200)
    until = cluster.controller.until

    def submit(speed: float, *options: str) -> str:
        return cluster.ask(
            "env", *FROM_LOGIN, "sbatch", "--parsable", "--cpus-per-task=1", "--mem=4G", *options,
            ROOT / "conf/slurm.sbatch",
            "--model", pretrained.NAME, "--lora", "--data", chats, "--out", run.path,
            "--epochs", 1, "--batch", 1, "--context", 128, "--validation", 0.02,
            *settings({"workers.speeds": [speed], "evaluation.every": 1, "evaluation.sample": 0,
                       "history.record": "true"}),
        )

    def output(job: str) -> str:
        file = cluster.folder / f"slurm-{job}.out"
        return file.read_text() if file.exists() else ""

    def until_state(job: str, wanted: str) -> None:
        def reached() -> bool:
            time.sleep(1)
            return wanted in cluster.ask("scontrol", "show", "job", job)
        until(reached, f"{wanted} of job {job}", 900)

    def until_pushes_of(workers: int) -> None:
        since = len(run.metrics())
        until(lambda: len({p["worker"] for p in run.pushes(since)}) >= workers, "all tasks push")

    def until_started(times: int) -> None:
        until(lambda: output(first).count("  watch ") >= times, f"start {times}")

    first = submit(0.3)
    until_pushes_of(2)
    assert "workers    2" in cluster.run("status", run.path).screen
    assert "1 worker with 1 thread" in output(first)

    # The warning is due at once, and the batch file requeues the job.
    cluster.ask("scontrol", "update", f"JobId={first}", "TimeLimit=2")
    until_state(first, "Restarts=1")
    cluster.ask("scontrol", "update", f"JobId={first}", "TimeLimit=60")
    until_started(2)
    until_pushes_of(2)

    cluster.ask("scontrol", "requeue", first)
    until_started(3)
    until_pushes_of(2)

    # From here on, srun would return 1 whatever the tasks do.
    cluster.ask("scontrol", "update", "NodeName=n2", "State=DOWN", "Reason=test")
    until(lambda: "NumNodes=1" in cluster.ask("scontrol", "show", "job", first), "a smaller job")
    until_pushes_of(1)
    cluster.ask("scontrol", "update", "NodeName=n2", "State=RESUME")
    starts = output(first).count("  watch ")

    # Without a database, Slurm cannot change the limit of a job that has shrunk, so we warn it.
    cluster.ask("scancel", "--signal=USR1", first)
    until_state(first, "Restarts=3")
    until_started(starts + 1)

    second = submit(1, "--partition=spare", "--ntasks=1")
    until(lambda: "  joined " in output(second), "the second job joins")
    cluster.ask("scancel", first)
    until_state(first, "JobState=CANCELLED")
    until_state(second, "JobState=COMPLETED")

    assert "coordinates the run" in output(second)
    assert output(first).count("work is left") >= 7  # The lost node may have had no time.
    assert "est1" not in output(first) + output(second)
    summary = run.summary()
    state = json.loads((run.model() / "server.json").read_text())
    assert state["tokens"] == summary["planned_tokens"] == kept_tokens(run)
    assert summary["fine_tune"]["after"] < summary["fine_tune"]["before"]
    cluster.run("history", "check", run.path)
