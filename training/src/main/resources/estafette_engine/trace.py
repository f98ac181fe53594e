"""Finds out what memory a model needs, by loading it and taking a pass on fake tensors."""

import contextlib
import functools
import traceback
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

import numpy as np
import torch
from torch import Tensor, nn
from torch.nn.attention import SDPBackend, sdpa_kernel
from torch.utils._python_dispatch import _disable_current_modes

from . import linear, passes
from .devices import Device
from .fakes import FakeMode
from .frozen import Stored
from .head import Head
from .kernels import Attention
from .link import Message
from .losses import CrossEntropy
from .model import LanguageModel
from .passes import Example, Pass
from .routers import Load
from .skeleton import Group, Skeleton, Unsupported
from .weights import Weights


@dataclass(frozen=True, kw_only=True)
class _FakeDevice(Device):
    """Has its tensors on the CPU, and makes the choices of another device."""

    real: Device

    @property
    def is_cpu(self) -> bool:
        return self.real.is_cpu

    @property
    def padded(self) -> Callable[[int], int]:
        return self.real.padded


class _FakeModel(LanguageModel):
    """Assumes what a real model finds out from its values."""

    @functools.cached_property
    def _head(self) -> Head | None:
        if not linear.is_plain(self._output):
            return None
        config = self._model.config.get_text_config(decoder=True)
        cap = getattr(config, "final_logit_softcapping", None)
        return Head(self._output, self.weights.scratch, 1, cap)

    def _keeps_examples_apart(self, by_rows: bool) -> bool:
        return True


def trace(request: Message, device: Device) -> Message:
    """The node's `MemoryTrace`, for a recipe with its `stored` tensors and its largest pass."""
    skeleton = Skeleton(request, device)
    routers = skeleton.routers
    found: Message = {"slow_paths": skeleton.kernels.slow_paths}
    found |= {"router_note": routers.note, "router_caution": routers.caution}
    with FakeMode() as mode, _attention_of(device), _norms_of(device):
        # Until loading has shown which of them are used.
        found["weights"] = sum(Stored.empty(**each).nbytes for each in request["stored"].values())
        try:
            fake = _FakeDevice(torch.device("cpu"), device.dtype, real=device)
            weights = Weights(request, skeleton, fake)
            found |= _load(weights, request["stored"], mode)
            found |= _compute(weights, request, mode)
        except Unsupported:
            raise
        except Exception as error:  # Some models choose their shapes by their values.
            traceback.print_exc()
            found["failure"] = f"{type(error).__name__}: {error}".splitlines()[0]
    return found


def _load(weights: Weights, stored: Message, mode: FakeMode) -> Message:
    def freeze(group: Group) -> None:
        weights.freeze(group, [Stored.empty(**stored[name]) for name in group.names])

    most = 0  # In main memory, through which each tensor passes.
    for group in weights.wanted:
        before = mode.held if weights.device.is_cpu else weights.table_bytes
        most = max(most, before + mode.growth(functools.partial(freeze, group)))
    weights.complete()
    tables = weights.table_bytes
    kept = mode.held if weights.device.is_cpu else tables
    return {"weights": mode.held - tables, "tables": tables, "loading": max(0, most - kept)}


def _compute(weights: Weights, request: Message, mode: FakeMode) -> Message:
    rows, length = request["sequences"], request["sequence_length"]
    model = _FakeModel(weights, rows * length, request["recomputes"])
    values, gradient = torch.empty(2, weights.length)

    def step() -> None:
        routers = weights.skeleton.routers
        weights.bind(values, gradient)
        for each in _largest_passes(model, rows, length, request["packs"]):
            load = Load(routers, each.inputs.size, 1) if routers.coefficient else None
            sums, balancing = CrossEntropy().with_balancing(model, each, load)
            torch.autograd.backward(sums[0] + balancing)

    found = {"activations": mode.growth(step)}
    if request["answers"]:
        two, three = _cache(model, 2, mode), _cache(model, 3, mode)
        found |= {"cache_per_token": three - two, "cache_per_text": max(0, 3 * two - 2 * three)}
    return found


def _largest_passes(model: LanguageModel, rows: int, length: int, packs: bool) -> Iterator[Pass]:
    def unit(token: int, tokens: int) -> passes.Unit:
        return (Example(np.full(tokens, token, np.int64), np.full(tokens, token, np.int64)),)

    yield from model.divide([unit(0, length)] * rows)
    # A pack needs more for each token, so it may be the largest unless it has far fewer of them.
    pack = min(model.tokens, model.weights.skeleton.kernels.longest_pack)
    if packs and model.packable and 2 * pack > model.tokens > 2:
        yield from passes.divide([unit(0, 1), unit(1, pack - 1)], pack, pack, model.device.padded)
    if packs and model.packable and model.attends_by_rows and rows > 1 and length > 1:
        yield from model.divide([unit(row, length - row % 2) for row in range(rows)])


def _cache(model: LanguageModel, tokens: int, mode: FakeMode) -> int:
    """The bytes that are kept of a text in order to continue it."""
    cache = model.next_logits(np.zeros(tokens, np.int64), None)[1]
    with_it = mode.held
    del cache
    return with_it - mode.held


@contextlib.contextmanager
def _norms_of(device: Device) -> Iterator[None]:
    """A GPU's autocast computes layer norms in float32, which the CPU's does not."""
    usual = nn.functional.layer_norm

    def widened(*arguments: Any, **named: Any) -> Tensor:
        wide: list[Any] = [x.float() if isinstance(x, Tensor) else x for x in arguments]
        return usual(*(arguments if named else wide), **named)

    setattr(nn.functional, "layer_norm", usual if device.is_cpu else widened)
    try:
        yield
    finally:
        setattr(nn.functional, "layer_norm", usual)


@contextlib.contextmanager
def _attention_of(device: Device) -> Iterator[None]:
    """Has the CPU fuse attention only where that device does."""
    usual = nn.functional.scaled_dot_product_attention

    @functools.cache
    def is_fused(form: Attention) -> bool:
        with _disable_current_modes():
            return form.is_fused(device)

    def attend(query: Tensor, *arguments: Any, **named: Any) -> Tensor:
        masked = named.get("attn_mask") is not None
        form = Attention(query.shape[-1], named.get("enable_gqa", False), masked)
        with contextlib.nullcontext() if is_fused(form) else sdpa_kernel(SDPBackend.MATH):
            return usual(query, *arguments, **named)

    setattr(nn.functional, "scaled_dot_product_attention", attend)
    try:
        yield
    finally:
        setattr(nn.functional, "scaled_dot_product_attention", usual)
