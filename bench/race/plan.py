"""The machines of the race, and the settings of one run on them."""

from __future__ import annotations

import math
from dataclasses import dataclass

SPEEDS = (1.0, 0.77, 0.38, 0.17)
STEP_SECONDS = 0.15
"""The time that the fastest machine needs for one batch."""
BATCH = 8
CONTEXT = 32
CURVE_POINTS = 20
"""Estafette validates this often by default, and the other sides follow it."""


@dataclass(frozen=True)
class Plan:
    """Everything that decides a run's result, apart from the text."""

    side: str
    """One of lone, bound, torchft and estafette."""
    steps: int
    """The run's length, as the steps that the fastest machine would take if it never waited."""
    seed: int
    rate: float
    real_time: bool = False
    curve: bool = False
    round_steps: int = 1
    """The fastest machine's steps in one of torchft's rounds."""
    outer_rate: float = 1.0
    outer_momentum: float = 0.0
    cost: int = 0
    """The fastest machine's steps in which a model goes up and down a line; 0 for loopback."""
    fragments: int = 1
    """Each of torchft's rounds exchanges one of so many parts of the model."""
    overlap: float = 0.0
    """The share of a round's steps during which torchft's exchange travels."""
    keep: float = 0.0
    """The share of its own parameters that a machine of torchft keeps after an exchange."""

    @property
    def machines(self) -> int:
        return 1 if self.side in ("lone", "bound") else len(SPEEDS)

    @property
    def has_lines(self) -> bool:
        """Whether each machine runs in a network namespace of its own."""
        return self.real_time and self.cost > 0

    @property
    def sequences(self) -> int:
        """The work of the whole run."""
        return BATCH * (self.steps if self.side == "lone" else round(self.steps * sum(SPEEDS)))

    @property
    def steps_by_speed(self) -> list[int]:
        """The steps of each machine in one of torchft's rounds."""
        return [max(1, math.floor(self.round_steps * speed + 1e-9)) for speed in SPEEDS]

    @property
    def rounds(self) -> int:
        """The number of torchft's rounds that comes nearest to the run's work."""
        return max(1, round(self.sequences / BATCH / sum(self.steps_by_speed)))

    @property
    def charged_seconds(self) -> float:
        """The time of a run that does not sleep: that of its steps, and of its bytes."""
        if self.side != "torchft":
            return self.steps * STEP_SECONDS
        slowest = max(steps / speed for steps, speed in zip(self.steps_by_speed, SPEEDS))
        # In a ring, each machine sends nearly two fragments, and receives as much meanwhile.
        exchange = self.cost * (self.machines - 1) / self.machines / self.fragments
        steps = slowest + max(0.0, exchange - self.overlap * slowest)
        return self.rounds * steps * STEP_SECONDS


def schedule(step: int, steps: int) -> float:
    """Estafette's default schedule: a warm-up of 3 %, and then a cosine down to a tenth."""
    warmup = math.ceil(0.03 * steps)
    if step < warmup:
        return (step + 1) / warmup
    return 0.1 + 0.45 * (1 + math.cos(math.pi * (step - warmup) / (steps - warmup)))
