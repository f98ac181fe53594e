"""The steps of the node's `Muon` for the hidden matrices of a flat vector."""

from collections import defaultdict
from collections.abc import Iterator

import torch
from torch import Tensor

from .link import Message

# Matrices of one shape are orthogonalised together, up to so many elements.
MOST_ELEMENTS = 1 << 23


class Muon:
    """All matrices collect momentum in every step, and take turns to move."""

    def __init__(
        self, settings: Message, runs: list[slice], values: Tensor, gradient: Tensor,
        momentum: Tensor,
    ) -> None:
        """`runs` cover the matrices that are trained."""
        self._settings = settings
        self._runs = runs
        self._vectors = values, gradient, momentum
        self._matrices = [
            matrix for matrix in settings["matrices"]
            if any(run.start <= matrix["offset"] < run.stop for run in runs)
        ]

    def step(self, number: int, rate: float, dtype: torch.dtype, skipped: Tensor | None) -> None:
        """If `skipped` is true, the gradient is not finite, and nothing changes."""
        settings, (_, gradient, momentum) = self._settings, self._vectors
        kept, length = settings["momentum"], settings["period"] * rate
        if skipped is not None:
            gradient.masked_fill_(skipped, 0)
            kept, length = kept + (1 - kept) * skipped, length * ~skipped
        for run in self._runs:
            momentum[run].mul_(kept).add_(gradient[run])
        for batch in self._moving(number):
            values, gradients, momenta = zip(*map(self._views, batch))
            directions = torch.stack(momenta)
            if settings["nesterov"]:
                directions.mul_(settings["momentum"]).add_(torch.stack(gradients))
            steps = self._orthogonalised(directions, dtype).float()
            steps.mul_(length * batch[0]["scale"])
            for matrix, step in zip(values, steps):
                matrix.mul_(1 - length * settings["decay"]).sub_(step)

    def _moving(self, number: int) -> Iterator[list[Message]]:
        by_shape = defaultdict(list)
        for matrix in self._matrices:
            if (number + matrix["turn"]) % self._settings["period"] == 0:
                by_shape[matrix["rows"], matrix["columns"]].append(matrix)
        for (rows, columns), alike in by_shape.items():
            count = max(1, MOST_ELEMENTS // (rows * columns))
            yield from (alike[i : i + count] for i in range(0, len(alike), count))

    def _views(self, matrix: Message) -> list[Tensor]:
        shape, strides = (matrix["rows"], matrix["columns"]), (matrix["stride"], 1)
        return [vector.as_strided(shape, strides, matrix["offset"]) for vector in self._vectors]

    def _orthogonalised(self, matrices: Tensor, dtype: torch.dtype) -> Tensor:
        """Newton-Schulz iterations. Their small values would vanish in float16."""
        norms = torch.linalg.matrix_norm(matrices, keepdim=True)
        x = matrices.div_(norms + self._settings["epsilon"])
        x = x.bfloat16() if dtype == torch.bfloat16 else x
        is_tall = x.shape[1] > x.shape[2]
        x = x.mT if is_tall else x
        for a, b, c in self._settings["iterations"]:
            gram = x @ x.mT
            x = torch.baddbmm(x, torch.baddbmm(gram, gram, gram, beta=b, alpha=c), x, beta=a)
        return x.mT if is_tall else x
