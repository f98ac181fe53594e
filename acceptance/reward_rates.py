"""What `dev/second-machine rewards` measures of a run."""

from __future__ import annotations

import contextlib
import statistics
import time
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path

from launcher import Command
from runs import Metric, RunFolder


@dataclass(frozen=True)
class RewardRun:
    #: The applied answers, by machine.
    answers: dict[str, int]
    dropped: int
    #: From the beginning of the first round to the last applied push.
    seconds: float
    #: The sum of the workers' answers per second within their applied rounds.
    computing_rate: float
    #: Runs that differ much in this share have not done the same work.
    equal_groups: float
    score: float
    peak_bytes: list[int]

    @staticmethod
    def read(run: RunFolder, peak_bytes: list[int], score: float) -> RewardRun:
        summary, pushes = run.summary(), run.pushes()
        rewards = summary["fine_tune"]["rewards"]
        machines = rewards["shares"]["machines"]
        rounds: dict[str, list[Metric]] = defaultdict(list)
        for push in pushes:
            rounds[push["worker"]].append(push)
        steps_per_second = sum(
            sum(p["steps"] for p in own) / sum(p["round_seconds"] for p in own)
            for own in rounds.values()
        )
        figures = [m.get("telemetry", {}).get("figures", {}) for m in run.metrics()]
        return RewardRun(
            {m["name"]: m["answers"] for m in machines},
            sum(sum(m["dropped"].values()) for m in machines),
            pushes[-1]["seconds"] - min(p["seconds"] - p["round_seconds"] for p in pushes),
            steps_per_second * rewards["answers"] / summary["steps"],
            statistics.mean(f["equal_groups"] for f in figures if "equal_groups" in f),
            score, peak_bytes,
        )

    @property
    def rate(self) -> float:
        return sum(self.answers.values()) / self.seconds

    def __str__(self) -> str:
        answers = ", ".join(f"{name} {count}" for name, count in self.answers.items())
        memory = " and ".join(f"{peak / 1e9:.2f}" for peak in self.peak_bytes)
        return (
            f"{self.rate:.1f} answers/s for {self.seconds:.0f} s ({answers}, dropped"
            f" {self.dropped}); equal groups {self.equal_groups:.2f}; held-out score"
            f" {self.score:.3f}; peak memory {memory} GB"
        )


def peak_memory(commands: list[Command], deadline: float) -> list[int]:
    """Waits for their ends. A command's peak adds up those of processes that ran at one time."""
    peaks = [0] * len(commands)
    while any(command.process.poll() is None for command in commands):
        for i, command in enumerate(commands):
            assert not command.process.poll(), command
            peaks[i] = max(peaks[i], _peak_with_children(command.process.pid))
        assert time.monotonic() < deadline, "the time is up; lower --answers"
        time.sleep(0.5)
    for command in commands:
        command.wait()
    return peaks


def _peak_with_children(pid: int) -> int:
    peak = 0
    with contextlib.suppress(OSError, IndexError):  # A process or a thread may end meanwhile.
        peak = 1024 * int(Path(f"/proc/{pid}/status").read_text().split("VmHWM:")[1].split()[0])
        for children in Path(f"/proc/{pid}/task").glob("*/children"):
            peak += sum(_peak_with_children(int(child)) for child in children.read_text().split())
    return peak
