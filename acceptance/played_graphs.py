"""Plays CUDA graphs on a CPU: a replay repeats a step's operations on the very same memory."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator
from typing import Any
from unittest import mock

import torch
from torch.utils._python_dispatch import TorchDispatchMode, _disable_current_modes
from torch.utils._pytree import tree_leaves, tree_map_only

import engine_node  # noqa: F401  Puts the engine on the path.
from estafette_engine import devices, recording

aten = torch.ops.aten
WAITS = {aten._local_scalar_dense.default, aten.nonzero.default, aten._grouped_mm.default}


class Tape(TorchDispatchMode):
    """The operations within it, without views."""

    def __init__(self) -> None:
        super().__init__()
        self.calls: list[tuple[Any, ...]] = []

    def __torch_dispatch__(self, op: Any, _: Any, args: Any = (), kwargs: Any = None) -> Any:
        result = op(*args, **kwargs or {})
        if not op.is_view and op is not aten._unsafe_view.default:
            # A parameter may be given other memory later, which a graph would not follow.
            fixed = tree_map_only(torch.Tensor, torch.Tensor.detach, (args, kwargs or {}, result))
            self.calls.append((op, *fixed))
        return result

    def replay(self) -> None:
        with torch.no_grad(), _disable_current_modes():
            for op, args, kwargs, result in self.calls:
                for old, new in zip(tree_leaves(result), tree_leaves(op(*args, **kwargs))):
                    if isinstance(old, torch.Tensor) and not op._schema.is_mutable:
                        old.copy_(new)


@contextlib.contextmanager
def graphs() -> Iterator[list[Tape]]:
    """Has the engines that are made within it record their steps, and collects these."""
    tapes: list[Tape] = []

    class Played:
        def capture(self, step: Callable[[], object]) -> Callable[[], None]:
            with Tape() as tape:
                step()
            if any(call[0] in WAITS for call in tape.calls):
                raise RuntimeError("operation not permitted when stream is capturing")
            tapes.append(tape)
            return tape.replay

    with mock.patch.object(recording, "CudaGraphs", Played):
        with mock.patch.object(devices.Device, "records", True):
            yield tapes
