"""Four machines exchange directly in real time, while one is killed and another joins.

See bench/README.md.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import shutil
import subprocess
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path

import full_size
import lines
import loopback
from full_size import ROOT, START_SECONDS, Figures, Run

SPEEDS = (1, 0.77, 0.38, 0.17)
#: The machine that is killed. Its successor is as fast.
VICTIM = 2
STEP_SECONDS = 0.4
#: The scheduler plans for a run in which the fastest machine takes 1,000 steps.
STEPS = round(1000 * sum(SPEEDS))


class Four(Run):
    """The coordinator has a line like the others, so the bridge's namespace has no machine."""

    def __init__(self, folder: Path, million_parameters: int, settings: Sequence[str]) -> None:
        super().__init__("script-member", ROOT / "estafette", folder, settings)
        self.step_seconds = [STEP_SECONDS / speed for speed in (*SPEEDS, SPEEDS[VICTIM])]
        self.million_parameters = million_parameters
        self.address = lines.address(1)
        self.tokens = STEPS * full_size.TOKENS_OF_STEP

    def measure(self, prefixes: list[list[str]], seconds: float) -> Figures:
        """After a quarter of the time for settling down, the kill comes after another quarter."""
        with contextlib.ExitStack() as stack:
            victim = stack.enter_context(contextlib.ExitStack())
            stack.enter_context(self._started(0, prefixes[1], self._coordinator()))
            for machine in range(1, len(SPEEDS)):
                started = self._started(machine, prefixes[machine + 1], self._node())
                (victim if machine == VICTIM else stack).enter_context(started)
            deadline = time.monotonic() + START_SECONDS
            while not all(self._steps()[: len(SPEEDS)]):
                if time.monotonic() > deadline:
                    raise RuntimeError(f"no step after {START_SECONDS} s; read {self.folder}")
                self._sleep(0.5)
            self._sleep(seconds / 4)

            began, first = time.monotonic(), self._steps()
            self._sleep(seconds / 4)
            killed, before_kill = time.monotonic() - began, self._steps()
            peaks = [full_size.peak_bytes(process.pid) for process in self.processes]
            self.processes.pop(VICTIM)
            victim.close()
            # On a machine of its own, the start of a JVM would take nothing from the others.
            stack.enter_context(self._started(len(SPEEDS), [*prefixes[-1], "nice"], self._node()))
            joined = None
            while time.monotonic() < began + 0.75 * seconds:
                self._sleep(0.25)
                if joined is None and self._joins() > len(SPEEDS):
                    joined = time.monotonic() - began
            last = self._steps()
            if joined is None or not last[-1]:
                raise RuntimeError("the newcomer has taken no step; give more --seconds")
            whole = time.monotonic() - began
            return {
                "seconds": whole, "killed_at": killed, "joined_at": joined,
                "steps": (sum(last) - sum(first)) * STEP_SECONDS / whole,
                "steps_before_kill": (sum(before_kill) - sum(first)) * STEP_SECONDS / killed,
                "steps_of_each": [after - before for before, after in zip(first, last)],
                **rounds_of(self._records(), whole),
                "java_peak_bytes": peaks,
            }

    def _joins(self) -> int:
        return sum(record.get("kind") == "joined" for record in self._records())


def rounds_of(records: list[Figures], seconds: float) -> Figures:
    """The rounds of the fastest member within the last so many seconds, and the run's notes."""
    pushes = [record for record in records if record["type"] == "push"]
    counted = [push for push in pushes if push["seconds"] > pushes[-1]["seconds"] - seconds]
    members = {push["worker"] for push in counted} - {"worker-0"}
    fastest = max(members, key=lambda w: sum(p["steps"] for p in counted if p["worker"] == w))
    times = [push["seconds"] for push in counted if push["worker"] == fastest]
    gaps = sorted(later - earlier for earlier, later in zip(times, times[1:]))
    return {
        "median_round_seconds": gaps[len(gaps) // 2],
        "longest_round_seconds": gaps[-1],
        "notes": [r["text"] for r in records if r.get("text", "").startswith("link: ")],
    }


def simulated(real: Figures, million_parameters: int, megabits: float, wait: float) -> Figures:
    """The same events with a miniature that stands for the model, after the same wait."""
    line = megabits * 1e6 / 8
    keys = [
        f"simulation.parameters={million_parameters}e6", "simulation.lines.first-beside=true",
        *(f"simulation.lines.{whose}{way}={line}"
          for whose in ("", "coordinator-") for way in ("upload", "download")),
        f"workers.step-seconds={STEP_SECONDS}", f"workers.speeds={list(SPEEDS)}",
        f"simulation.deaths=[{{at: {wait + real['killed_at']}, slot: {VICTIM}, downtime: 1e6}}]",
        f"simulation.nodes=[{{at: {wait + real['joined_at']}, speed: {SPEEDS[VICTIM]}}}]"]
    records = full_size.simulate(len(SPEEDS), STEPS, keys)
    window = [r for r in records if wait < r.get("seconds", 0) <= wait + real["seconds"]]
    steps = sum(record["steps"] for record in window if record["type"] == "push")
    return {"steps": steps * STEP_SECONDS / real["seconds"], **rounds_of(window, real["seconds"])}


def main() -> None:
    parser = argparse.ArgumentParser("dev/bench full-size four", description=__doc__)
    parser.add_argument("--seconds", type=float, default=240, help="after all have begun")
    parser.add_argument("--megabits", type=float, default=40, help="of every line")
    parser.add_argument("--parameters", type=int, default=40, help="in millions")
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE")
    parser.add_argument("--out", type=Path, default=ROOT / "bench/results/full-size-four.json")
    options = parser.parse_args()
    # A checkout builds itself, for which the namespace would lack the network.
    subprocess.run([ROOT / "estafette", "classpath"], check=True, stdout=subprocess.DEVNULL)
    loopback.enter()

    # A failed run keeps its folder.
    folder = Path(tempfile.mkdtemp(prefix="estafette-full-size-"))
    with lines.machines(len(SPEEDS) + 2, options.megabits * 1e6 / 8) as prefixes:
        real = Four(folder, options.parameters, options.set).measure(prefixes, options.seconds)
    shutil.rmtree(folder)
    predicted = simulated(real, options.parameters, options.megabits, options.seconds / 4)
    print(f"| | steps, of {sum(SPEEDS):.2f} | median round, s | longest round, s |")
    print("|---" * 4 + "|")
    for name, row in (("real", real), ("simulated", predicted)):
        print(f"| {name} | {row['steps']:.2f} | {row['median_round_seconds']:.1f}"
              f" | {row['longest_round_seconds']:.1f} |")
    print("", *real["notes"], sep="\n")
    about = {key: getattr(options, key) for key in ("megabits", "parameters", "set")}
    result = {"machine": full_size.machine(), **about, "real": real, "simulated": predicted}
    options.out.write_text(json.dumps(result, indent=2) + "\n")


if __name__ == "__main__":
    main()
