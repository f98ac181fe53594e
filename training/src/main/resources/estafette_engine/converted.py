"""Trained parameters that transformers arranges otherwise than the files do, as it does experts."""

import functools
import weakref
from collections.abc import Sequence

import torch
from torch import Tensor

from .skeleton import Group


class Converted:
    """Copies of a group's stored tensors. A copy's gradient goes to them as soon as it is known."""

    def __init__(self, group: Group, stored: Sequence[Tensor], copies: dict[str, Tensor]) -> None:
        """`copies` are the model's parameters by their keys, with their shapes and types."""
        self._group = group
        self._stored = list(stored)
        self._copies = copies
        self._results: dict[str, Tensor] = {}
        # The garbage collector would not free a cycle through a tensor's hook.
        pass_on = functools.partial(Converted._pass_on, weakref.proxy(self))
        for key, copy in copies.items():
            if copy.requires_grad:
                hook = functools.partial(pass_on, key)
                copy.register_post_accumulate_grad_hook(hook)  # type: ignore[no-untyped-call]

    def refresh(self) -> None:
        """Copies the values that the stored tensors have now."""
        with torch.enable_grad():
            for key, result in self._group.convert(self._stored).items():
                self._results[key] = result.to(self._copies[key].dtype).contiguous()
                self._copies[key].data = self._results[key].detach()

    def release(self) -> None:
        """The copies keep their shapes, by which some conversions decide what to do."""
        self._results.clear()
        for copy in self._copies.values():
            copy.grad = None
            copy.data = copy.new_empty(()).expand(copy.shape)

    def _pass_on(self, key: str, copy: Tensor) -> None:
        gradient, copy.grad = copy.grad, None
        torch.autograd.backward(self._results[key], gradient, retain_graph=True)
