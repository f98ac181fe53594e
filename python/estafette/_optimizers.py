"""Watches what the script's torch optimizers step, also those that `join` was not given."""

from __future__ import annotations

import itertools
import math
import sys
import weakref
from typing import Any, Iterable, Iterator, Mapping, NamedTuple, Optional

import numpy as np

from ._refusal import Refusal
from ._selection import is_ordinary, listed
from ._sharding import local
from ._tensors import Tensor, as_real

# Tensors are compared by their first elements, which a flat copy of the whole model shares too.
_HEAD = 32
_SHORTEST_HEAD = 4
_MOST_COPIES = 8
# A copy is this near to its parameter, relative to the spread of the elements.
_NEAR = 0.2


class _Copy(NamedTuple):
    """A master weight: the optimizer steps it, and the script copies it into a parameter."""

    name: str
    parameter: Tensor
    master: Any

    def heads(self) -> tuple[bytes, bytes]:
        return _head(self.parameter.original).tobytes(), _head(self.master).tobytes()


class Optimizers:
    def __init__(self) -> None:
        self._stepped: dict[int, weakref.ref[Any]] = {}
        self._steps = 0
        self._first_steps: dict[int, tuple[weakref.ref[Any], int]] = {}
        # Those that were trained in several of the script's steps. Any other may belong to one
        # step, as an adversarial example does.
        self._lasting: set[int] = set()
        self._known: set[int] = set()
        self._copies: list[_Copy] = []
        self._before_exchange: Optional[list[tuple[bytes, bytes]]] = None
        self._overwritten: list[str] = []
        _HOOKS.add(self)

    def has_stepped(self, tensor: Any) -> bool:
        """Whether an optimizer has, since the last check."""
        return id(tensor) in self._stepped and self._stepped[id(tensor)]() is tensor

    def end_step(self) -> None:
        self._steps += 1

    def after_step(self, optimizer: Any) -> None:
        for tensor in _held_by(optimizer):
            key = id(tensor)
            if tensor.grad is None or (key in self._known and key in self._stepped):
                continue
            self._stepped[key] = weakref.ref(tensor)
            first, step = self._first_steps.get(key, (None, 0))
            if first is None or first() is not tensor:
                self._first_steps[key] = self._stepped[key], self._steps
                self._lasting.discard(key)
            elif step < self._steps:
                self._lasting.add(key)

    def before_exchange(self) -> None:
        if self._copies and self._before_exchange is None:
            self._before_exchange = [copy.heads() for copy in self._copies]

    def before_step(self) -> None:
        """A script may bring its master weights up to date after an exchange, and is then right."""
        before, self._before_exchange = self._before_exchange, None
        for copy, (parameter, master) in zip(self._copies, before or []):
            parameter_now, master_now = copy.heads()
            if parameter_now != parameter and master_now == master:
                self._overwritten.append(copy.name)

    def check(self, given: Any, exchanged: Mapping[str, Tensor], others: Iterable[Any]) -> None:
        """After a round. given: the optimizer of join, or None. others: the model's parameters."""
        if self._overwritten:
            raise Refusal(
                f"the optimizer steps copies of {listed(dict.fromkeys(self._overwritten))}, which"
                " overwrite what the workers exchange (expected an optimizer of the model's own"
                " parameters). Keep the model in float32, and use torch.autocast. Or call"
                " estafette.join(dict(zip(names, copies))), and copy them into the model before"
                " each forward pass, also in the function for evaluate"
            )
        # A parameter that was replaced during the round was the model's at its start.
        before = self._known
        self._known = {id(tensor.original) for tensor in exchanged.values()} | set(map(id, others))
        self._first_steps = {k: v for k, v in self._first_steps.items() if v[0]() is not None}
        self._lasting &= self._first_steps.keys()
        stepped = [self._stepped[key]() for key in self._stepped if key in self._lasting]
        held = [tensor for tensor in _held_by(given) if self.has_stepped(tensor)]
        foreign = {id(t): t for t in stepped + held if t is not None and id(t) not in self._known}
        new = [t for key, t in foreign.items() if key not in before and is_ordinary(t)]
        self._judge(new, exchanged)
        self._stepped.clear()
        self.end_step()

    def _judge(self, foreign: list[Any], exchanged: Mapping[str, Tensor]) -> None:
        if not foreign:
            return
        # A dict of `parameter.data`, or the views of a flat parameter, are the same memory.
        memory = {_memory(tensor.original) for tensor in exchanged.values()}
        foreign = [tensor for tensor in foreign if _memory(tensor) not in memory]
        if foreign and not self._copies:
            found = self._copies_among(foreign, exchanged)
            self._copies = list(itertools.islice(found, _MOST_COPIES))
        # Copies of the parameters cannot be larger than those that no optimizer steps itself.
        idle = [t for t in exchanged.values() if not (t.is_buffer or self.has_stepped(t.original))]
        room = sum(math.prod(tensor.shape) for tensor in idle) if self._copies else 0
        if sum(tensor.numel() for tensor in foreign) > room:
            raise Refusal(
                "an optimizer trains tensors that are not in the model that has joined, so each"
                " worker would have its own, and checkpoints none. Their shapes are"
                f" {listed(str(list(tensor.shape)) for tensor in foreign)} (expected all that is"
                " trained in one module). Join torch.nn.ModuleDict(dict(model=model, head=head)),"
                " or make a lone tensor a parameter of the model, and start a new run"
            )

    def _copies_among(self, masters: list[Any], exchanged: Mapping[str, Tensor]) -> Iterator[_Copy]:
        heads = {
            name: _head(tensor.original)
            for name, tensor in exchanged.items()
            if not tensor.is_buffer and not self.has_stepped(tensor.original)
        }
        for master in masters:
            own = _head(master)
            for name, head in heads.items():
                if _SHORTEST_HEAD <= len(head) <= len(own):
                    distance = np.linalg.norm(own[: len(head)] - head)
                    if distance < _NEAR * np.linalg.norm(head - head.mean()):
                        yield _Copy(name, exchanged[name], master)
                        break


class _Hooks:
    """One pair of hooks on all optimizers, for the life of the process.

    It keeps no model alive, as in a notebook that joins again. Nor is it ever removed: the garbage
    collector can run while torch goes through its hooks, and torch fails if they change then.
    """

    def __init__(self) -> None:
        self._watchers: list[weakref.ref[Optimizers]] = []
        self._is_registered = False

    def add(self, watcher: Optimizers) -> None:
        self._watchers = [weakref.ref(one) for one in (*self._alive(), watcher)]
        torch = sys.modules.get("torch.optim.optimizer")
        # Torch has these hooks from version 2 on.
        if torch and hasattr(torch, "register_optimizer_step_pre_hook") and not self._is_registered:
            self._is_registered = True
            torch.register_optimizer_step_pre_hook(self._before_step)
            torch.register_optimizer_step_post_hook(self._after_step)

    def _alive(self) -> Iterator[Optimizers]:
        return (watcher for reference in self._watchers if (watcher := reference()))

    def _before_step(self, *_: Any) -> None:
        for watcher in self._alive():
            watcher.before_step()

    def _after_step(self, optimizer: Any, *_: Any) -> None:
        for watcher in self._alive():
            watcher.after_step(optimizer)


_HOOKS = _Hooks()


def _held_by(optimizer: Any) -> Iterator[Any]:
    for group in getattr(optimizer, "param_groups", ()):
        yield from group.get("params", ())


def _head(tensor: Any) -> Any:
    first = as_real(local(tensor)).reshape(-1)[:_HEAD]
    return first if isinstance(first, np.ndarray) else first.detach().cpu().double().numpy()


def _memory(tensor: Any) -> int:
    """Where its storage begins."""
    if isinstance(tensor, np.ndarray):
        return int(tensor.ctypes.data)
    own = local(tensor)
    return int(own.data_ptr() - own.storage_offset() * own.element_size())
