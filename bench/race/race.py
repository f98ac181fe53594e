"""Races one PyTorch script under Estafette and under torchft's DiLoCo, on four unequal machines.

A speedup is the time that the fastest machine needs alone for a run's final validation loss,
divided by the run's time. bench/README.md describes the race.
"""

from __future__ import annotations

import argparse
import json
import math
import os
import platform
import signal
import subprocess
import sys
from collections.abc import Callable
from dataclasses import asdict, replace
from datetime import datetime, timezone
from pathlib import Path
from typing import TYPE_CHECKING, Any

import loopback
from figure import Series, svg
from plan import SPEEDS, STEP_SECONDS, Plan
from search import Point, descend, lengths, steps_for

if TYPE_CHECKING:
    from runs import Result, Runs

ROOT = Path(__file__).resolve().parents[2]
SIDES = ("estafette", "torchft")
TUNING_SEED = 0
"""The races have the seeds from 1 on, so that no side profits from a lucky trial."""
RATES = (0.0005, 0.00075, 0.001, 0.0015, 0.002, 0.003, 0.004, 0.006, 0.008, 0.012, 0.016, 0.024)
ROUND_STEPS = (6, 8, 12, 24, 48)
"""With fewer than 6, the others would wait for the slowest machine's only step."""
OUTER_RATES = (0.5, 0.7, 1.0, 1.4, 2.0, 2.8)
OUTER_MOMENTA = (0.0, 0.3, 0.5, 0.7, 0.9)
LONG_ROUNDS = (6, 8, 12, 24, 36, 48, 60, 100, 150, 200, 300)
"""For shaped lines, where one fragment travels in each round."""
FRAGMENTS = (1, 2, 4, 7)
"""Seven of the model's largest tensor make the whole."""
OVERLAPS = (0.0, 0.5, 1.0)
KEPT_SHARES = (0.0, 0.25, 0.5, 0.75)
LEAST_TEXT_BYTES = 100_000


class NotCached(Exception):
    """A side that is not to run lacks a result."""


class Race:
    """Tunes the sides, and measures them against the lone machine."""

    def __init__(self, runs: Runs, steps: int, cost: int) -> None:
        self.runs = runs
        self.cost = cost
        self.steps = steps

    def one_optimizer(self, side: str, steps: int, seed: int) -> Plan:
        """Returns the lone machine or the bound, at the best rate for this length."""

        def loss(point: Point) -> float:
            return self.runs.result(Plan(side, steps, TUNING_SEED, point[0])).loss

        (rate,) = descend([RATES], (0.003,), loss)
        curve = side == "lone" and steps == self.steps and seed != TUNING_SEED
        return Plan(side, steps, seed, rate, curve=curve)

    def lone(self, steps: int, seed: int) -> Result:
        return self.runs.result(self.one_optimizer("lone", steps, seed))

    def speedup(self, result: Result, seed: int) -> float | None:
        steps = steps_for(result.loss, self.steps, lambda steps: self.lone(steps, seed).loss)
        return None if steps is None else round(steps * STEP_SECONDS / result.seconds, 3)

    def estafette(self, seed: int) -> Plan:
        rate = self.one_optimizer("lone", self.steps, seed).rate
        plan = Plan("estafette", self.steps, seed, rate, real_time=True, curve=True)
        return replace(plan, cost=self.cost)

    def torchft(self, seed: int, result: Callable[[Plan], Result]) -> Plan:
        """Returns the best settings, from runs that are charged for their steps and bytes."""

        def plan(point: Point) -> Plan:
            rate, round_steps, outer_rate, momentum, fragments, overlap, keep = point
            return replace(
                Plan("torchft", self.steps, TUNING_SEED, rate),
                round_steps=int(round_steps),
                outer_rate=outer_rate,
                outer_momentum=momentum,
                cost=self.cost,
                fragments=int(fragments),
                overlap=overlap,
                keep=keep,
            )

        def cost(point: Point) -> float:
            trial = result(plan(point))
            speedup = self.speedup(trial, TUNING_SEED)
            if speedup is None:
                return -math.inf if trial.loss < self.lone(self.steps, TUNING_SEED).loss else 0
            return -speedup

        axes: list[tuple[float, ...]] = [RATES, ROUND_STEPS, OUTER_RATES, OUTER_MOMENTA]
        if self.cost:
            axes = [RATES, LONG_ROUNDS, *axes[2:], FRAGMENTS, OVERLAPS, KEPT_SHARES]
            best = descend(axes, (0.004, 48, 1.0, 0.3, 4, 1.0, 0.5), cost)
        else:
            axes += [(1,), (0.0,), (0.0,)]
            best = descend(axes, (0.004, 12, 1.0, 0.3, 1, 0.0, 0.0), cost)
        return replace(plan(best), seed=seed, real_time=True, curve=True)

    def cached(self, plan: Plan) -> Result:
        result = self.runs.cached(plan)
        if result is None:
            raise NotCached
        return result

    def row(self, plan: Plan) -> dict[str, Any]:
        result = self.runs.result(plan)
        return {"plan": asdict(plan), "speedup": self.speedup(result, plan.seed), **asdict(result)}

    def rows(self, seed: int, sides: list[str]) -> dict[str, Any]:
        """Returns all results of one seed."""
        rows: dict[str, Any] = {"seed": seed}
        # These lengths are always drawn. A loss that they do not enclose adds further runs.
        drawn = [n for n in lengths(self.steps) if 0.7 * self.steps <= n <= 2 * self.steps]
        plans = [self.one_optimizer("lone", steps, seed) for steps in drawn]
        rows["lone"] = [{"plan": asdict(p), **asdict(self.runs.result(p))} for p in plans]
        rows["bound"] = self.row(self.one_optimizer("bound", self.steps, seed))
        result = self.runs.result if "torchft" in sides else self.cached
        try:
            plan = self.torchft(seed, result)
            result(plan)
            rows["torchft"] = self.row(plan)
        except NotCached:
            print(f"torchft is left out for seed {seed}: it is neither in --sides nor in the cache")
        if "estafette" in sides:
            rows["estafette"] = self.row(self.estafette(seed))
        return rows


def table(seeds: list[dict[str, Any]]) -> str:
    lines = ["seed  side         loss  seconds  sequences  speedup  peak MB  late s"]
    for rows in seeds:
        for side in (side for side in (*SIDES, "bound") if side in rows):
            row = rows[side]
            speedup = "outside" if row["speedup"] is None else f"{row['speedup']:.2f}"
            line = f"{rows['seed']:4}  {side:9}  {row['loss']:6.4f}  {row['seconds']:7.1f}"
            line += f"  {sum(row['sequences']):9}  {speedup:>7}"
            if row["plan"]["real_time"]:
                line += f"  {row['peak_memory_mb']:7}  {row['late_seconds']:6.1f}"
            lines.append(line)
    if any("outside" in line for line in lines):
        lines.append("outside: no two lone runs, of 1/8 to 4 times the length, enclose this loss")
    return "\n".join(lines)


def figure(seeds: list[dict[str, Any]]) -> str:
    usual = [run["curve"] for rows in seeds for run in rows["lone"] if run["plan"]["curve"]]
    ends = [[run["curve"][-1] for run in rows["lone"]] for rows in seeds]
    series = [
        Series("the fastest machine alone", "#777777", usual),
        Series("alone, the ends of whole runs", "#777777", ends, dashed=True),
    ]
    for side, label, colour in (
        ("torchft", "torchft's DiLoCo, tuned", "#d55e00"),
        ("estafette", "Estafette", "#0072b2"),
    ):
        if curves := [rows[side]["curve"] for rows in seeds if side in rows]:
            series.append(Series(label, colour, curves))
    speeds = ", ".join(f"{speed:g}" for speed in SPEEDS)
    return svg(f"A small GPT in real time, at speeds {speeds}; a line for each seed", series)


def machine() -> dict[str, Any]:
    lines = Path("/proc/cpuinfo").read_text().splitlines()
    names = [line.partition(":")[2].strip() for line in lines if line.startswith("model name")]
    return {
        "cpu": names[0] if names else platform.machine(),
        "cores": os.cpu_count(),
        "os": f"{platform.system()} {platform.release()}",
    }


def arguments() -> argparse.Namespace:
    def path(name: str) -> Path:
        return Path(name).absolute()

    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    parser = argparse.ArgumentParser(prog="dev/bench race", description=__doc__)
    add = parser.add_argument
    add("--data", type=path, required=True, help="a text, of which the last tenth validates")
    add("--seeds", type=int, default=3, help="the number of seeds (3)")
    add("--steps", type=int, default=600, help="the length, in steps of the fastest machine (600)")
    add(
        "--cost",
        type=int,
        default=0,
        help="shapes the lines, so that a model goes up and down in so many steps (0: loopback)",
    )
    add(
        "--sides",
        type=lambda names: names.split(","),
        default=list(SIDES),
        help="the sides that may run (estafette,torchft); torchft is also shown if it is cached",
    )
    add("--estafette", type=path, default=ROOT / "estafette", help="another launcher")
    add("--set", action="append", default=[], metavar="KEY=VALUE", help="a setting for Estafette")
    add(
        "--cache",
        type=path,
        default=cache / "estafette/bench/race",
        help="the folder of finished runs (~/.cache/estafette/bench/race)",
    )
    add(
        "--out",
        type=path,
        help="the results, with the figure beside them (bench/results/race[-COST].json)",
    )
    args = parser.parse_args()
    args.out = args.out or ROOT / f"bench/results/race{f'-{args.cost}' * bool(args.cost)}.json"
    if args.cost < 0:
        parser.error(f"--cost {args.cost} (expected at least 0)")
    if not set(args.sides) <= set(SIDES):
        parser.error(f"--sides {','.join(args.sides)} (expected estafette, torchft or both)")
    if args.seeds < 1 or args.steps < 20:
        parser.error(f"--seeds {args.seeds} --steps {args.steps} (expected at least 1 and 20)")
    if not args.data.is_file() or args.data.stat().st_size < LEAST_TEXT_BYTES:
        parser.error(f"--data {args.data} (expected a file of at least {LEAST_TEXT_BYTES} bytes)")
    if "estafette" in args.sides and not os.access(args.estafette, os.X_OK):
        parser.error(f"--estafette {args.estafette} (expected an executable launcher)")
    return args


def main() -> None:
    args = arguments()
    if "estafette" in args.sides and args.estafette == ROOT / "estafette":
        # This builds the checkout, which may need the network.
        subprocess.run([args.estafette, "classpath"], stdout=subprocess.DEVNULL, check=True)
    loopback.enter()
    # An exception ends the processes of the current run, which the signal alone would not.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    # PyTorch takes seconds to import, so this comes after the restart in the namespace.
    from runs import Runs

    race = Race(Runs(args.data, args.cache, args.estafette, args.set), args.steps, args.cost)
    seeds = [race.rows(seed, args.sides) for seed in range(1, args.seeds + 1)]
    report = {
        "benchmark": "race",
        "machine": machine(),
        "measured": datetime.now(timezone.utc).isoformat(),
        "data": args.data.name,
        "speeds": SPEEDS,
        "step_seconds": STEP_SECONDS,
        "cost": args.cost,
        "estafette_settings": args.set,
        "seeds": seeds,
    }
    args.out.parent.mkdir(parents=True, exist_ok=True)
    args.out.write_text(json.dumps(report, indent=2) + "\n")
    args.out.with_suffix(".svg").write_text(figure(seeds))
    print(f"{table(seeds)}\nwritten: {args.out} and {args.out.with_suffix('.svg')}")


if __name__ == "__main__":
    try:
        main()
    except (RuntimeError, subprocess.CalledProcessError) as error:
        sys.exit(f"dev/bench race: {error}")
