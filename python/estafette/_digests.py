"""Tells from a few elements whether two processes hold the same tensor."""

from __future__ import annotations

import sys
from typing import Any, Container, Optional

import numpy as np

from ._selection import buffers_of, in_queues, is_batch_count, is_inexact, is_ordinary, is_statistic
from ._selection import parameters_of
from ._sharding import is_sharded, local
from ._tensors import as_real

FILE = "untrained.json"
"""In a checkpoint: the digests of the tensors that it lacks."""
_SAMPLES = 32
_GOLDEN_RATIO = 0.6180339887498949
# What a device computes in place of zero, as for the sine of pi, may have either sign.
_NEARLY_ZERO = 2.0**-10


def sampled(tensor: Any, count: int = _SAMPLES) -> Any:
    """Elements from all over this rank's part of a tensor, on its device, whatever its strides."""
    own = as_real(local(tensor)).detach()
    if own.numel() <= count:
        return own.flatten().clone()
    # Equal distances would meet the same column in each row.
    places = (np.arange(count) * _GOLDEN_RATIO % 1 * own.numel()).astype("i8")
    torch = sys.modules["torch"]
    index = torch.from_numpy(np.stack(np.unravel_index(places, tuple(own.shape))))
    return own[tuple(index.to(own.device))]


def digests(model: Any, exchanged: Container[str], buffers: Optional[bool]) -> dict[str, str]:
    """Of the tensors that a run does not exchange, and that decide what the model computes."""
    found = {
        name: _of_parameter(parameter)
        for name, parameter in parameters_of(model).items()
        if name not in exchanged and _is_comparable(name, parameter) and is_inexact(parameter)
    }
    # A quantized layer packs its buffers for the kernels of its device.
    if buffers is False or any(getattr(m, "hf_quantizer", None) for m in model.modules()):
        return found
    queued = in_queues(model)
    for name, buffer in buffers_of(model).items():
        is_own = name in queued or is_statistic(name) or is_batch_count(name)
        if name not in exchanged and not is_own and _is_comparable(name, buffer):
            found[name] = _of_buffer(buffer)
    return found


def _is_comparable(name: str, tensor: Any) -> bool:
    # PEFT keeps the random head that a trained copy replaces, but does not use it.
    return is_ordinary(tensor) and not is_sharded(tensor) and "original_module." not in name


def _of_parameter(parameter: Any) -> str:
    """No change of precision alters a sign bit, not even where the number becomes zero."""
    return _packed(np.signbit(sampled(parameter).cpu().float().numpy()))


def _of_buffer(buffer: Any) -> str:
    values = sampled(buffer).cpu()
    if is_inexact(buffer):
        values = values.bfloat16()
    numbers = values.double().numpy()
    if is_inexact(buffer) and (numbers < -_NEARLY_ZERO).any():
        return _packed(numbers < -_NEARLY_ZERO)
    # Random phases and permutations have one sign, so their sizes have to tell them apart.
    return _packed(numbers > numbers.max() * _GOLDEN_RATIO)


def _packed(bits: Any) -> str:
    return str(np.packbits(bits).tobytes().hex().ljust(_SAMPLES // 4, "0"))
