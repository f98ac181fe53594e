"""Machines whose Python is missing or has a fault, for the tests of the PyTorch engine."""

from __future__ import annotations

import json
import os
import shlex
import sys
from pathlib import Path

import psutil

#: The Python with the libraries; ESTAFETTE_PYTHON names another, such as one with other versions.
PYTHON = os.environ.get("ESTAFETTE_PYTHON", sys.executable)
_HINTS = ["ESTAFETTE_PYTHON", "ESTAFETTE_LAUNCHER_PYTHON", "VIRTUAL_ENV", "CONDA_PREFIX"]


def with_python(folder: Path, python: object = PYTHON) -> list[str]:
    """A prefix for commands. They get a cache of their own, so that no proof is remembered."""
    return ["env", f"ESTAFETTE_PYTHON={python}", f"ESTAFETTE_CACHE={folder / 'cache'}"]


def without_python(folder: Path) -> list[str]:
    """A prefix for commands that have all other programs, and no engine in their cache."""
    programs = folder / "bin"
    programs.mkdir()
    for place in filter(Path.is_dir, map(Path, os.get_exec_path())):
        for program in place.iterdir():
            link = programs / program.name
            if not program.name.startswith("python") and not link.is_symlink():
                link.symlink_to(program.absolute())
    return [
        "env", *(f"--unset={name}" for name in _HINTS), f"PATH={programs}",
        f"ESTAFETTE_CACHE={folder / 'cache'}",
    ]


class Faulty:
    """A Python whose engine has faults.

    dies_at: a request and its number, at which the first process gets SIGKILL; all with `again`.
    hangs_at: the same for SIGSTOP, in every process.
    never_starts: every process ends at once.
    broken_library: the module whose import fails.
    wrong_by: a factor on its losses.
    memory_needs: the savings without which a step is out of memory; "more" cannot be had.
    slow_from: the number of the step from which each pass takes so many `seconds`.
    cards: the fastest precision of each RTX 4060 that is reported; the CPU computes for them.
    card: what they report instead, with their `free` bytes and which attention is `unfused`.
    bad_options: the optional settings of the cards, which pass the proof and give NaN in steps.
    """

    def __init__(self, folder: Path, **faults: object) -> None:
        self._folder = folder / "faulty"
        self._folder.mkdir()
        self.set(**faults)
        script = Path(__file__).with_name("faulty_engine.py")
        start = [PYTHON, "-c", f"import runpy; runpy.run_path({str(script)!r})", str(self._folder)]
        python = self._folder / "python"
        python.write_text(
            f'#!/bin/sh\ncase $2 in *estafette_engine*) exec {shlex.join(start)} "$@" ;; esac\n'
            f'exec {shlex.quote(PYTHON)} "$@"\n'
        )
        python.chmod(0o755)
        self.prefix = with_python(folder, python)
        if isinstance(cards := faults.get("cards"), list):
            smi = self._folder / "bin" / "nvidia-smi"
            smi.parent.mkdir()
            line = "echo NVIDIA GeForce RTX 4060, 580.65.06, 8.9, 8188, GPU-0\n"
            smi.write_text("#!/bin/sh\n" + line * len(cards))
            smi.chmod(0o755)
            self.prefix.append(f"PATH={smi.parent}{os.pathsep}{os.environ['PATH']}")

    def set(self, **faults: object) -> None:
        """For the processes that start from now on."""
        (self._folder / "faults.json").write_text(json.dumps(faults))

    def starts(self) -> list[int]:
        """The ids of the engine's processes so far."""
        file = self._folder / "starts"
        return list(map(int, file.read_text().split())) if file.exists() else []

    def stepped_on(self) -> set[str]:
        """The cards that have taken a step."""
        return {file.suffix[1:] for file in self._folder.glob("stepped.*")}

    def is_slow(self) -> bool:
        return (self._folder / "slow").exists()

    def alive(self) -> list[int]:
        def runs(pid: int) -> bool:
            try:
                return bool(psutil.Process(pid).status() != psutil.STATUS_ZOMBIE)
            except psutil.NoSuchProcess:
                return False

        return list(filter(runs, self.starts()))
