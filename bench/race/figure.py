"""Draws validation loss against time as SVG."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass
from html import escape

_LEFT, _RIGHT, _TOP, _BOTTOM = 60, 700, 40, 370


@dataclass(frozen=True)
class Series:
    label: str
    colour: str
    curves: Sequence[Sequence[tuple[float, float]]]
    """There is one for each seed."""
    dashed: bool = False


def svg(title: str, series: Sequence[Series]) -> str:
    """The first losses are far above the others, so the figure cuts them off."""
    points = [p for s in series for curve in s.curves for p in curve if math.isfinite(p[1])]
    losses = sorted(loss for _, loss in points)
    times = _ticks(0, max(seconds for seconds, _ in points))
    levels = _ticks(losses[0], losses[int(0.9 * len(losses))])

    def x(seconds: float) -> str:
        return f"{_LEFT + (_RIGHT - _LEFT) * seconds / times[-1]:.1f}"

    def y(loss: float) -> str:
        return f"{_BOTTOM - (_BOTTOM - _TOP) * (loss - levels[0]) / (levels[-1] - levels[0]):.1f}"

    def text(left: object, top: object, words: str, anchor: str = "middle") -> str:
        return f'<text x="{left}" y="{top}" text-anchor="{anchor}">{escape(words)}</text>'

    parts = [
        '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 720 420" font-family="sans-serif"'
        ' font-size="13">',
        f"<title>{escape(title)}</title>",
        '<rect width="720" height="420" fill="white"/>',
        f'<clipPath id="plot"><rect y="{_TOP}" width="720" height="420"/></clipPath>',
        text(_LEFT, 22, title, "start"),
        text((_LEFT + _RIGHT) // 2, 410, "seconds"),
        f'<g transform="rotate(-90)">{text(-(_TOP + _BOTTOM) // 2, 16, "validation loss")}</g>',
    ]
    parts += [text(x(seconds), _BOTTOM + 18, f"{seconds:g}") for seconds in times]
    for loss in levels:
        parts.append(f'<path d="M{_LEFT},{y(loss)}H{_RIGHT}" stroke="#e4e4e4"/>')
        parts.append(text(_LEFT - 6, float(y(loss)) + 4, f"{loss:g}", "end"))
    for row, one in enumerate(series):
        pen = f'fill="none" stroke="{one.colour}" stroke-width="1.5"'
        pen += ' stroke-dasharray="5 4"' * one.dashed
        parts.append('<g clip-path="url(#plot)">')
        for curve in one.curves:
            finite = [(x(seconds), y(loss)) for seconds, loss in curve if math.isfinite(loss)]
            parts.append(f'<polyline points="{" ".join(map(",".join, finite))}" {pen}/>')
            for left, top in finite if one.dashed else finite[-1:]:
                parts.append(f'<circle cx="{left}" cy="{top}" r="3" fill="{one.colour}"/>')
        parts.append(f'</g><path d="M400,{_TOP + 16 + 20 * row}h28" {pen}/>')
        parts.append(text(436, _TOP + 20 + 20 * row, one.label, "start"))
    return "\n".join([*parts, "</svg>", ""])


def _ticks(low: float, high: float) -> list[float]:
    """Returns round numbers that enclose the range."""
    least = max(high - low, 0.01) / 10
    unit = 10.0 ** math.floor(math.log10(least))
    step = next(unit * factor for factor in (1, 2, 5, 10) if unit * factor >= least)
    first = math.floor(low / step)
    return [i * step for i in range(first, max(first + 1, math.ceil(high / step)) + 1)]
