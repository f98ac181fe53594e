"""Frozen weights that stay as small as they are stored, and are expanded only while in use."""

import contextlib
import inspect
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

import torch
from torch import Tensor, nn
from torch.nn.utils import parametrize

from .devices import Device

BLOCK = 32
FLOATS = {"float32": torch.float32, "bfloat16": torch.bfloat16, "float16": torch.float16}
# ggml's formats: each block has a scale in float16, and then its levels.
BLOCK_BYTES = {"q8_0": 34, "q4_0": 18}
BLOCKS_AT_ONCE = 1 << 15
MODALITIES = ("image", "video", "audio")


@dataclass(frozen=True)
class Stored:
    """A tensor in one of the node's formats."""

    values: Tensor
    """Floats, or levels: an int8 for each weight in q8_0, and a uint8 for two in q4_0."""
    scales: Tensor | None = None

    @staticmethod
    def empty(shape: list[int], format: str) -> "Stored":
        if format in FLOATS:
            return Stored(torch.empty(shape, dtype=FLOATS[format]))
        rows, blocks = shape[:-1], shape[-1] // BLOCK
        kind = torch.int8 if format == "q8_0" else torch.uint8
        levels = torch.empty(*rows, blocks * (BLOCK_BYTES[format] - 2), dtype=kind)
        return Stored(levels, torch.empty(*rows, blocks, dtype=torch.float16))

    def fill(self, read: Callable[[memoryview], None]) -> None:
        """Takes blocks apart as they arrive, so that the tensor is never held twice."""
        data = self.values.view(-1).view(torch.uint8)
        if self.scales is None:
            read(data.numpy().data)
            return
        scales = self.scales.view(-1, 1).view(torch.uint8)
        levels = data.view(len(scales), -1)
        buffer = data.new_empty(min(len(scales), BLOCKS_AT_ONCE), 2 + levels.shape[1])
        for start in range(0, len(scales), BLOCKS_AT_ONCE):
            blocks, part = buffer[: len(scales) - start], slice(start, start + BLOCKS_AT_ONCE)
            read(blocks.numpy().data)
            scales[part], levels[part] = blocks[:, :2], blocks[:, 2:]

    @property
    def nbytes(self) -> int:
        return self.values.nbytes + (0 if self.scales is None else self.scales.nbytes)

    @property
    def shape(self) -> torch.Size:
        if self.scales is None:
            return self.values.shape
        return torch.Size([*self.scales.shape[:-1], self.scales.shape[-1] * BLOCK])

    def map(self, change: Callable[[Tensor], Tensor]) -> "Stored":
        """Moves it, or takes some of its rows."""
        return Stored(change(self.values), None if self.scales is None else change(self.scales))

    def expand(self, dtype: torch.dtype) -> Tensor:
        if self.scales is None:
            return self.values.to(dtype)
        return self.expand_into(torch.empty(self.shape, dtype=dtype, device=self.values.device))

    def expand_into(self, expanded: Tensor) -> Tensor:
        if self.scales is None:
            return expanded.copy_(self.values)
        levels = self.values.reshape(*self.scales.shape, -1)
        if levels.dtype == torch.uint8:
            levels = torch.cat([levels & 15, levels >> 4], -1).view(torch.int8).sub_(8)
        torch.mul(levels, self.scales.float().unsqueeze(-1), out=expanded.view(levels.shape))
        return expanded


class _Expanded(nn.Module):
    """Gives a module its weight whenever it asks."""

    def __init__(self, stored: Stored, dtype: torch.dtype) -> None:
        super().__init__()
        self.stored = stored
        self.dtype = dtype
        self.rows: Tensor | None = None

    def forward(self, _: Tensor) -> Tensor:
        if self.rows is not None:
            rows = self.rows
            return self.stored.map(lambda part: part[rows]).expand(self.dtype)
        weight = self.stored.expand(self.dtype)
        weight.__dict__["stored"] = self.stored
        return weight

    def select_rows(self, _: nn.Module, arguments: tuple[Tensor]) -> Tensor:
        """Has an embedding expand only the rows that it looks up."""
        [tokens] = arguments
        self.rows = tokens.flatten()
        return torch.arange(tokens.numel(), device=tokens.device).view(tokens.shape)

    def select_all(self, *_: Any) -> None:
        """Only after the whole lookup, in which Gemma asks for the weight twice."""
        self.rows = None


class _Uploaded(_Expanded):
    """Gives a GPU the rows that it looks up in a table in main memory."""

    def __init__(self, stored: Stored, device: Device) -> None:
        super().__init__(stored, device.dtype)
        self._place = device.place
        self._selected = stored
        self.fetched: Stored | None = None
        """The rows of the next lookup, if they are on the device already."""

    def forward(self, _: Tensor) -> Tensor:
        return self._selected.map(lambda part: part.to(self._place)).expand(self.dtype)

    def select_rows(self, module: nn.Module, arguments: tuple[Tensor]) -> Tensor:
        if self.fetched is None:
            rows = arguments[0].flatten().cpu()
            self._selected = self.stored.map(lambda part: part[rows].to(self._place))
        else:
            self._selected = self.fetched
        return super().select_rows(module, arguments)

    def select_all(self, *_: Any) -> None:
        self._selected = self.stored


class Lookups:
    """Fetches the rows of tables in main memory before a decoding step, which must not wait."""

    def __init__(self, model: Any, rows: int) -> None:
        # Gemma looks up another row for these.
        self._replaced = {getattr(model.config, f"{kind}_token_id", None) for kind in MODALITIES}
        self.ready = True
        """False if the next step has to look its rows up itself."""
        self._buffers = {
            table: table.stored.map(lambda part: part[[0] * rows].to(table._place))
            for table in model.modules()
            if isinstance(table, _Uploaded)
        }

    def fetch(self, tokens: Tensor) -> None:
        self.ready = not self._buffers or self._replaced.isdisjoint(tokens.tolist())
        for table, buffer in self._buffers.items():
            buffer.values.copy_(table.stored.values[tokens])
            if buffer.scales is not None and table.stored.scales is not None:
                buffer.scales.copy_(table.stored.scales[tokens])

    @contextlib.contextmanager
    def used(self, rows: int) -> Iterator[None]:
        for table, buffer in self._buffers.items():
            table.fetched = buffer.map(lambda part: part[:rows]) if self.ready else None
        try:
            yield
        finally:
            for table in self._buffers:
                table.fetched = None


def looks_up_rows(module: nn.Module) -> bool:
    """A table of positions may take other arguments, and compute its rows from them."""
    is_table = isinstance(module, nn.Embedding)
    return is_table and len(inspect.signature(module.forward).parameters) == 1


def prepared(stored: Stored, place: torch.device, dtype: torch.dtype) -> Stored:
    """The tensor on a device that computes in `dtype`, in whichever form is smaller."""
    values = stored.values
    if stored.scales is None:
        if values.dim() < 2:
            # Some, such as the decay of a linear attention, are stored in float32 for a reason.
            values = values if values.dtype == torch.float32 else values.to(dtype)
        elif values.dtype.itemsize >= dtype.itemsize:
            values = values.to(dtype)
    return Stored(values, stored.scales).map(lambda part: part.to(place))


def attach(module: nn.Module, name: str, stored: Stored, dtype: torch.dtype) -> None:
    """Makes a prepared tensor the module's parameter of that name."""
    setattr(module, name, nn.Parameter(stored.values, requires_grad=False))
    if stored.values.dtype.itemsize < dtype.itemsize:
        _parametrize(module, name, _Expanded(stored, dtype))


def attach_table(table: nn.Module, stored: Stored, device: Device) -> None:
    """Leaves its weights in main memory."""
    # transformers takes the device and the precision of a model from its first parameter.
    nothing = torch.empty(0, dtype=device.dtype, device=device.place)
    table.weight = nn.Parameter(nothing, requires_grad=False)
    _parametrize(table, "weight", _Uploaded(stored, device))


def _parametrize(module: nn.Module, name: str, expanded: _Expanded) -> None:
    parametrize.register_parametrization(module, name, expanded, unsafe=True)
    if isinstance(module, nn.Embedding) and looks_up_rows(module):
        module.padding_idx = None  # It only concerns the gradient, and would be out of range.
        module.register_forward_pre_hook(expanded.select_rows)
        module.register_forward_hook(expanded.select_all, always_call=True)


def weight_of(module: nn.Module) -> Stored:
    """A module's weight, without expanding it."""
    if parametrize.is_parametrized(module, "weight"):
        stored: Stored = module.get_submodule("parametrizations.weight.0").__dict__["stored"]
        return stored
    return Stored(module.get_parameter("weight"))


def expanding_again() -> contextlib.AbstractContextManager[Any]:
    """Within it, autograd keeps weights for the backward pass as they are stored."""

    def pack(tensor: Tensor) -> Any:
        stored = getattr(tensor if tensor._base is None else tensor._base, "stored", None)
        if stored is None:
            return tensor.detach()
        return stored, tensor.dtype, (tensor.size(), tensor.stride(), tensor.storage_offset())

    def unpack(packed: Any) -> Tensor:
        if isinstance(packed, Tensor):
            return packed
        stored, dtype, view = packed
        weight: Tensor = stored.expand(dtype).as_strided(*view)
        return weight

    return torch.autograd.graph.saved_tensors_hooks(pack, unpack)
