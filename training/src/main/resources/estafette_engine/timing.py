"""How fast a device is in a precision. Its name and what it claims to support do not tell."""

import math
import time
from collections.abc import Callable

import torch
from torch.nn import functional

from .devices import Device, is_out_of_memory
from .frozen import BLOCK, Stored

# Tokens and width: so large that a fast GPU does not wait for Python.
SIZE = 2048
SEQUENCES, HEAD = 4, 64

# Long enough for a GPU to raise its clock. The first pass also loads the kernels.
SECONDS = 0.5
FEWEST_PASSES = 3


def seconds(device: Device) -> float:
    """Of a forward and backward pass through a frozen layer; infinite if the device cannot."""
    try:
        return _fastest_pass(device)
    except (RuntimeError, TypeError) as error:
        if is_out_of_memory(error) or device.dtype == torch.float32:
            raise
        return math.inf
    finally:
        device.release_cache()


def expansion_tokens(device: Device) -> float:
    """Expanding a matrix from q4_0 takes as long as multiplying it by so many tokens."""
    random = torch.Generator().manual_seed(0)
    levels = torch.randint(256, (SIZE, SIZE // 2), dtype=torch.uint8, generator=random)
    scales = torch.full((SIZE, SIZE // BLOCK), 0.01, dtype=torch.float16)
    stored = Stored(levels, scales).map(lambda part: part.to(device.place))
    weight = stored.expand(device.dtype)
    # On a GPU, waiting for one result takes about as long as computing it.
    calls = 1 if device.is_cpu else 16
    expansion = _fastest(lambda: stored.expand(device.dtype), calls)
    return SIZE * expansion / _fastest(lambda: functional.linear(weight, weight), calls)


def _fastest_pass(device: Device) -> float:
    noise = torch.randn(SIZE, SIZE, generator=torch.Generator().manual_seed(0))
    weight = (noise / math.sqrt(SIZE)).to(device.place, device.dtype)
    inputs = noise.view(SEQUENCES, -1, SIZE).to(device.place, device.dtype).requires_grad_()

    def gradient() -> torch.Tensor:
        with device.autocast():
            heads = functional.linear(inputs, weight).view(SEQUENCES, -1, SIZE // HEAD, HEAD)
            heads = heads.transpose(1, 2)
            mixed = functional.scaled_dot_product_attention(heads, heads, heads, is_causal=True)
            hidden = mixed.transpose(1, 2).flatten(2)
            for _ in range(4):
                hidden = functional.silu(functional.linear(hidden, weight))
        return torch.autograd.grad(hidden.float().sum(), inputs)[0]

    return _fastest(gradient, 1)


def _fastest(compute: Callable[[], torch.Tensor], calls: int) -> float:
    times: list[float] = []
    while len(times) < FEWEST_PASSES or sum(times[1:]) < SECONDS:
        began = time.perf_counter()
        for _ in range(calls):
            result = compute()
        result.flatten()[0].item()  # Waits for the device.
        times.append(time.perf_counter() - began)
    return min(times)
