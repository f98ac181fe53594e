"""The two searches of the race: for the best settings, and for the lone machine's time."""

from __future__ import annotations

import functools
import math
from collections.abc import Callable, Sequence

Point = tuple[float, ...]


def descend(axes: Sequence[Sequence[float]], start: Point, cost: Callable[[Point], float]) -> Point:
    """Moves along each axis of a grid in turn, for as long as the cost falls."""

    @functools.cache
    def known(point: Point) -> float:
        value = cost(point)
        return math.inf if math.isnan(value) else value

    best = start
    for axis, values in enumerate(axes):
        for direction in (1, -1):
            while 0 <= (index := values.index(best[axis]) + direction) < len(values):
                neighbour = (*best[:axis], values[index], *best[axis + 1 :])
                if known(neighbour) >= known(best):
                    break
                best = neighbour
    return best


def lengths(usual: int) -> list[int]:
    """Returns the lengths that the lone machine may run: 1/8 to 4 times the usual, √2 apart."""
    return sorted({max(1, round(usual * 2 ** (half / 2))) for half in range(-6, 5)})


def steps_for(loss: float, usual: int, final_loss: Callable[[int], float]) -> float | None:
    """Returns the length of a lone run that would end at this loss, or None outside of `lengths`.

    It goes from the usual length towards the loss until two whole runs enclose it, and
    interpolates between them in the logarithm of the length.
    """
    if not math.isfinite(loss):
        return None
    longer = final_loss(usual) > loss
    way = [steps for steps in lengths(usual) if steps == usual or (steps > usual) == longer]
    if not longer:
        way.reverse()
    for near, far in zip(way, way[1:]):
        if (final_loss(far) > loss) != longer:
            share = (final_loss(near) - loss) / (final_loss(near) - final_loss(far))
            return near * math.pow(far / near, share)
    return None
