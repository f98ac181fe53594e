"""Decides which of a model's tensors a process offers to its run."""

from __future__ import annotations

import enum
import re
import sys
from typing import Any, Iterable, Iterator, Mapping, NamedTuple, Optional

from ._sharding import is_sharded, local
from ._tensors import plain

FEW = 250_000
"""So many elements, a megabyte, cost little on any link."""
# Beside a larger element, a compressed push would lose all others. Masks have such elements.
_LARGEST = 1e8
_LARGEST_EXACT_INTEGER = 2**24
_POINTER = re.compile(r"(^|_)(ptr|pointer|cursor|index|idx|pos|position)$")
_NAMES_SHOWN = 5


class Need(enum.IntEnum):
    REQUIRED = enum.auto()
    """A run without the tensor refuses the process."""
    WANTED = enum.auto()
    """A new run gets the tensor, but an existing one may lack it."""
    SPARE = enum.auto()
    """The tensor takes part only in a run that has it already."""


class Candidate(NamedTuple):
    name: str
    tensor: Any
    is_buffer: bool
    need: Need


def candidates(model: Any, buffers: Optional[bool], frozen: Optional[bool]) -> list[Candidate]:
    """In the order of their need, as in the protocol. buffers, frozen: as for join."""
    if isinstance(model, Mapping):
        return [Candidate(name, value, False, Need.REQUIRED) for name, value in model.items()]
    parameters = {name: p for name, p in parameters_of(model).items() if p.numel() > 0}
    found = [
        Candidate(name, parameter, False, Need.REQUIRED)
        for name, parameter in parameters.items()
        if parameter.requires_grad
    ]
    trained = _size(each.tensor for each in found)
    if buffers is not False:
        found += _buffers(model, bool(buffers), bool(buffers and frozen), max(FEW, trained))
    if frozen is not False:
        rest = {name: p for name, p in parameters.items() if not p.requires_grad}
        # The base of an adapter is pretrained, and is meant to stay as it is.
        is_base = _has_adapter(model) or any("lora_" in name for name in parameters)
        are_few = _size(rest.values()) <= max(FEW, trained // 10) and not is_base
        need = Need.REQUIRED if frozen else Need.WANTED if are_few else Need.SPARE
        found += [
            Candidate(name, parameter, False, need)
            for name, parameter in rest.items()
            if is_ordinary(parameter) and is_inexact(parameter) and _is_writable(parameter)
            # Ranks must offer the same tensors, and each sees only its own part of a sharded one.
            and (need is not Need.WANTED or is_sharded(parameter) or parameter.isfinite().all())
        ]
    return sorted(found, key=lambda each: each.need)


def _buffers(model: Any, asked: bool, unsaved_too: bool, room: int) -> Iterator[Candidate]:
    keys = model.state_dict().keys()
    saved = set(map(plain, keys))
    usable = {
        name: buffer
        for name, buffer in buffers_of(model).items()
        if (name in saved or unsaved_too) and not is_batch_count(name) and _fits_a_vector(buffer)
    }
    # This leaves out those in a checkpoint_wrapper, so that a run without them can be resumed.
    required = {
        plain(name)
        for name, buffer in model.named_buffers()
        if asked and (unsaved_too or (name in keys and is_inexact(buffer)))
    }
    queued = in_queues(model)
    others = {
        name: buffer
        for name, buffer in usable.items()
        if not (is_statistic(name) or name in queued or _is_mask(buffer))
        # Transformers reads a checkpoint's integers as they are stored, so they must stay integers.
        and (is_inexact(buffer) or not hasattr(getattr(model, "config", None), "to_json_string"))
    }
    wanted = set(others) if asked else set() if _has_adapter(model) else _smallest(others, room)
    for name, buffer in usable.items():
        need = Need.WANTED if name in wanted or is_statistic(name) else Need.SPARE
        yield Candidate(name, buffer, True, Need.REQUIRED if name in required else need)


def _smallest(buffers: Mapping[str, Any], room: int) -> set[str]:
    """Those that fit. The buffers of one module depend on each other, so they stay together."""
    modules: dict[str, dict[str, Any]] = {}
    for name, buffer in buffers.items():
        modules.setdefault(_module_of(name), {})[name] = buffer
    taken: set[str] = set()
    for own in sorted(modules.values(), key=lambda own: _size(own.values())):
        room -= _size(own.values())
        if room >= 0:
            taken.update(own)
    return taken


def parameters_of(model: Any) -> dict[str, Any]:
    return {plain(name): parameter for name, parameter in model.named_parameters()}


def buffers_of(model: Any) -> dict[str, Any]:
    return {plain(name): buffer for name, buffer in model.named_buffers()}


def is_statistic(name: str) -> bool:
    return name.endswith(("running_mean", "running_var"))


def is_batch_count(name: str) -> bool:
    """It grows by one with each step, and so would outweigh all parameters in a push."""
    return name.endswith("num_batches_tracked")


def in_queues(model: Any) -> set[str]:
    """The buffers of modules with a write position, such as MoCo's queue. Their mean is useless."""
    buffers = {name: buffer for name, buffer in buffers_of(model).items() if is_ordinary(buffer)}
    modules = {
        _module_of(name)
        for name, buffer in buffers.items()
        if buffer.numel() == 1 and _POINTER.search(name.rpartition(".")[2])
    }
    return {name for name in buffers if _module_of(name) in modules and not is_statistic(name)}


def is_inexact(tensor: Any) -> bool:
    return bool(tensor.is_floating_point() or tensor.is_complex())


def is_ordinary(tensor: Any) -> bool:
    """Whether its elements can be read as numbers: it is not quantized, sparse or offloaded."""
    torch = sys.modules["torch"]
    own = local(tensor)
    return bool(
        type(own) in (torch.Tensor, torch.nn.Parameter)
        and own.layout == torch.strided
        and not (own.is_meta or own.is_quantized)
        and not (own.is_floating_point() and own.element_size() == 1)
        and tensor.numel() > 0
    )


def _is_writable(tensor: Any) -> bool:
    """The elements of an expanded tensor share their memory."""
    return all(stride > 0 or size == 1 for size, stride in zip(tensor.shape, tensor.stride()))


def _fits_a_vector(buffer: Any) -> bool:
    if not (is_ordinary(buffer) and _is_writable(buffer)):
        return False
    if is_sharded(buffer):
        return is_inexact(buffer)
    if is_inexact(buffer):
        return bool(buffer.isfinite().all())
    return bool(buffer.float().abs().max() < _LARGEST_EXACT_INTEGER)


def _is_mask(buffer: Any) -> bool:
    """Whether it looks like a mask of attention, which is large and never changes."""
    if is_sharded(buffer) or buffer.is_complex():
        return False
    if buffer.float().abs().max() > _LARGEST:
        return True
    if buffer.dim() < 2 or not 2 < buffer.shape[-1] == buffer.shape[-2]:
        return False
    differs = buffer != buffer[..., :1, :1]
    return bool(differs.equal(differs.new_ones(differs.shape).triu(1)))


def _has_adapter(model: Any) -> bool:
    """A PEFT model's checkpoints are adapters, which leave its base out."""
    return any(getattr(module, "peft_config", None) for module in model.modules())


def _module_of(name: str) -> str:
    return name.rpartition(".")[0]


def _size(tensors: Iterable[Any]) -> int:
    return sum(tensor.numel() for tensor in tensors)


def listed(names: Iterable[str]) -> str:
    """For a message."""
    names = list(names)
    more = len(names) - _NAMES_SHOWN
    return ", ".join(names[:_NAMES_SHOWN]) + (f" and {more} more" if more > 0 else "")
