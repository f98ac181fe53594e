"""Reads what a run has written to its folder."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

Metric = dict[str, Any]


class RunFolder:
    def __init__(self, path: Path) -> None:
        self.path = path
        self._parsed: dict[str, Metric] = {}

    def metrics(self) -> list[Metric]:
        """The complete lines of metrics.jsonl so far."""
        file = self.path / "metrics.jsonl"
        lines = file.read_text().split("\n")[:-1] if file.exists() else []
        # Tests ask many times a second, and would take the cores from the run.
        self._parsed.update((line, json.loads(line)) for line in lines if line not in self._parsed)
        return [self._parsed[line] for line in lines]

    def pushes(self, since: int = 0) -> list[Metric]:
        """The pushes that were used, from that line of the metrics on."""
        metrics = self.metrics()[since:]
        return [m for m in metrics if m["type"] == "push" and m["outcome"] != "refused"]

    def summary(self) -> Any:
        return json.loads((self.path / "summary.json").read_text())

    def checkpoints(self) -> list[Path]:
        return sorted((self.path / "checkpoints").glob("version-" + "[0-9]" * 8))

    def model(self) -> Path:
        """The checkpoint with which the run has ended."""
        return self.path / str(self.summary()["checkpoint"])
