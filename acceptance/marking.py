"""A training script whose batches mark the model, so that a model shows which batches it holds.

Each batch lowers two stripes, which lie in different fragments and slices. A stripe is one block
of the codecs, which therefore carry it exactly.
"""

from __future__ import annotations

import time

import numpy
from numpy.typing import NDArray

BATCHES, STRIPE, MARK = 277, 2048, -0.01
STEP_SECONDS = 0.4


def initial() -> dict[str, NDArray[numpy.float32]]:
    """Over a million parameters, which the direct exchange needs."""
    random = numpy.random.default_rng(11)
    return {
        "marks": random.normal(0, 0.02, (2 * BATCHES, STRIPE)).astype("f4"),
        "noise": random.normal(0, 0.02, 6 * STRIPE).astype("f4"),
    }


def stripes(batch: int) -> list[int]:
    return [batch * 7 % BATCHES, BATCHES + (batch * 13 + 1) % BATCHES]


def lacking(marks: NDArray[numpy.float32]) -> list[int]:
    """The batches of which a trained model lacks a stripe."""
    weights = numpy.median(marks - initial()["marks"], axis=1) / MARK
    return [batch for batch in range(BATCHES) if weights[stripes(batch)].min() < 1e-4]


def main() -> None:
    import estafette

    model, random = initial(), numpy.random.default_rng()
    worker = estafette.join(model)
    for batch in worker.share(list(range(BATCHES))):
        time.sleep(STEP_SECONDS)
        model["marks"][stripes(batch)] += MARK
        model["noise"] += (random.normal(0, 0.002, 6 * STRIPE) - 0.02 * model["noise"]).astype("f4")
        worker.step(1 + 900 * float((model["noise"] ** 2).mean()), tokens=100)


if __name__ == "__main__":
    main()
