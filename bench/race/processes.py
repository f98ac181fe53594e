"""Starts the processes of a run, waits for them, and measures their memory."""

from __future__ import annotations

import contextlib
import multiprocessing
import os
import signal
import time
from collections.abc import Callable, Sequence
from multiprocessing.process import BaseProcess
from pathlib import Path

Job = Callable[[], object]


def command(words: Sequence[str]) -> Job:
    return lambda: os.execvp(words[0], list(words))


def run(jobs: Sequence[Job], servers: Sequence[Job], folder: Path, seconds: float) -> int:
    """Runs each job and server in a forked process, until the jobs have ended.

    Returns the sum of the peak resident sizes of these processes and their children, in bytes.
    """
    fork = multiprocessing.get_context("fork")
    started: list[BaseProcess] = []
    peaks: dict[int, int] = {}
    deadline = time.monotonic() + seconds
    try:
        for number, job in enumerate([*jobs, *servers]):
            started.append(fork.Process(target=_in_folder, args=(job, folder, number)))
            started[-1].start()
        while True:
            statuses = [process.exitcode for process in started]
            if any(statuses):
                raise RuntimeError(f"a process has failed; read the files *.out in {folder}")
            if None not in statuses[: len(jobs)]:
                return sum(peaks.values())
            if time.monotonic() > deadline:
                raise RuntimeError(f"the run in {folder} has not ended after {seconds:.0f} s")
            peaks.update(_peaks({process.pid for process in started if process.pid}))
            # A join with a timeout would not return in time, because exec closes its pipe.
            time.sleep(0.25)
    finally:
        for process in started:
            if process.pid and process.is_alive():
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)
                process.kill()
            process.join()


def _in_folder(job: Job, folder: Path, number: int) -> None:
    os.setsid()
    os.chdir(folder)
    with open(f"process-{number}.out", "wb") as output:
        os.dup2(output.fileno(), 1)
        os.dup2(output.fileno(), 2)
    job()


def _peaks(sessions: set[int]) -> dict[int, int]:
    """Returns the peak resident size of each process in these sessions."""
    peaks = {}
    for pid in (int(name) for name in os.listdir("/proc") if name.isdigit()):
        # A process may end at any moment.
        with contextlib.suppress(OSError):
            if os.getsid(pid) in sessions:
                for line in Path(f"/proc/{pid}/status").read_text().splitlines():
                    if line.startswith("VmHWM:"):
                        peaks[pid] = 1024 * int(line.split()[1])
    return peaks
