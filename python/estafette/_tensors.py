"""The tensors that a process exchanges with its worker, as float32 in shared memory."""

from __future__ import annotations

import sys
from typing import Any, Iterable, Iterator, Mapping

import numpy as np

from ._sharding import is_sharded, local

Values = Any  # A float32 array of a tensor's shape, in shared memory.


class Tensor:
    """A tensor that is exchanged.

    The run's vectors are float32. A tensor of lower precision keeps its rounding error in
    `residual`; otherwise small updates would be lost and the model would drift.
    """

    def __init__(self, original: Any) -> None:
        self.original = original
        self.shape = tuple(int(n) for n in (original if is_sharded(original) else self.value).shape)
        self.residual: Any = None

    @property
    def value(self) -> Any:
        return as_real(local(self.original))

    @property
    def on_gpu(self) -> bool:
        return bool(getattr(self.original, "is_cuda", False))

    def damp(self, factor: float) -> None:
        """Only buffers keep less than the whole change of a round."""

    def read(self, values: Values) -> None:
        raise NotImplementedError

    def write(self, values: Values) -> None:
        raise NotImplementedError

    def add(self, values: Values) -> None:
        raise NotImplementedError

    def copy(self) -> Any:
        raise NotImplementedError

    def restore(self, copy: Any) -> None:
        raise NotImplementedError

    def finite(self) -> bool:
        raise NotImplementedError


class _Array(Tensor):
    """A NumPy array."""

    def read(self, values: Values) -> None:
        self.value[...] = values
        if self.value.dtype.itemsize < 4:
            self.residual = values - self.value.astype("f4")

    def write(self, values: Values) -> None:
        exact = self.residual is None
        values[...] = self.value if exact else self.value.astype("f4") + self.residual

    def add(self, values: Values) -> None:
        if self.residual is None:
            self.value[...] += values
        else:
            self.read(self.value.astype("f4") + self.residual + values)

    def copy(self) -> Any:
        return self.value.copy(), self.residual

    def restore(self, copy: Any) -> None:
        self.value[...], self.residual = copy

    def finite(self) -> bool:
        return bool(np.isfinite(self.value).all())


class _TorchTensor(Tensor):
    """A torch tensor on any device. Only copies to and from CUDA are asynchronous."""

    def __init__(self, original: Any) -> None:
        super().__init__(original)
        self.torch: Any = sys.modules["torch"]

    def read(self, values: Values) -> None:
        self._set(self.torch.from_numpy(values))

    def _set(self, wanted: Any) -> None:
        with self.torch.no_grad():
            value = self.value
            value.copy_(wanted, non_blocking=self.on_gpu)
            if value.dtype not in (self.torch.float32, self.torch.float64):
                self.residual = wanted.to(value.device) - value.float()

    def write(self, values: Values) -> None:
        with self.torch.no_grad():
            self.torch.from_numpy(values).copy_(self._exact(), non_blocking=self.on_gpu)

    def _exact(self) -> Any:
        return self.value if self.residual is None else self.value.float() + self.residual

    def add(self, values: Values) -> None:
        with self.torch.no_grad():
            change = self.torch.from_numpy(values).to(self.value.device)
            self._set(self._exact() + change)

    def copy(self) -> Any:
        return self.value.detach().clone(), self.residual

    def restore(self, copy: Any) -> None:
        with self.torch.no_grad():
            self.value.copy_(copy[0])
        self.residual = copy[1]

    def finite(self) -> bool:
        return bool(self.value.isfinite().all())


class _Buffer(_TorchTensor):
    """A module's buffer, which remembers the value from which its round has started."""

    def __init__(self, original: Any, variance: bool) -> None:
        super().__init__(original)
        self.variance = variance
        self.start = self._now()

    def _now(self) -> Any:
        return self._exact().detach().to(self.torch.float32, copy=True)

    def _set(self, wanted: Any) -> None:
        super()._set(wanted)
        if self.variance:
            self.value.detach().clamp_(min=0)  # Outer momentum may overshoot.

    def read(self, values: Values) -> None:
        super().read(values)
        self.start = self._now()

    def add(self, values: Values) -> None:
        super().add(values)
        self.start = self.start + self.torch.from_numpy(values).to(self.start.device)

    def damp(self, factor: float) -> None:
        now = self._now()
        if factor < 1:
            now = self.start.to(now.device).lerp(now, factor)
            self._set(now)
        self.start = now

    def copy(self) -> Any:
        return super().copy(), self.start

    def restore(self, copy: Any) -> None:
        super().restore(copy[0])
        self.start = copy[1]


def as_real(value: Any) -> Any:
    """The tensor or array itself or, if it is complex, a view with a last axis for both parts."""
    if isinstance(value, np.ndarray):
        return value[..., None].view(value.real.dtype) if value.dtype.kind == "c" else value
    return sys.modules["torch"].view_as_real(value.detach()) if value.is_complex() else value


def tensors_of(model: Any, buffers: bool) -> Iterator[tuple[str, Tensor]]:
    """What is exchanged of a torch module or a dict, by name."""
    if isinstance(model, Mapping):
        for name, value in model.items():
            yield name, _Array(value) if isinstance(value, np.ndarray) else _TorchTensor(value)
        return
    for name, parameter in model.named_parameters():
        if parameter.requires_grad and parameter.numel() > 0:
            yield plain(name), _TorchTensor(parameter)
    if buffers:
        # This leaves out those in a checkpoint_wrapper, which the runs of earlier releases lack.
        saved = model.state_dict().keys()
        for name, buffer in model.named_buffers():
            inexact = buffer.is_floating_point() or buffer.is_complex()
            if name in saved and inexact and buffer.numel() > 0:
                yield plain(name), _Buffer(buffer, name.endswith("running_var"))


def plain(name: str) -> str:
    """The name without what torch.compile and activation checkpointing add to it."""
    return name.replace("_orig_mod.", "").replace("_checkpoint_wrapped_module.", "")


def await_copies(tensors: Iterable[Tensor]) -> None:
    """Waits for every GPU that holds one of the tensors."""
    for device in {tensor.original.device for tensor in tensors if tensor.on_gpu}:
        sys.modules["torch"].cuda.synchronize(device)
