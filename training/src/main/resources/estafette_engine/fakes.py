"""Tensors that have shapes but no values, and a count of the memory that real ones would take.

PyTorch's own fake tensors do not serve here: transformers recognises them and takes other paths.
Those on `meta` have no autocast.
"""

from collections.abc import Callable
from typing import Any, NamedTuple

import torch
from torch import Tensor
from torch.utils._mode_utils import no_dispatch
from torch.utils._python_dispatch import TorchDispatchMode

META = torch.device("meta")


class _Block:
    """The memory of a tensor and its views."""

    def __init__(self, mode: "FakeMode", size: int) -> None:
        self._mode, self._size = mode, size
        mode.held += size
        mode.peak = max(mode.peak, mode.held)

    def __del__(self) -> None:
        self._mode.held -= self._size


class _Fake(Tensor):
    block: _Block | None
    __torch_function__: Any = torch._C._disabled_torch_function_impl

    @classmethod
    def __torch_dispatch__(cls, op: Any, *_: Any, **__: Any) -> Any:  # type: ignore[override]
        raise RuntimeError(f"{op} has got a fake tensor outside of its mode")


class _Result(NamedTuple):
    shape: torch.Size
    strides: tuple[int, ...]
    dtype: torch.dtype
    size: int
    viewed: int | None
    """The index of the operand whose memory it shares."""
    in_place: bool


class FakeMode(TorchDispatchMode):
    """Within it, all results are fake tensors on the CPU, and each number read from one is 0."""

    def __init__(self) -> None:
        super().__init__()  # type: ignore[no-untyped-call,unused-ignore]
        self.held = 0
        self.peak = 0
        # Layers repeat their shapes, and inferring one takes far longer than looking it up.
        self._results: dict[Any, Any] = {}

    def growth(self, work: Callable[[], object]) -> int:
        """The most bytes that the work adds at any time."""
        before = self.peak = self.held
        work()
        return self.peak - before

    def __torch_dispatch__(self, op: Any, _: Any, args: Any = (), kwargs: Any = None) -> Any:
        kwargs = kwargs or {}
        operands: list[Tensor] = []
        key = op, _described(args, operands), _described(kwargs.items(), operands)
        if op is torch.ops.aten._local_scalar_dense.default:
            return torch.zeros((), dtype=args[0].dtype).item()
        if torch.Tag.inplace_view in op.tags:
            with no_dispatch():
                return op(*args, **kwargs)
        if kwargs.get("device") == META or (operands and operands[0].is_meta):
            return op(*_mapped(args, _on_meta), **kwargs)
        if key not in self._results:
            self._results[key] = _inferred(op, args, kwargs)
        return self._made(self._results[key], operands)

    def _made(self, result: Any, operands: list[Tensor]) -> Any:
        if not isinstance(result, _Result):
            is_many = isinstance(result, (list, tuple))
            return type(result)(self._made(r, operands) for r in result) if is_many else result
        viewed = None if result.viewed is None else operands[result.viewed]
        if result.in_place:
            return viewed
        fake = _Fake._make_wrapper_subclass(_Fake, result.shape, result.strides, dtype=result.dtype)
        fake.block = _Block(self, result.size) if viewed is None else getattr(viewed, "block", None)
        return fake


def _described(values: Any, operands: list[Tensor]) -> tuple[Any, ...]:
    """All that the shape of a result depends on. It also collects the tensors."""
    described: list[Any] = []
    for value in values:
        if isinstance(value, Tensor):
            operands.append(value)
            described.append((value.shape, value.stride(), value.dtype))
        elif isinstance(value, (list, tuple)):
            described.append(_described(value, operands))
        else:
            described.append((type(value), value))
    return tuple(described)


def _mapped(value: Any, change: Callable[[Tensor], Any]) -> Any:
    if isinstance(value, (list, tuple)):
        items = [_mapped(item, change) for item in value]
        return items if isinstance(value, list) else tuple(items)
    return change(value) if isinstance(value, Tensor) else value


def _on_meta(tensor: Tensor) -> Tensor:
    return torch.empty_strided(tensor.shape, tensor.stride(), dtype=tensor.dtype, device=META)


def _inferred(op: Any, args: Any, kwargs: dict[str, Any]) -> Any:
    twins: list[Tensor] = []

    def twin(tensor: Tensor) -> Tensor:
        twins.append(_on_meta(tensor))
        return twins[-1]

    def result(tensor: Tensor) -> _Result:
        storage = tensor.untyped_storage()
        viewed = next((i for i, t in enumerate(twins) if t.untyped_storage() is storage), None)
        in_place = viewed is not None and twins[viewed] is tensor
        return _Result(
            tensor.shape, tensor.stride(), tensor.dtype, storage.nbytes(), viewed, in_place
        )

    given = _mapped(args, twin)
    named = {name: META if name == "device" else _mapped(v, twin) for name, v in kwargs.items()}
    if op is torch.ops.aten._grouped_mm.default:  # On `meta` it knows only bfloat16.
        return result(op(*(t.bfloat16() for t in given[:2]), *given[2:], **named).to(args[0].dtype))
    return _mapped(op(*given, **named), result)
