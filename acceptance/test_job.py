"""With --job, all tasks have the same line, and any of them may go."""

from __future__ import annotations

import json
import os
import signal
import socket
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

import bigram
import samples
from joining import until_pushed
from launcher import LAUNCHER, ROOT, Command, Estafette, settings
from machines import Network
from pythons import with_python
from runs import RunFolder
from test_reward_runs import task

pytestmark = pytest.mark.scalar_kernels

WORK_IS_LEFT = 130
#: A task with these options takes so long that the test decides when the run ends.
SLOW = settings({"workers.speeds": "[0.04]"})
HERE = ["--host", "127.0.0.1"]
COORDINATES = "coordinates the run"


def fine_tune(folder: Path, strategy: str = "async", stories: int = 400) -> list[object]:
    return [
        "--model", samples.STORIES, "--lora", "--context", 32, "--batch", 1, "--epochs", 1,
        "--data", samples.write_text(folder / "text.txt", stories), "--threads", 1,
        *settings({"strategy": strategy, "evaluation.every": 1, "local-steps.use-all": "true"}),
        *(settings({"history.record": "true"}) if strategy.endswith("sync") else []),
    ]


class Job:
    def __init__(self, folder: Path, line: list[object]) -> None:
        self.run = RunFolder(folder / "run")
        self._line = line

    def start(self, machine: Estafette, *own: object) -> Command:
        return machine.start("train", "--plain", "--job", "--out", self.run.path, *own, *self._line)

    def until_all_train(self, *tasks: Command) -> list[Command]:
        """Returns the tasks, the coordinator first."""
        first = tasks[0].until(lambda: [t for t in tasks if COORDINATES in t.screen], "an election")
        assert len(first) == 1
        others = [t for t in tasks if t not in first]
        for other in others:
            until_pushed(other, self.run, 2)
        return [*first, *others]

    def until_taken_over(self, successor: Command) -> None:
        successor.until(lambda: "  watch " in successor.screen, "it takes over")
        since = len(self.run.metrics())
        successor.until(lambda: self.run.pushes(since), "a push to the successor")

    def assert_each_example_once(self) -> None:
        summary = self.run.summary()
        state = json.loads((self.run.model() / "server.json").read_text())
        assert state["tokens"] == summary["tokens"] == summary["planned_tokens"]
        assert not state.get("open")

    def assert_no_round_lost(self) -> None:
        assert sum(push["tokens"] for push in self.run.pushes()) == self.run.summary()["tokens"]


@pytest.fixture
def dead_proxy() -> Iterator[str]:
    """A port of this test, which refuses all connections."""
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        yield f"http://127.0.0.1:{reserved.getsockname()[1]}"


@pytest.mark.nightly
def test_the_same_line_begins_joins_takes_over_and_resumes(
    estafette: Estafette, dead_proxy: str, request: pytest.FixtureRequest
) -> None:
    # About 100 steps. The slow tasks take a fifth of them, and the test waits for the rest.
    job = Job(estafette.folder, fine_tune(estafette.folder, stories=70))
    own = [*HERE, *settings({"workers.speeds": "[0.08]"})]
    behind_proxy = Estafette(estafette.folder, ["env", f"https_proxy={dead_proxy}", "no_proxy=",
                                                "NO_PROXY="])
    request.addfinalizer(behind_proxy.close)
    first, second = job.until_all_train(*(job.start(behind_proxy, *own) for _ in range(2)))
    assert "shared memory" in second.screen
    assert "workers    2" in estafette.run("status", job.run.path).screen

    first.signal(signal.SIGUSR1)
    first.wait(WORK_IS_LEFT)
    job.until_taken_over(second)
    second.signal(signal.SIGTERM)
    second.wait(WORK_IS_LEFT)
    other = job.start(estafette, *HERE, "--lr", 0.5).wait(2)
    assert "--lr is 0.5 here, and not given in the run" in other.screen
    last = job.start(estafette, *HERE).wait()

    job.assert_each_example_once()
    job.assert_no_round_lost()
    estafette.run("history", "check", job.run.path)
    before = job.run.metrics()
    assert "has finished" in job.start(estafette, *HERE).wait().screen
    assert job.run.metrics() == before
    logs = [log.read_text() for log in (job.run.path / "logs").iterdir()]
    shown = "".join([first.screen, second.screen, last.screen, *logs])
    (password,) = job.run.path.rglob("management.password")
    assert "est1" not in shown and password.read_text().strip() not in shown
    for secret in (password, job.run.path / "invitation.txt"):
        assert secret.stat().st_mode & 0o077 == 0


@pytest.mark.nightly
@pytest.mark.parametrize("strategy", ["async", "sync", "gossip", "relay"])
def test_a_requeue_on_other_hosts_loses_nothing(
    network: Network, tmp_path: Path, strategy: str
) -> None:
    job = Job(tmp_path, fine_tune(tmp_path, strategy))
    a, b, c, d = (network.add(name) for name in "abcd")
    tasks = job.until_all_train(job.start(a, *SLOW), job.start(b, *SLOW))
    assert "UDP" in tasks[1].screen and "fetch" not in tasks[1].screen
    for each in tasks:
        each.signal(signal.SIGTERM)
    for each in tasks:
        each.wait(WORK_IS_LEFT)
    job.assert_no_round_lost()

    first = job.start(c, *SLOW)
    job.until_taken_over(first)
    assert "training" in a.run("status", job.run.path).screen
    second = job.start(d)
    until_pushed(second, job.run, 1, len(job.run.metrics()))
    first.signal(signal.SIGTERM)
    assert first.wait(None).process.returncode in (0, WORK_IS_LEFT)
    second.wait()
    job.assert_each_example_once()
    job.assert_no_round_lost()


@pytest.mark.nightly
def test_a_task_refuses_changed_data_unless_it_resumes(estafette: Estafette) -> None:
    job = Job(estafette.folder, fine_tune(estafette.folder, stories=100))
    text = estafette.folder / "text.txt"
    original = text.read_text()
    first = job.start(estafette, *HERE, *SLOW)
    first.until(lambda: "  watch " in first.screen and job.run.pushes(), "a push")
    first.signal(signal.SIGTERM)
    first.wait(WORK_IS_LEFT)

    text.write_text(original.replace("a", "e"))
    assert "text.txt has changed" in job.start(estafette, *HERE).wait(2).screen
    job.start(estafette, *HERE, "--resume").wait()
    findings = job.run.summary()["verdict"]["findings"]
    (change,) = [finding for finding in findings if finding["kind"] == "data-changed"]
    assert "text.txt has changed" in change["text"]

    text.write_text(original)
    for resume in [], ["--resume"]:
        assert "has finished on other data" in job.start(estafette, *HERE, *resume).wait(2).screen


@pytest.mark.nightly
def test_a_task_that_asks_for_tls_is_a_guest(estafette: Estafette) -> None:
    job = Job(estafette.folder, fine_tune(estafette.folder))
    tasks = job.until_all_train(
        *(job.start(estafette, *HERE, *SLOW, "--route", "tls") for _ in range(2))
    )
    assert "TLS through" in tasks[1].screen


@pytest.mark.nightly
def test_a_changed_line_keeps_the_encryption_of_the_run(estafette: Estafette) -> None:
    job = Job(estafette.folder, fine_tune(estafette.folder))
    first = job.start(estafette, *HERE, *SLOW, *settings({"gateway.direct": "never"}))
    first.until(lambda: "  watch " in first.screen and job.run.pushes(), "a push")
    first.signal(signal.SIGTERM)
    first.wait(WORK_IS_LEFT)

    tasks = job.until_all_train(*(job.start(estafette, *HERE, *SLOW, "--resume") for _ in range(2)))
    assert "TLS through" in tasks[1].screen


@pytest.mark.nightly
def test_a_failed_run_is_not_requeued(
    estafette: Estafette, monkeypatch: pytest.MonkeyPatch
) -> None:
    request = estafette.folder / "requeue"
    monkeypatch.setenv("ESTAFETTE_REQUEUE_FILE", str(request))
    job = Job(estafette.folder, fine_tune(estafette.folder, stories=4000))
    diverging = settings({"inner.optimizer": "adamw", "inner.rate": "1e30", "inner.clip": 0})
    for said in "the run ended early", "add --resume":
        request.touch()  # By a task that has left before.
        assert said in job.start(estafette, *HERE, *diverging).wait(7).screen
        assert not request.exists()


@pytest.mark.nightly
def test_a_task_that_is_joining_gives_no_advice_and_no_stack_trace(estafette: Estafette) -> None:
    job = Job(estafette.folder, fine_tune(estafette.folder))
    first = job.start(estafette, *HERE, *SLOW)
    first.until(job.run.pushes, "a push")

    def joining(seconds: float) -> Command:
        task = job.start(estafette, *HERE, *SLOW)
        task.until(lambda: "joins the run" in task.screen, "it begins to join")
        time.sleep(seconds)
        return task

    for seconds in 0.3, 0.8, 1.3, 1.8:
        ended = joining(seconds)
        ended.signal(signal.SIGTERM)
        assert "\tat " not in ended.wait(WORK_IS_LEFT).screen and "error" not in ended.screen
    second = joining(1)
    first.signal(signal.SIGKILL)
    job.until_taken_over(second)
    assert not any(word in second.screen for word in ("security.keys", "firewall")), second


@pytest.mark.nightly
def test_the_batch_file_requeues_although_srun_hides_the_status(estafette: Estafette) -> None:
    """This srun returns 1, as the real one does once a node has failed."""
    played = {
        "srun": 'while [[ $1 = --* ]]; do shift; done\n"$@" &\necho $! >task\nwait\nexit 1',
        "scontrol": 'echo "$@" >>scontrol.txt',
    }
    for name, body in played.items():
        (estafette.folder / name).write_text(f"#!/bin/bash\n{body}\n")
        (estafette.folder / name).chmod(0o755)
    run, calls = RunFolder(estafette.folder / "run"), estafette.folder / "scontrol.txt"

    def submit(*own: object) -> Command:
        calls.write_text("")
        return estafette.start_program(
            "env", f"PATH={estafette.folder}:{os.environ['PATH']}", f"ESTAFETTE={LAUNCHER}",
            "SLURM_JOB_ID=7", "SLURM_CPUS_PER_TASK=1", "bash", ROOT / "conf/slurm.sbatch",
            "--out", run.path, *HERE, *own, *fine_tune(estafette.folder, stories=70),
        )

    batch = submit(*SLOW)
    batch.until(run.pushes, "a push")
    os.kill(int((estafette.folder / "task").read_text()), signal.SIGUSR1)
    batch.wait(WORK_IS_LEFT)
    assert "requeue 7" in calls.read_text()

    submit().wait(1)
    assert "requeue" not in calls.read_text()


@pytest.mark.nightly
def test_a_frozen_coordinator_is_replaced_and_joins_its_successor(estafette: Estafette) -> None:
    job = Job(estafette.folder, fine_tune(estafette.folder))
    first, second = job.until_all_train(*(job.start(estafette, *HERE, *SLOW) for _ in range(2)))
    first.signal(signal.SIGSTOP)
    job.until_taken_over(second)
    first.signal(signal.SIGCONT)
    until_pushed(first, job.run, 2, len(job.run.metrics()))

    estafette.run("stop", "--run", job.run.path)
    for each in (first, second):
        assert "add --resume" in each.wait().screen
    assert COORDINATES not in job.start(estafette, *HERE).wait().screen
    job.start(estafette, *HERE, "--resume").wait()
    job.assert_each_example_once()
    estafette.run("history", "check", job.run.path)


@pytest.mark.nightly
@pytest.mark.parametrize("kind", ["torch", "reward", "script"])
def test_python_processes_outlast_the_signal_to_their_task(
    tmp_path: Path, request: pytest.FixtureRequest, kind: str
) -> None:
    estafette = Estafette(tmp_path, with_python(tmp_path))
    request.addfinalizer(estafette.close)
    script = ["--", sys.executable, bigram.__file__, tmp_path / "text.txt"]
    lines: dict[str, list[object]] = {
        "torch": [*fine_tune(tmp_path), "--engine", "torch"],
        "reward": [*task(tmp_path), "--lora", "--epochs", 20],
        "script": ["--tokens", 10**9, *script],
    }
    job = Job(tmp_path, lines[kind])
    own = [*HERE, *settings({"workers.speeds": "[0.2]"})]
    first, second = job.until_all_train(*(job.start(estafette, *own) for _ in range(2)))
    first.signal(signal.SIGUSR1)
    first.wait(WORK_IS_LEFT)
    job.until_taken_over(second)
    second.signal(signal.SIGTERM)
    second.wait(WORK_IS_LEFT)

    job.assert_no_round_lost()
    assert not [m for m in job.run.metrics() if "(pid" in m.get("reason", "")]


@pytest.mark.nightly
def test_a_node_takes_another_route_if_shared_memory_is_full_and_follows_a_resume(
    network: Network, tmp_path: Path
) -> None:
    run = RunFolder(tmp_path / "run")
    a, b, c = (network.add(name) for name in "abc")
    a.start_program("mount", "-o", "remount,size=80m", "/dev/shm").wait()
    train = a.start("train", "--plain", "--invite", "--out", run.path, "--workers", 1, *SLOW,
                    *fine_tune(tmp_path))
    train.until(run.pushes, "a push")
    a.start_program("sh", "-c", "cat /dev/zero >/dev/shm/full").wait(1)
    a.start_program("truncate", "--size=-4M", "/dev/shm/full").wait()
    node = b.start("node", "--plain", "--workers", 1, "--join", f"file:{run.path}/invitation.txt")
    until_pushed(node, run)
    assert "TLS through" in node.screen and "MiB of shared memory left" in node.screen

    train.signal(signal.SIGUSR1)
    train.wait(WORK_IS_LEFT)
    a.cut()
    c.start("train", "--plain", "--resume", "--out", run.path)
    node.until(lambda: f"UDP to {c.address}" in node.screen, "it finds the new host")
