"""Logistic regression with NumPy alone: estafette train --workers 2 -- python3 linear.py"""

from typing import Any

import numpy as np

import estafette

Array = Any

FEATURES = 64
random = np.random.default_rng(1)
truth = random.normal(size=FEATURES).astype("float32")
model = {"weights": np.zeros(FEATURES, "float32"), "bias": np.zeros(1, "float32")}
worker = estafette.join(model)


def batch(size: int, source: np.random.Generator) -> tuple[Array, Array]:
    rows = source.normal(size=(size, FEATURES)).astype("float32")
    return rows, (rows @ truth + 0.5 > 0).astype("float32")


def likelihood(rows: Array) -> Array:
    return 1 / (1 + np.exp(-(rows @ model["weights"] + model["bias"])))


def loss(guess: Array, labels: Array) -> float:
    return float(-np.log(np.where(labels == 1, guess, 1 - guess) + 1e-7).mean())


def validate() -> tuple[float, float]:
    rows, labels = batch(2000, np.random.default_rng(2))
    guess = likelihood(rows)
    return loss(guess, labels), float(((guess > 0.5) == labels).mean())


worker.evaluate(validate)
while not worker.should_stop:
    # Without a loader to share: other rows for each worker and step, also after --resume.
    rows, labels = batch(32, np.random.default_rng([100, worker.shard, worker.position]))
    guess = likelihood(rows)
    rate = 0.3 * worker.learning_rate_scale
    model["weights"] -= rate * rows.T @ (guess - labels) / len(rows)
    model["bias"] -= rate * (guess - labels).mean()
    worker.step(loss(guess, labels), tokens=len(rows))
