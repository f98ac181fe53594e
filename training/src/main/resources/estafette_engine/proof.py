"""The part of a device's proof that the node's model does not reach, against PyTorch's CPU."""

import math

import numpy as np
import torch
from torch import Tensor

from .devices import Device
from .frozen import BLOCK, Stored
from .link import Message
from .model import LanguageModel
from .optimizer import Optimizer
from .sampler import Choice, Draw, Sampler
from .skeleton import Unsupported
from .weights import Spec

ADAMW = {"beta1": 0.9, "beta2": 0.99, "epsilon": 1e-8, "decay": 0.1, "decaysAll": False, "clip": 1}
MUON = {
    "momentum": 0.9, "nesterov": False, "decay": 0.1, "period": 1, "epsilon": 1e-8,
    "iterations": [[1.5, -0.5, 0.1]],
    "matrices": [{"offset": 16, "stride": 8, "rows": 4, "columns": 8, "turn": 0, "scale": 1}],
}

# That of Qwen3. Sums over so many take other kernels than those of the proof's model.
VOCABULARY = 151_936


def check(device: Device) -> None:
    cpu = Device(torch.device("cpu"), device.dtype)
    for name, compute in ("rounded weights", _expanded), ("the steps of AdamW", _stepped):
        if not torch.allclose(compute(device).float().cpu(), compute(cpu).float(), 1e-2, 1e-5):
            raise Unsupported(f"the device gets {name} wrong")
    # In bfloat16, two devices round Muon's products differently.
    seen, expected = (_stepped(each, {**ADAMW, "muon": MUON}).cpu() for each in (device, cpu))
    if not (seen - expected).norm() < 0.02 * expected.norm():
        raise Unsupported("the device gets the steps of Muon wrong")
    if not _chooses_well(device):
        raise Unsupported("the device gets the choice of tokens wrong")


def _chooses_well(device: Device) -> bool:
    """Each number must lie in its token's interval. Rounding may shift these a little."""
    logits = 3 * torch.randn(2, VOCABULARY, generator=torch.Generator().manual_seed(0))
    uniforms = torch.linspace(0.01, 0.99, 16).view(2, -1)
    there = (each.to(device.place, copy=True) for each in (logits, uniforms))
    tokens, logs = Choice(0.7, 0, set(), VOCABULARY).choose(*there).cpu().unbind(-1)
    expected = (logits.double() / 0.7).log_softmax(1)
    index = tokens.long().clamp(0, VOCABULARY - 1)
    own, upper = expected.gather(1, index), expected.exp().cumsum(1).gather(1, index)
    within = (upper - own.exp() - 1e-3 < uniforms) & (uniforms < upper + 1e-3)
    return bool((within & ((own - logs).abs() < 1e-2)).all())


def check_sampling(model: LanguageModel, sampler: Sampler) -> None:
    """Answers that end at different times must have the probabilities of a whole pass."""
    draws = [Draw(np.arange(3, n), np.full(n, 0.1 * n, np.float32)) for n in (5, 7)]
    for _ in sampler.sample(draws, Choice(1, 0, set(), model.config["vocab_size"])):
        pass
    for draw in draws:
        logits = model.next_logits(draw.text[:-1], None)[0].cpu()
        error = logits.log_softmax(0)[draw.tokens[-1]] - draw.log_probabilities[-1]
        if not error.abs() <= math.sqrt(torch.finfo(model.device.dtype).eps) * logits.abs().max():
            raise Unsupported("the device gets sampled answers wrong")


def _expanded(device: Device) -> Tensor:
    """Every level of both formats."""
    levels = torch.arange(256, dtype=torch.uint8).view(2, -1)
    q8_0 = Stored(levels.view(torch.int8), torch.linspace(-1, 2, 256 // BLOCK).half().view(2, -1))
    q4_0 = Stored(levels, torch.linspace(-1, 2, 512 // BLOCK).half().view(2, -1))
    moved = [stored.map(lambda part: part.to(device.place)) for stored in (q8_0, q4_0)]
    return torch.cat([stored.expand(device.dtype).flatten() for stored in moved])


def _stepped(device: Device, settings: Message = ADAMW) -> Tensor:
    """The change from two clipped steps on views of a vector, with the loss's scale if any."""
    start = torch.linspace(-1, 1, 96).to(device.place)
    values = start.clone()
    optimizer = Optimizer(settings, values, [Spec([4, 8], 16), Spec([30], 64)], device)
    for step in 1, 2:
        optimizer.gradient.copy_((step * start).cos() * optimizer.scale())
        optimizer.step(0.1)
    return values - start
