"""The tensors that a process exchanges with its worker, as float32 in shared memory."""

from __future__ import annotations

import sys
from typing import Any, Iterable

import numpy as np

from ._sharding import is_sharded, local

Values = Any  # A float32 array of a tensor's shape, in shared memory.


class Tensor:
    """A tensor that is exchanged.

    The run's vectors are float32. A tensor of lower precision keeps its rounding error in
    `residual`; otherwise small updates would be lost and the model would drift.
    """

    is_buffer = False

    def __init__(self, original: Any) -> None:
        self.original = original
        self.shape = shape_of(original)
        self.residual: Any = None

    @property
    def value(self) -> Any:
        return as_real(local(self.original))

    @property
    def on_gpu(self) -> bool:
        return bool(getattr(self.original, "is_cuda", False))

    def damp(self, factor: float) -> None:
        """Only buffers keep less than the whole change of a round."""

    def let_go(self) -> None:
        """Only a buffer can go on without the model's tensor, which no longer has its shape."""

    def flat(self) -> Any:
        """A view of all elements in a row; None unless they are float32, and all that it keeps."""
        return None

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

    def flat(self) -> Any:
        value = self.value
        return value.reshape(-1) if value.dtype == "f4" and value.flags.c_contiguous else None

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

    def _is_plain(self) -> bool:
        plain = self.value.dtype == self.torch.float32 and self.residual is None
        return plain and not self.is_buffer

    def flat(self) -> Any:
        value = self.value
        return value.detach().view(-1) if self._is_plain() and value.is_contiguous() else None

    def read(self, values: Values) -> None:
        self._set(self.torch.from_numpy(values))

    def _set(self, wanted: Any) -> None:
        with self._changing():
            value = self.value
            if value.dtype == self.torch.float64 and not self.original.requires_grad:
                # A constant keeps the digits that float32 lacks.
                wanted = wanted.to(value.device)
                wanted = value.where(value.float() == wanted, wanted.double())
            value.copy_(self._representable(wanted), non_blocking=self.on_gpu)
            is_exact = value.dtype in (self.torch.float32, self.torch.float64)
            self.residual = None if is_exact else wanted.to(value.device) - value.float()

    def _representable(self, wanted: Any) -> Any:
        return wanted if self.value.is_floating_point() else rounded(wanted, self.value.dtype)

    def _changing(self) -> Any:
        """A buffer that was assigned in inference mode can be changed only in that mode."""
        return self.torch.inference_mode() if self.value.is_inference() else self.torch.no_grad()

    def write(self, values: Values) -> None:
        with self.torch.no_grad():
            self.torch.from_numpy(values).copy_(self._exact(), non_blocking=self.on_gpu)

    def _exact(self) -> Any:
        value = self.value
        if self.residual is None:
            return value
        return value.float() + self.residual.to(value.device)  # The script may have moved it.

    def add(self, values: Values) -> None:
        with self._changing():
            change = self.torch.from_numpy(values).to(self.value.device)
            if self._is_plain():
                self.value.add_(change)
            else:
                self._set(self._exact() + change)

    def copy(self) -> Any:
        return self.value.detach().clone(), self.residual

    def restore(self, copy: Any) -> None:
        with self._changing():
            self.value.copy_(copy[0])
        self.residual = copy[1]

    def finite(self) -> bool:
        return bool(self.value.isfinite().all())


class _Buffer(_TorchTensor):
    """A module's buffer, which remembers the value from which its round has started."""

    is_buffer = True

    def __init__(self, original: Any, variance: bool) -> None:
        super().__init__(original)
        self.variance = variance
        self.start = self._now()

    def _now(self) -> Any:
        return self._exact().detach().to(self.torch.float32, copy=True)

    def _set(self, wanted: Any) -> None:
        super()._set(wanted)
        if self.variance:
            with self._changing():
                self.value.clamp_(min=0)  # Outer momentum may overshoot.

    def read(self, values: Values) -> None:
        super().read(values)
        self.start = self._now()

    def add(self, values: Values) -> None:
        super().add(values)
        self.start = self.start + self.torch.from_numpy(values).to(self.start.device)

    def damp(self, factor: float) -> None:
        now = self._now()
        start = self.start.to(now.device)
        # A batch that overflows spoils the statistics, even if the optimizer skips its step.
        now = now.where(now.isfinite(), start)
        if factor < 1 and self.value.dtype != self.torch.bool:  # A flag is set wholly, or not.
            now = start.lerp(now, factor)
        self._set(now)
        self.start = now

    def let_go(self) -> None:
        self.original, self.residual = self.start.clone(), None

    def finite(self) -> bool:
        return True  # What is not finite does not reach the run.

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


def shape_of(value: Any) -> tuple[int, ...]:
    """That of the whole tensor in a vector."""
    return tuple(int(n) for n in (value if is_sharded(value) else as_real(value)).shape)


def rounded(values: Any, dtype: Any) -> Any:
    """The nearest that a tensor of integers or of flags can hold; a plain copy would truncate."""
    torch = sys.modules["torch"]
    if dtype == torch.bool:
        return values >= 0.5
    return values.round().clamp(min=torch.iinfo(dtype).min, max=min(torch.iinfo(dtype).max, 2**62))


def tensor_of(name: str, value: Any, is_buffer: bool) -> Tensor:
    if is_buffer:
        return _Buffer(value, name.endswith("running_var"))
    return _Array(value) if isinstance(value, np.ndarray) else _TorchTensor(value)


def plain(name: str) -> str:
    """The name without what torch.compile and activation checkpointing add to it."""
    return name.replace("_orig_mod.", "").replace("_checkpoint_wrapped_module.", "")


def await_copies(tensors: Iterable[Tensor]) -> None:
    """Waits for every GPU that holds one of the tensors."""
    for device in {tensor.original.device for tensor in tensors if tensor.on_gpu}:
        sys.modules["torch"].cuda.synchronize(device)
