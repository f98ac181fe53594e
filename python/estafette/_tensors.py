"""The tensors that a process exchanges with its worker, as float32 in shared memory."""

from __future__ import annotations

import sys
from functools import partial
from typing import Any, Callable, Iterable, Iterator

import numpy as np

from ._sharding import is_sharded, local

Values = Any  # A float32 array of a tensor's shape, in shared memory.

# The elements that are copied at once. A script may have filled its GPU, so little must be added.
_SLICE = 2**20
_MOST_STAGED_BYTES = 2**26


class Downloads:
    """Copies from GPUs whose values the host has to work on. They share their waits."""

    def __init__(self, tensors: Iterable[Tensor]) -> None:
        self._devices = {tensor.original.device for tensor in tensors if tensor.on_gpu}
        self._staged: list[tuple[Any, Callable[[Any], None]]] = []
        self._bytes = 0

    def add(self, part: Any, use: Callable[[Any], None]) -> None:
        if not part.is_cuda:
            return use(part.cpu())
        self._staged.append((part.to("cpu", non_blocking=True), use))  # Torch pins this copy.
        self._bytes += part.numel() * part.element_size()
        if self._bytes >= _MOST_STAGED_BYTES:
            self.finish()

    def finish(self) -> None:
        """Also waits for all other copies to and from the GPUs that hold one of the tensors."""
        for device in self._devices:
            sys.modules["torch"].cuda.synchronize(device)
        for staged, use in self._staged:
            use(staged)
        self._staged, self._bytes = [], 0


class Tensor:
    """A tensor that is exchanged.

    The run's vectors are float32. A tensor of lower precision keeps its rounding error in
    `residual`; otherwise small updates would be lost and the model would drift. All that a tensor
    keeps is on the host.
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

    def is_flat(self) -> bool:
        """Whether its elements lie in a row, and `part` covers all that it keeps."""
        return False

    def part(self, view: Callable[[Any], Any]) -> Tensor:
        """Some elements of a flat tensor, in the same memory. view: selects them from a row."""
        part = type(self)(view(self.value.reshape(-1)))
        part.residual = None if self.residual is None else view(self.residual.reshape(-1))
        return part

    def read(self, values: Values) -> None:
        raise NotImplementedError

    def show(self, values: Values) -> None:
        """Reads values that are not trained further, and so need no residual."""
        self.residual = None  # A copy may hold it.
        self.read(values)
        self.residual = None

    def write(self, values: Values, downloads: Downloads) -> None:
        raise NotImplementedError

    def add(self, values: Values, downloads: Downloads) -> None:
        raise NotImplementedError

    def copy(self) -> Any:
        raise NotImplementedError

    def restore(self, copy: Any) -> None:
        raise NotImplementedError

    def finite(self) -> bool:
        raise NotImplementedError


class _Array(Tensor):
    """A NumPy array."""

    def is_flat(self) -> bool:
        return bool(self.value.dtype == "f4" and self.value.flags.c_contiguous)

    def read(self, values: Values) -> None:
        self.value[...] = values
        is_exact = self.value.dtype.itemsize >= 4
        self.residual = None if is_exact else values - self.value.astype("f4")

    def write(self, values: Values, downloads: Downloads) -> None:
        exact = self.residual is None
        values[...] = self.value if exact else self.value.astype("f4") + self.residual

    def add(self, values: Values, downloads: Downloads) -> None:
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
    """A torch tensor on any device. The host converts and rounds, so the device only copies."""

    def __init__(self, original: Any) -> None:
        super().__init__(original)
        self.torch: Any = sys.modules["torch"]

    @property
    def value(self) -> Any:
        return super().value.detach()

    def _is_plain(self) -> bool:
        return self.value.dtype == self.torch.float32 and self.residual is None

    def is_flat(self) -> bool:
        is_whole = self._is_plain() or self.residual is not None
        return is_whole and not self.is_buffer and bool(self.value.is_contiguous())

    def _slices(self, values: Values) -> Iterator[tuple[Any, Any, Any]]:
        """The same few rows of the tensor, of the values, and of the residual if there is one."""
        wholes = self.value, self.torch.from_numpy(values), self.residual
        if values.size <= _SLICE:
            yield wholes
            return
        rows = max(1, _SLICE * len(values) // values.size)
        for first in range(0, len(values), rows):
            own, shared, residual = (t if t is None else t[first : first + rows] for t in wholes)
            yield own, shared, residual

    def read(self, values: Values) -> None:
        if self.value.dtype in (self.torch.float32, self.torch.float64):
            self.residual = None
        elif self.residual is None:
            with self.torch.inference_mode(False):  # It is changed in either mode.
                self.residual = self.torch.from_numpy(np.empty(values.shape, "f4"))
        for own, wanted, residual in self._slices(values):
            if own.dtype == self.torch.float64 and not self.original.requires_grad:
                # A constant keeps the digits that float32 lacks.
                wanted = own.cpu().where(own.cpu().float() == wanted, wanted.double())
            self._set(own, residual, wanted)

    def _set(self, own: Any, residual: Any, wanted: Any) -> None:
        near = (wanted if own.is_floating_point() else rounded(wanted, own.dtype)).to(own.dtype)
        with self._changing():
            own.copy_(near, non_blocking=self.on_gpu)
        if residual is not None:
            self.torch.sub(wanted, residual.copy_(near), out=residual)

    def _changing(self) -> Any:
        """A buffer that was assigned in inference mode can be changed only in that mode."""
        return self.torch.inference_mode() if self.value.is_inference() else self.torch.no_grad()

    def write(self, values: Values, downloads: Downloads) -> None:
        def exact(shared: Any, residual: Any, own: Any) -> None:
            shared.copy_(own)
            if residual is not None:
                shared.add_(residual)

        for own, shared, residual in self._slices(values):
            # Torch would wait for each copy that it has to convert or to spread out.
            if self._is_plain() and (shared.is_contiguous() or not self.on_gpu):
                shared.copy_(own, non_blocking=self.on_gpu)
            else:
                downloads.add(own, partial(exact, shared, residual))

    def add(self, values: Values, downloads: Downloads) -> None:
        def changed(own: Any, change: Any, residual: Any, now: Any) -> None:
            self._set(own, residual, now.float() + residual + change)

        for own, change, residual in self._slices(values):
            if residual is not None:
                downloads.add(own, partial(changed, own, change, residual))
            else:
                with self._changing():
                    own.add_(change.to(own.device, non_blocking=self.on_gpu))

    def copy(self) -> Any:
        return self.value.to("cpu", copy=True), self.residual

    def restore(self, copy: Any) -> None:
        with self._changing():
            self.value.copy_(copy[0])
        self.residual = copy[1]

    def finite(self) -> bool:
        """The extremes tell that without a mask of the tensor's size."""
        value = self.value
        return not value.numel() or bool(self.torch.stack(value.aminmax()).isfinite().all())


class _Buffer(_TorchTensor):
    """A module's buffer, which remembers the value from which its round has started."""

    is_buffer = True

    def __init__(self, original: Any, variance: bool) -> None:
        super().__init__(original)
        self.variance = variance
        self.start = self._now()

    def _now(self) -> Any:
        now = self.value.cpu().to(self.torch.float32, copy=True)
        return now if self.residual is None else now + self.residual

    def _take(self, values: Any) -> None:
        """Outer momentum may overshoot, but a variance must not become negative."""
        super().read(np.asarray(np.maximum(values, 0) if self.variance else values))

    def read(self, values: Values) -> None:
        self._take(values)
        self.start = self.torch.from_numpy(values).clone()
        if self.variance:
            self.start.clamp_(min=0)

    def add(self, values: Values, downloads: Downloads) -> None:
        change = self.torch.from_numpy(values)
        self._take((self._now() + change).numpy())
        self.start = self.start + change

    def damp(self, factor: float) -> None:
        now = self._now()
        # A batch that overflows spoils the statistics, even if the optimizer skips its step.
        now = now.where(now.isfinite(), self.start)
        if factor < 1 and self.value.dtype != self.torch.bool:  # A flag is set wholly, or not.
            now = self.start.lerp(now, factor)
        self._take(now.numpy())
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
