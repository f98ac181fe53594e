"""Copies only the blocks of a tensor that travel in this round."""

from __future__ import annotations

from typing import Any, Mapping

import numpy as np

from ._tensors import Downloads, Tensor, Values


class Fragment:
    """Every so many blocks of each tensor, as a command describes them."""

    def __init__(self, description: Mapping[str, Any]) -> None:
        self._block: int = description["block"]
        self._every: int = description["every"]
        self._first = {offset: first for offset, _, first in description["tensors"]}

    def copy(
        self, what: str, tensor: Tensor, values: Values, offset: int, downloads: Downloads
    ) -> None:
        """Writes or adds the fragment of the flat tensor at that offset."""
        for index, shared in enumerate(self._views(values.reshape(-1), offset)):
            if shared.size:
                part = tensor.part(lambda flat: self._views(flat, offset)[index])
                getattr(part, what)(shared, downloads)

    def alone(self, values: Values, offset: int) -> Values:
        """A copy that is zero outside the fragment, where the shared vector may hold anything."""
        kept = np.zeros(values.size, "f4")
        for own, shared in zip(self._views(kept, offset), self._views(values.reshape(-1), offset)):
            own[...] = shared
        return kept.reshape(values.shape)

    def _views(self, flat: Any, offset: int) -> tuple[Any, Any]:
        """Its whole blocks, and the short last one if it has that."""
        whole, first = len(flat) // self._block, self._first[offset]
        end = whole * self._block
        rows = flat[:end].reshape(whole, self._block)[first :: self._every]
        return rows, flat[end:] if whole % self._every == first else flat[:0]
