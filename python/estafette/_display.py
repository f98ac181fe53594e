"""Shows a run in a terminal or a notebook, from the lines and the metrics that it writes."""

from __future__ import annotations

import html
import re
import sys
from typing import Any

PROGRESS = re.compile(r"\s*[\d.]+ [\w .]*?(?:\s([\d.]+) %)?  steps ")
SECRET = re.compile(r"(\best1|\?token=)[\w-]+")
MOST_POINTS, MOST_LINES, MOST_CAUTIONS = 500, 400, 5


class Display:
    """Prints the lines. In a terminal, each progress line replaces the one before."""

    def line(self, text: str) -> None:
        out = sys.stderr
        progress = PROGRESS.match(text)
        if progress and progress[1]:
            text = f"[{'#' * round(float(progress[1]) / 10):.<10}]{text}"
        if out.isatty():
            # A line that wrapped could not be replaced.
            text = "\r\x1b[K" + (f"\x1b[?7l{text}\x1b[?7h" if progress else text)
        print(text, end="" if progress and out.isatty() else "\n", file=out, flush=True)

    def row(self, row: dict[str, Any]) -> None:
        pass

    def refresh(self, summary: dict[str, Any] | None, ended: bool) -> None:
        pass


class Page(Display):
    """One output of a cell, which is updated in place."""

    def __init__(self, handle: Any = None) -> None:
        self._handle = handle
        self._lines: list[str] = []
        self._cautions: list[str] = []
        self._curves: dict[str, list[tuple[float, float]]] = {}
        self._progress = self._join = self._shown = ""
        self._percent = 0.0

    def line(self, text: str) -> None:
        if progress := PROGRESS.match(text):
            self._progress, self._percent = text, float(progress[1] or 0)
            return
        if SECRET.search(text):
            self._join = f"{self._join}\n{text.strip()}".strip()
        if text.startswith("  caution ") and len(self._cautions) < MOST_CAUTIONS:
            self._cautions.append(SECRET.sub(r"\1…", text.strip()))  # The log scrolls away.
        self._lines = [*self._lines[-MOST_LINES:], SECRET.sub(r"\1…", text)]

    def row(self, row: dict[str, Any]) -> None:
        figures = row.get("telemetry", {}).get("figures", {})
        values = {
            "loss": row.get("train_loss"),
            "validation loss": row.get("validation_loss"),
            "reward": figures.get("reward"),
            "entropy": figures.get("entropy"),
            "held-out score": row.get("rewards", {}).get("held_out", {}).get("value"),
        }
        for name, value in values.items():
            if row["type"] == "progress" and isinstance(value, (int, float)):
                tokens = row["tokens"] + row.get("unpushed_tokens", 0)
                if name in ("validation loss", "held-out score"):
                    tokens = row.get("validated_tokens", row["tokens"])
                self._curves.setdefault(name, []).append((tokens, value))

    def refresh(self, summary: dict[str, Any] | None, ended: bool) -> None:
        if ended:
            self._join = ""  # These lines hold secrets, which would be saved with the notebook.
        if (page := self.html(summary)) != self._shown:
            self._shown = page
            self._handle.update({"text/html": page, "text/plain": self._progress}, raw=True)

    def html(self, summary: dict[str, Any] | None) -> str:
        percent, texts = self._percent, [self._progress, self._join]
        if summary and "verdict" in summary:
            percent = 100 * summary["tokens"] / max(1, summary.get("planned_tokens", 0))
            verdict = summary["verdict"]
            findings = verdict.get("findings", [])
            texts = [f"Recommended model: {verdict['recommended']}"]
            unchecked = any(finding["kind"] == "not-validated" for finding in findings)
            if unchecked and verdict["recommended"] == "last":
                texts[0] += " (not validated)"
            texts += [finding["text"] for finding in findings]
        texts += self._cautions
        wrap = "white-space:pre-wrap;overflow-wrap:anywhere"
        lines = html.escape("\n".join(self._lines))
        bar = f'<progress max="100" value="{percent:.0f}" style="width:100%"></progress>'
        return (
            (bar if self._progress or summary else "")
            + "".join(f'<pre style="{wrap}">{html.escape(text)}</pre>' for text in texts if text)
            + "".join(_chart(name, points) for name, points in self._curves.items())
            + '<div style="max-height:22em;overflow:auto;display:flex;flex-flow:column-reverse">'
            + f'<pre style="{wrap};flex:none">{lines}</pre></div>'
        )


def _chart(name: str, points: list[tuple[float, float]]) -> str:
    tokens, last = points[-1]
    low, high = min(y for _, y in points), max(y for _, y in points)
    line = " ".join(
        f"{50 + 260 * x / max(1, tokens):.0f},{130 - 100 * (y - low) / (high - low or 1):.0f}"
        for x, y in [*points[:: 1 + len(points) // MOST_POINTS], points[-1]]
    )
    return (
        '<svg width="330" height="155" font-size="12" fill="currentColor" role="img">'
        f'<text x="50" y="16">{name} {last:.3g}</text><g text-anchor="end">'
        f'<text x="45" y="34">{high:.3g}</text><text x="45" y="132">{low:.3g}</text>'
        f'<text x="310" y="146">{tokens:,} tokens</text></g>'
        '<path d="M50 30V130H310" fill="none" stroke="gray"/>'
        f'<polyline points="{line}" fill="none" stroke="#0072b2" stroke-width="2"/></svg>'
    )


def for_this_python() -> Display:
    ipython = sys.modules.get("IPython")
    if ipython is None or not hasattr(ipython.get_ipython(), "kernel"):
        return Display()
    return Page(ipython.display.display({"text/plain": "starting"}, raw=True, display_id=True))
