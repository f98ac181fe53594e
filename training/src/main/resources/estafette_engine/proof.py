"""The part of a device's proof that the node's model does not reach, against PyTorch's CPU."""

import torch
from torch import Tensor

from .devices import Device
from .frozen import BLOCK, Stored
from .optimizer import Optimizer
from .skeleton import Unsupported
from .weights import Spec

ADAMW = {"beta1": 0.9, "beta2": 0.99, "epsilon": 1e-8, "decay": 0.1, "decaysAll": False, "clip": 1}


def check(device: Device) -> None:
    cpu = Device(torch.device("cpu"), device.dtype)
    for name, compute in ("rounded weights", _expanded), ("the steps of AdamW", _stepped):
        if not torch.allclose(compute(device).float().cpu(), compute(cpu).float(), 1e-2, 1e-5):
            raise Unsupported(f"the device gets {name} wrong")


def _expanded(device: Device) -> Tensor:
    """Every level of both formats."""
    levels = torch.arange(256, dtype=torch.uint8).view(2, -1)
    q8_0 = Stored(levels.view(torch.int8), torch.linspace(-1, 2, 256 // BLOCK).half().view(2, -1))
    q4_0 = Stored(levels, torch.linspace(-1, 2, 512 // BLOCK).half().view(2, -1))
    moved = [stored.map(lambda part: part.to(device.place)) for stored in (q8_0, q4_0)]
    return torch.cat([stored.expand(device.dtype).flatten() for stored in moved])


def _stepped(device: Device) -> Tensor:
    """The change from two clipped steps on views of a vector, with the loss's scale if any."""
    start = torch.linspace(-1, 1, 96).to(device.place)
    values = start.clone()
    optimizer = Optimizer(ADAMW, values, [Spec([4, 8], 16), Spec([30], 64)], device)
    for step in 1, 2:
        optimizer.gradient.copy_((step * start).cos() * optimizer.scale())
        optimizer.step(0.1)
    return values - start
