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
    every = (dict(zip(factors, values)) for values in itertools.product(*factors.values()))
    rows = [row for row in every if possible(row)]
    # A set of pairs is a number with a bit for each, since there are thousands of rows to compare.
    bits: dict[Pair, int] = {}

    def held(row: Row) -> int:
        return sum(bits.setdefault(pair, 1 << len(bits)) for pair in pairs(row))

    candidates = [(row, held(row)) for row in rows]
    lacking = (1 << len(bits)) - 1
    for row in given:
        lacking &= ~held(row)
    order = random.Random(0)
    tries = []
    # Greedy choice depends on how ties fall, so the cheapest of some orders is taken.
    for _ in range(10):
        order.shuffle(candidates)
        candidates.sort(key=lambda candidate: cost(candidate[0]))
        left, chosen = lacking, []
        while left:
            row, its = max(candidates, key=lambda candidate: (candidate[1] & left).bit_count())
            chosen.append(row)
            left &= ~its
        tries.append(chosen)
    return sorted(min(tries, key=lambda chosen: sum(map(cost, chosen))), key=rows.index)
