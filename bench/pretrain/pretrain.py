"""The goals of pre-training, as far as a CPU can measure them; see bench/README.md."""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import re
import shlex
import socket
import statistics
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import psutil  # type: ignore[import-untyped]
import transformers

ROOT = Path(__file__).resolve().parents[2]
STAND_IN = ROOT / "bench/src/main/resources/org/estafette/bench/engine/stand_in.py"
MODEL = "HuggingFaceTB/SmolLM2-135M-Instruct"
SMALL = dict(
    hidden_size=256, intermediate_size=768, num_hidden_layers=6, num_attention_heads=4,
    num_key_value_heads=4, head_dim=64)
ROWS, CONTEXT, STEPS, WARM_UP = 4, 512, 12, 3
TINY = ["--set", "model.gpt.layers=1", "--set", "model.gpt.width=16", "--set", "model.gpt.heads=1"]
Figures = dict[str, Any]


class Bench:
    def __init__(self, folder: Path, text: Path, modes: list[str]) -> None:
        self.folder, self.text, self.modes = folder, text, modes

    def model(self, name: str, **changes: int) -> Path:
        """A folder with only a configuration and a tokenizer."""
        transformers.AutoConfig.from_pretrained(MODEL, **changes).save_pretrained(
            self.folder / name)
        transformers.AutoTokenizer.from_pretrained(MODEL).save_pretrained(self.folder / name)
        return self.folder / name

    def corpus(self, name: str, megabytes: int, files: int = 1) -> Path:
        """Its files are links to one, so that it needs little disk."""
        (folder := self.folder / name).mkdir()
        text = self.text.read_text()
        (folder / "0.txt").write_text((text * (1 + megabytes * 10**6 // len(text)))[
            : megabytes * 10**6])
        for i in range(1, files):
            os.link(folder / "0.txt", folder / f"{i}.txt")
        return folder

    @contextlib.contextmanager
    def started(self, name: str, *command: object, **variables: str) -> Iterator[Any]:
        """With a cache of its own, and its output in a log."""
        environment = dict(
            ESTAFETTE_CACHE=str(self.folder / f"{name}.cache"), ESTAFETTE_PYTHON=sys.executable)
        with open(self.folder / f"{name}.log", "w") as log:
            process = psutil.Popen(
                list(map(str, command)), stdout=log, stderr=log, cwd=self.folder,
                env={**os.environ, **environment, **variables})
        try:
            yield process
        finally:
            if process.poll() is None:
                process.terminate()
            process.wait()

    def train(self, name: str, *options: object, **variables: str) -> Any:
        return self.started(
            name, ROOT / "estafette", "train", "--out", name, "--device", "cpu", "--set",
            "management.port=0", *options, **variables)

    def log(self, name: str) -> str:
        return (self.folder / f"{name}.log").read_text()

    def pushes(self, name: str) -> list[Figures]:
        file = self.folder / name / "metrics.jsonl"
        lines = file.read_text().split("\n")[:-1] if file.exists() else []
        return [each for each in map(json.loads, lines) if "round_seconds" in each]

    def watch(
        self, name: str, process: Any, done: Callable[[], object] = lambda: False
    ) -> dict[str, int]:
        """Until it ends or is done. The result is the peak memory of its programs, by name."""
        peaks: dict[str, int] = {}
        while process.poll() is None and not done():
            with contextlib.suppress(psutil.Error, OSError):
                for each in process, *process.children(recursive=True):
                    status = Path(f"/proc/{each.pid}/status").read_text()
                    found = re.search(r"VmHWM:\s*(\d+)", status)
                    peak = 1024 * int(found[1]) if found else 0
                    peaks[each.name()] = max(peaks.get(each.name(), 0), peak)
            time.sleep(0.05)
        if process.poll():
            sys.exit(f"{name} has failed:\n{self.log(name)}")
        return peaks

    def speed(self) -> Figures:
        """Memory is that of the Python process, which stands for the device."""
        model, rows = self.model("small", **SMALL), {}
        for mode in self.modes:
            loop = Path(__file__).with_name("plain_loop.py")
            with self.started(mode, sys.executable, loop, model, ROWS, CONTEXT, STEPS, mode) as run:
                peak = self.watch(mode, run)["python"]
            seconds = statistics.mean(json.loads(self.log(mode).splitlines()[-1])[WARM_UP:])
            rows[mode] = {"tokens_per_second": ROWS * CONTEXT / seconds, "peak_bytes": peak}
        best = max(rows.values(), key=lambda row: row["tokens_per_second"])
        with self.train(
            "speed", "--model", model, "--from-scratch", "--data", self.text, "--engine", "torch",
            "--workers", 1, "--batch", ROWS, "--context", CONTEXT, "--tokens",
            STEPS * ROWS * CONTEXT, "--set", "inner.period=1", "--set", "evaluation.every=1",
            "--set", "evaluation.batches=1", "--set", "evaluation.sample=0",
            "--set", "local-steps.schedule=fixed", "--set", f"local-steps.count={WARM_UP}",
        ) as run:
            peak = self.watch("speed", run)["python"]
        first, *timed = self.pushes("speed")
        speed = sum(each["tokens"] for each in timed) / (timed[-1]["seconds"] - first["seconds"])
        return rows | {
            "estafette": {"tokens_per_second": speed, "peak_bytes": peak},
            "speed_ratio": speed / best["tokens_per_second"],
            "memory_ratio": peak / best["peak_bytes"]}

    def stand_in(self) -> Figures:
        account, python = self.folder / "stand-in.json", self.folder / "stand-in-python"
        python.write_text(
            f'#!/bin/sh\nexec {shlex.join(map(str, [sys.executable, STAND_IN, account]))} "$@"\n')
        python.chmod(0o700)
        with self.train(
            "stand-in", "--model", self.model("large", num_hidden_layers=35), "--from-scratch",
            "--data", self.corpus("corpus", 200), "--engine", "torch", "--workers", 1,
            "--context", 1024, "--batch", 8, "--tokens", 400 * 8 * 1024,
            ESTAFETTE_PYTHON=str(python), STAND_IN_SECONDS="0.4",
        ) as run:
            self.watch("stand-in", run)
        figures: Figures = json.loads(account.read_text())
        busy = figures["step_seconds"] + figures["validating_seconds"]
        return figures | {"busy": busy / figures["training_seconds"]}

    def start(self) -> Figures:
        """From the command to the first push, with empty caches, and the mean of three."""
        model, rows = self.model("first", **SMALL), {}
        for size, files in ("200MB", 1), ("20GB", 100):
            corpus, seconds, peaks = self.corpus(size + ".text", 200, files), [], []
            for name in (f"{size}-{i}" for i in range(3)):
                began = time.monotonic()
                with self.train(
                    name, "--model", model, "--from-scratch", "--data", corpus, "--workers", 1,
                    "--tokens", 10**7, "--batch", 1, "--context", 256,
                    "--set", "local-steps.schedule=fixed", "--set", "local-steps.count=1",
                ) as run:
                    peaks.append(self.watch(name, run, lambda: self.pushes(name))["java"])
                    seconds.append(time.monotonic() - began)
            rows[size] = {"seconds": statistics.mean(seconds), "peak_bytes": statistics.mean(peaks)}
        return rows | {key + "_ratio": rows["20GB"][key] / rows["200MB"][key] for key in rows[size]}

    def nodes(self) -> Figures:
        """Four guests get one pass as tokens from the coordinator, and each may keep a tenth.

        Every node fetches the validation text, which is as small a share as in a large corpus.
        """
        megabytes, names = 24, [f"node-{i}" for i in range(4)]
        fetched: dict[str, dict[object, int]] = {name: {} for name in names}
        most = dict.fromkeys(names, 0)

        def count() -> None:
            for name in names:
                held = 0
                for file in (self.folder / f"{name}.cache").glob("blocks/*/training.bin"):
                    with contextlib.suppress(OSError):
                        stat = file.stat()
                        held += stat.st_size
                        if re.fullmatch("[0-9a-f]+", file.parent.name):  # It is complete.
                            fetched[name][file, stat.st_mtime_ns] = stat.st_size
                most[name] = max(most[name], held)

        with socket.socket() as free:
            free.bind(("127.0.0.1", 0))
            port = free.getsockname()[1]
        with contextlib.ExitStack() as stack:
            run = stack.enter_context(self.train(
                "nodes", "--data", self.corpus("pass", megabytes), "--epochs", 1, "--nodes-only",
                "--invite", "--host", "127.0.0.1", "--port", port, "--context", 16, "--batch", 512,
                "--validation", 0.01, *TINY, "--set", "data.stream=on",
                "--set", "workers.await-nodes=4"))
            self.watch("nodes", run, lambda: "--join" in self.log("nodes"))
            line = re.findall(r"--join (\S+)", self.log("nodes"))[0]
            for name in names:
                stack.enter_context(self.started(
                    name, ROOT / "estafette", "node", "--join", line, "--route", "tls", "--workers",
                    1, "--threads", 1, "--set", f"files.cache-size={megabytes * 100}kB"))
            self.watch("nodes", run, count)
        whole = sum(f.stat().st_size for f in self.folder.glob("nodes.cache/blocks/*/training.bin"))
        return {
            "fetched_shares": [sum(own.values()) / whole for own in fetched.values()],
            "held_shares": [held / whole for held in most.values()]}


def main() -> None:
    rows = ["speed", "stand_in", "start", "nodes"]
    parser = argparse.ArgumentParser("dev/bench pretrain", description=__doc__)
    parser.add_argument("--data", type=Path, default=ROOT / "docs/data/alice.txt", help="any text")
    parser.add_argument("--rows", nargs="+", choices=rows, default=rows)
    parser.add_argument("--modes", nargs="+", default=["float32", "float32+compile", "bfloat16"])
    parser.add_argument("--out", type=Path, default=ROOT / "bench/results/pretrain.json")
    options = parser.parse_args()
    bench = Bench(Path(tempfile.mkdtemp(prefix="pretrain")), options.data.resolve(), options.modes)
    print("runs and logs:", bench.folder)
    results = json.loads(options.out.read_text()) if options.out.exists() else {}
    for row in options.rows:
        results[row] = getattr(bench, row)() | {"cores": os.cpu_count()}
        print(row, json.dumps(results[row], indent=2))
        options.out.write_text(json.dumps(results, indent=2) + "\n")


if __name__ == "__main__":
    main()
