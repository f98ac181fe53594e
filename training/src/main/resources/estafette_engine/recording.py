"""Replays decoding steps as CUDA graphs, which spares a GPU waiting for Python at each kernel."""

import contextlib
import math
from collections.abc import Callable, Hashable, Iterator

import torch
from torch import Tensor

from .devices import is_out_of_memory

Step = Callable[[], object]
"""Reads and writes only buffers that stay where they are."""


class Unrecordable(Exception):
    """The step's buffers may be spoiled. The message is for users."""


class CudaGraphs:
    """They share their memory, since they take turns and keep no result in it."""

    _stream: torch.cuda.Stream | None = None  # One for all: cuBLAS keeps a workspace for each.

    def __init__(self) -> None:
        self._pool = torch.cuda.graph_pool_handle()

    def capture(self, step: Step) -> Step:
        usual, graph = torch.cuda.current_stream(), torch.cuda.CUDAGraph()
        side = CudaGraphs._stream = CudaGraphs._stream or torch.cuda.Stream()  # type: ignore
        side.wait_stream(usual)
        try:
            with torch.cuda.stream(side):
                # A step that waits for the device should fail here, and not within a capture.
                torch.cuda.set_sync_debug_mode("error")
                try:
                    step()
                finally:
                    torch.cuda.set_sync_debug_mode("default")
                with torch.cuda.graph(graph, self._pool, side):
                    step()
        finally:
            usual.wait_stream(side)
        return graph.replay


class Recordings:
    """A shape is captured at its first step, and proved on the other inputs of its second."""

    def __init__(self, logits: Tensor, states: list[Tensor], dtype: torch.dtype) -> None:
        """`states` are the buffers that a step would advance twice if it were repeated."""
        self._graphs = CudaGraphs()
        self._logits = logits
        self._states = states
        self._tolerance = math.sqrt(torch.finfo(dtype).eps) / 2
        self._replays: dict[Hashable, Step] = {}
        self._proved: set[Hashable] = set()

    def run(self, key: Hashable, rows: int, compute: Callable[[], Tensor]) -> Tensor:
        """The logits of so many rows, until the next call."""
        logits = self._logits[:rows]
        if key in self._proved:
            self._replays[key]()
            return logits
        if key not in self._replays:
            with self._undone():
                compute()  # Whatever is made at its first use must not be a part of the graph.
                try:
                    self._replays[key] = self._graphs.capture(lambda: logits.copy_(compute()))
                except Exception as error:
                    if is_out_of_memory(error):
                        raise
                    cause = f"{type(error).__name__}: {error}".splitlines()[0]
                    raise Unrecordable(f"its capture has failed ({cause})") from error
            return compute()
        with self._undone():
            self._replays[key]()
        eager = compute()
        seen, expected = (each.nan_to_num(0, 0, 0) for each in (logits, eager))
        if (seen - expected).norm() > self._tolerance * expected.norm():
            raise Unrecordable("its first replay has given other logits than an eager pass")
        self._proved.add(key)
        return eager

    @contextlib.contextmanager
    def _undone(self) -> Iterator[None]:
        before = [state.clone() for state in self._states]
        yield
        for state, values in zip(self._states, before):
            state.copy_(values)
