"""Chooses few combinations in which every value of a factor meets every value of each other."""

from __future__ import annotations

import itertools
import random
from collections.abc import Callable, Mapping, Sequence

Row = dict[str, str]
Pair = tuple[tuple[str, str], tuple[str, str]]


def pairs(row: Row) -> set[Pair]:
    return set(itertools.combinations(row.items(), 2))


def cover(
    factors: Mapping[str, Sequence[str]],
    possible: Callable[[Row], bool],
    cost: Callable[[Row], float],
    given: Sequence[Row],
) -> list[Row]:
    """Possible rows that hold every possible pair that the given rows lack; always the same."""
    rows = [dict(zip(factors, values)) for values in itertools.product(*factors.values())]
    candidates = [(row, pairs(row), cost(row)) for row in rows if possible(row)]
    order = random.Random(0)
    tries = []
    # Greedy choice depends on how ties fall, so the cheapest of some orders is taken.
    for _ in range(50):
        order.shuffle(candidates)
        left = set().union(*(held for _, held, _ in candidates)).difference(*map(pairs, given))
        chosen = []
        while left:
            row, held, _ = max(candidates, key=lambda c: (len(c[1] & left), -c[2]))
            chosen.append(row)
            left -= held
        tries.append(chosen)
    return sorted(min(tries, key=lambda chosen: sum(map(cost, chosen))), key=rows.index)
