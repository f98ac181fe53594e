"""Frozen RMS norms in four operations. Their usual eight are half of a decoding step."""

import contextlib
import functools
import inspect
import math
from collections.abc import Callable, Iterator
from typing import Any

import torch
from torch import Tensor, nn

TRIAL_WIDTH, TRIAL_EPSILON = 8, 0.5


class ShortNorms:
    def __init__(self, model: nn.Module, dtype: torch.dtype) -> None:
        self._forwards: dict[nn.Module, Callable[[Tensor], Tensor]] = {}
        if dtype == torch.float16:
            return  # It would overflow before the division.
        for norm in model.modules():
            kind: Any = type(norm)
            weight = norm._parameters.get("weight")
            if kind.__name__.endswith("RMSNorm") and weight is not None:
                is_frozen = not weight.requires_grad and weight.dtype == dtype and weight.dim() == 1
                if is_frozen and (offset := _offset(kind, _settings(norm))) is not None:
                    self._forwards[norm] = _short(weight, offset, _epsilon(norm))

    @contextlib.contextmanager
    def used(self) -> Iterator[None]:
        """Only for passes without a gradient."""
        for norm, forward in self._forwards.items():
            norm.__dict__["forward"] = forward
        try:
            yield
        finally:
            for norm in self._forwards:
                del norm.__dict__["forward"]


def _short(weight: Tensor, offset: int, epsilon: float) -> Callable[[Tensor], Tensor]:
    floor = weight.new_full((1,), math.sqrt(epsilon * len(weight)), dtype=torch.float32)
    scale = ((weight.float() + offset) * math.sqrt(len(weight))).to(weight.dtype)

    def forward(inputs: Tensor) -> Tensor:
        length = torch.linalg.vector_norm(inputs, dim=-1, keepdim=True, dtype=torch.float32)
        return (inputs * scale).div_(length.hypot_(floor))

    return forward


def _epsilon(norm: Any) -> float:
    return float(norm.variance_epsilon if hasattr(norm, "variance_epsilon") else norm.eps)


def _settings(norm: nn.Module) -> str:
    """All that may make it compute something else than another norm of its class."""
    harmless = ("_", "training", "eps", "variance_epsilon")
    return str({key: value for key, value in vars(norm).items() if not key.startswith(harmless)})


@functools.cache
def _offset(kind: Any, settings: str) -> int | None:
    """What a class adds to its weights, by a trial; None if it has another formula."""
    inputs = torch.linspace(-1, 2, TRIAL_WIDTH)[None]
    try:
        trial = kind(TRIAL_WIDTH, eps=TRIAL_EPSILON).requires_grad_(False)
        trial.weight.copy_(inputs[0].cos())
        if _settings(trial) == settings and len(inspect.signature(trial.forward).parameters) == 1:
            for offset in 0, 1:
                if _short(trial.weight, offset, _epsilon(trial))(inputs).allclose(trial(inputs)):
                    return offset
    except (AttributeError, RuntimeError, TypeError):
        pass  # It is made or called in another way.
    return None
