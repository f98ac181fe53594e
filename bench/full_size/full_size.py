"""Two machines exchange a model of full size in real time; see bench/README.md."""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import shlex
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import lines
import loopback
import numpy as np
import psutil  # type: ignore[import-untyped]

ROOT = Path(__file__).resolve().parents[2]
STAND_IN = ROOT / "bench/src/main/resources/org/estafette/bench/engine/stand_in.py"
TOKENIZER = ROOT / "docs/data/stories260K"
#: The shape of SmolLM2-135M.
SHAPE = dict(
    hidden_size=576, intermediate_size=1536, num_hidden_layers=30, num_attention_heads=9,
    num_key_value_heads=3, head_dim=64, vocab_size=49152, max_position_embeddings=1024)
MILLION_PARAMETERS = 135
STEP_SECONDS = (0.4, 0.52)
MOST_STEPS = sum(STEP_SECONDS[0] / seconds for seconds in STEP_SECONDS)
#: The scheduler plans for a run in which the faster machine takes 1,000 steps.
STEPS = round(1000 * MOST_STEPS)
TOKENS_OF_STEP = 8192
PORT = 25520
#: Until both machines have taken a step.
START_SECONDS = 300
ROWS = [
    f"{trainer}-{way}"
    for trainer in ("engine", "script")
    for way in ("guest", "member", "relay")
]
Figures = dict[str, Any]


@dataclass
class Reading:
    """The counters of a run at one moment; each list has the coordinator's first."""

    at: float
    steps: list[int]
    java_seconds: list[float]
    bytes_up: int
    pushes: list[Figures]
    #: The name of the node's worker.
    node: str


class Run:
    """A coordinator with one worker, and a node with the other behind a shaped line."""

    def __init__(self, row: str, launcher: Path, folder: Path, settings: Sequence[str]) -> None:
        self.trainer, self.way = row.split("-")
        self.launcher, self.folder, self.settings = launcher, folder, settings
        self.processes: list[Any] = []
        self.step_seconds = list(STEP_SECONDS)
        self.million_parameters = MILLION_PARAMETERS
        self.address = lines.address(0)
        self.tokens = STEPS * TOKENS_OF_STEP

    def measure(self, prefixes: list[list[str]], seconds: float) -> Figures:
        """The first half of the time is for settling down, and the second counts."""
        with contextlib.ExitStack() as stack:
            began = time.monotonic()
            stack.enter_context(self._started(0, prefixes[0], self._coordinator()))
            stack.enter_context(self._started(1, prefixes[1], self._node()))
            while not all(self._steps()):
                if time.monotonic() > began + START_SECONDS:
                    raise RuntimeError(f"no step after {START_SECONDS} s; read {self.folder}")
                self._sleep(0.5)
            joined = self._read()
            self._sleep(seconds / 2)
            first = self._read()
            self._sleep(seconds / 2)
            last = self._read()
            return {
                **between(first, last),
                "first_step_seconds": joined.at - began,
                "longest_round": max(p["steps"] for p in last.pushes[len(joined.pushes) :]),
                "java_peak_bytes": [peak_bytes(process.pid) for process in self.processes],
            }

    def _coordinator(self) -> list[str]:
        words = ["train", "--plain", "--out", "run", "--tokens", str(self.tokens), "--workers", "1"]
        words += ["--host", self.address, "--port", str(PORT)]
        words += ["--invite"] * (self.way == "guest")
        for setting in ["strategy=relay"] * (self.way == "relay") + list(self.settings):
            words += ["--set", setting]
        if self.trainer == "engine":
            words += ["--model", self._model(), "--from-scratch", "--data", self._corpus()]
            words += ["--context", "1024", "--batch", "8"]
        return words

    def _node(self) -> list[str]:
        words = ["node", "--workers", "1", "--join"]
        if self.way != "guest":
            while not (self.folder / "run/metrics.jsonl").exists():
                self._sleep(0.5)
            keys = self.folder / "run/gateway/keys"
            # A release that is measured beside this one may make no keys.
            return [*words, f"{self.address}:{PORT}", *["--keys", str(keys)] * keys.exists()]
        invitation = self.folder / "run/invitation.txt"
        while not (invitation.exists() and invitation.read_text().endswith("\n")):
            self._sleep(0.5)
        return [*words, invitation.read_text().strip(), "--route", "tls"]

    def _model(self) -> str:
        model = self.folder / "model"
        shutil.copytree(TOKENIZER, model, ignore=shutil.ignore_patterns("*.safetensors"))
        config = model / "config.json"
        config.write_text(json.dumps(json.loads(config.read_text()) | SHAPE))
        return str(model)

    def _corpus(self) -> str:
        corpus = self.folder / "corpus.txt"
        corpus.write_bytes((ROOT / "docs/data/alice.txt").read_bytes() * 20)
        return str(corpus)

    @contextlib.contextmanager
    def _started(self, machine: int, prefix: list[str], words: list[str]) -> Iterator[None]:
        name = self.folder / str(machine)
        seconds = str(self.step_seconds[machine])
        environment = os.environ | {"ESTAFETTE_CACHE": f"{name}.cache", "STAND_IN_SECONDS": seconds}
        if self.trainer == "engine":
            python = name.with_suffix(".python")
            call = shlex.join([sys.executable, str(STAND_IN), f"{name}.json"])
            python.write_text(f'#!/bin/sh\nexec {call} "$@"\n')
            python.chmod(0o700)
            environment["ESTAFETTE_PYTHON"] = str(python)
            words = [*words, "--engine", "torch", "--device", "cpu"]
        else:
            script = [sys.executable, str(Path(__file__).with_name("sleeping_script.py"))]
            size = str(self.million_parameters)
            words = [*words, "--", *script, f"{name}.steps", seconds, size]
        with open(f"{name}.out", "wb") as output:
            # The prefix and the launcher replace themselves, so this process becomes the JVM.
            process = psutil.Popen(
                [*prefix, str(self.launcher), *words], cwd=self.folder, env=environment,
                stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        self.processes.append(process)
        try:
            yield
        finally:
            with contextlib.suppress(psutil.NoSuchProcess):
                for each in [process, *process.children(recursive=True)]:
                    with contextlib.suppress(psutil.NoSuchProcess):
                        each.kill()
            process.wait()

    def _sleep(self, seconds: float) -> None:
        time.sleep(seconds)
        if any(process.poll() is not None for process in self.processes):
            raise RuntimeError(f"a process has ended; read the files *.out in {self.folder}")

    def _steps(self) -> list[int]:
        files = [self.folder / f"{machine}.steps" for machine in range(len(self.step_seconds))]
        return [file.stat().st_size if file.exists() else 0 for file in files]

    def _records(self) -> list[Figures]:
        # The last line may not be complete yet.
        text = (self.folder / "run/metrics.jsonl").read_text()
        return [json.loads(line) for line in text.split("\n")[:-1]]

    def _read(self) -> Reading:
        records = self._records()
        remote = [r["worker"] for r in records if not r.get("machine", {}).get("local", True)]
        return Reading(
            time.monotonic(),
            self._steps(),
            [sum(process.cpu_times()[:2]) for process in self.processes],
            psutil.net_io_counters(pernic=True)[f"{lines.INTERFACE}-1"].bytes_recv,
            [record for record in records if record["type"] == "push"],
            remote[0] if remote else "")


def between(first: Reading, last: Reading) -> Figures:
    """The coordinator's time is for the pushes of both workers, and the node's for its own."""
    seconds = last.at - first.at
    pushes = last.pushes[len(first.pushes) :]
    counts = [len(pushes), sum(push["worker"] == last.node for push in pushes)]
    if not pushes:
        raise RuntimeError(f"no push in {seconds:.0f} s (expected some); give more --seconds")
    return {
        "steps": (sum(last.steps) - sum(first.steps)) * STEP_SECONDS[0] / seconds,
        "pushes": len(pushes),
        "mean_round": statistics.mean(push["steps"] for push in pushes),
        "megabits_up": (last.bytes_up - first.bytes_up) * 8e-6 / seconds,
        "java_seconds_of_push": [
            (after - before) / count if count else None
            for before, after, count in zip(first.java_seconds, last.java_seconds, counts)],
    }


def simulated(way: str, megabits: float, settings: Sequence[str]) -> Figures:
    """The same run with a miniature that stands for the model. Its middle half counts."""
    keys = [
        f"simulation.parameters={MILLION_PARAMETERS}e6", "simulation.lines.first-beside=true",
        f"simulation.lines.upload={megabits * 1e6 / 8}",
        f"simulation.lines.download={megabits * 1e6 / 8}",
        f"workers.step-seconds={STEP_SECONDS[0]}",
        f"workers.speeds={[STEP_SECONDS[0] / seconds for seconds in STEP_SECONDS]}",
        *["strategy=relay"] * (way == "relay"), *settings]
    pushes = [record for record in simulate(2, STEPS, keys) if record["type"] == "push"]
    counted = pushes[len(pushes) // 4 : -len(pushes) // 4]
    seconds = counted[-1]["seconds"] - counted[0]["seconds"]
    return {
        "steps": sum(push["steps"] for push in counted[1:]) * STEP_SECONDS[0] / seconds,
        "mean_round": statistics.mean(push["steps"] for push in counted),
    }


def simulate(workers: int, steps: int, keys: Sequence[str]) -> list[Figures]:
    """The metrics of a miniature whose batches cannot be divided, as the script's cannot."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(
            [ROOT / "estafette", "simulate", "--plain", "--out", f"{folder}/run",
             "--workers", str(workers), "--data", ROOT / "docs/data/alice.txt", "--context", "32",
             "--batch", "1", "--tokens", str(32 * steps), "--set=model.gpt.layers=1",
             "--set=model.gpt.width=64", *(f"--set={key}" for key in keys)],
            check=True, stdout=subprocess.DEVNULL)
        return list(map(json.loads, Path(folder, "run/metrics.jsonl").read_text().splitlines()))


def peak_bytes(pid: int) -> int:
    status = Path(f"/proc/{pid}/status").read_text()
    return 1024 * int(status.partition("VmHWM:")[2].split()[0])


def copy_seconds() -> float:
    """The least processor time for a copy of the model into memory that is already there."""
    source, target = (np.ones(MILLION_PARAMETERS * 10**6, "float32") for _ in range(2))
    times = []
    for _ in range(5):
        start = time.process_time()
        np.copyto(target, source)
        times.append(time.process_time() - start)
    return min(times)


def line_of(name: str, figures: Figures, copy: float) -> str:
    copies = [f"{s / copy:.0f}" if s else "–" for s in figures["java_seconds_of_push"]]
    peaks = [f"{peak / 1e9:.1f}" for peak in figures["java_peak_bytes"]]
    return (
        f"| {name} | {figures['steps']:.2f} | {figures['mean_round']:.1f}"
        f" | {figures['longest_round']} | {figures['megabits_up']:.0f} | {'; '.join(copies)}"
        f" | {'; '.join(peaks)} | {figures['first_step_seconds']:.0f} |")


def main() -> None:
    parser = argparse.ArgumentParser("dev/bench full-size", description=__doc__)
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=ROWS)
    parser.add_argument("--seconds", type=float, default=300, help="after both have begun")
    parser.add_argument("--megabits", type=float, default=100, help="of the node's line")
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE")
    parser.add_argument("--beside", type=Path, help="the launcher of a release to compare with")
    parser.add_argument("--out", type=Path, default=ROOT / "bench/results/full-size.json")
    options = parser.parse_args()
    launchers = [ROOT / "estafette", *([options.beside.resolve()] if options.beside else [])]
    # A checkout builds itself, for which the namespace would lack the network.
    for launcher in launchers:
        subprocess.run([launcher, "classpath"], check=True, stdout=subprocess.DEVNULL)
    loopback.enter()

    copy = copy_seconds()
    print(f"A copy of the model takes {copy:.3f} s. Pairs are for the coordinator and the node.\n")
    print(
        f"| run | steps, of {MOST_STEPS:.2f} | mean round | longest round | Mbit/s up"
        " | copies for a push | Java's peak, GB | seconds until both train |")
    print("|---" * 8 + "|", flush=True)
    rows = {}
    for row in options.rows:
        for launcher in launchers:
            # A failed run keeps its folder.
            folder = Path(tempfile.mkdtemp(prefix="estafette-full-size-"))
            with lines.machines(2, options.megabits * 1e6 / 8) as prefixes:
                figures = Run(row, launcher, folder, options.set).measure(prefixes, options.seconds)
            shutil.rmtree(folder)
            name = row if launcher == launchers[0] else f"{row}, {version_of(launcher)}"
            rows[name] = figures
            print(line_of(name, figures, copy), flush=True)
    for way in dict.fromkeys("relay" if "relay" in row else "server" for row in options.rows):
        rows[f"simulated {way}"] = figures = simulated(way, options.megabits, options.set)
        print(f"| simulated {way} | {figures['steps']:.2f} | {figures['mean_round']:.1f} |")
    about = {key: getattr(options, key) for key in ("seconds", "megabits", "set")}
    result = {"machine": machine(), **about, "copy_seconds": copy, "rows": rows}
    options.out.write_text(json.dumps(result, indent=2) + "\n")


def version_of(launcher: Path) -> str:
    return subprocess.check_output([launcher, "--version"], text=True).split()[1]


def machine() -> str:
    name = Path("/proc/cpuinfo").read_text().partition("model name")[2].split("\n")[0]
    return f"{name.partition(':')[2].strip()}, {os.cpu_count()} cores"


if __name__ == "__main__":
    main()
