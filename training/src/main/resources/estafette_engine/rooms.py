"""The cache of a batch in buffers that never move, so that a device can record a step."""

import copy
import math
from collections import defaultdict
from dataclasses import dataclass
from typing import Any

import torch
from torch import Tensor
from transformers.cache_utils import DynamicLayer, DynamicSlidingWindowLayer, LinearAttentionLayer

KNOWN_LAYERS = (DynamicLayer, DynamicSlidingWindowLayer, LinearAttentionLayer)
STATES = ("conv_states", "recurrent_states")
NO_WINDOW = 1 << 40

# Some kernels of a Mac cannot address a larger tensor.
POOL_ELEMENTS = 1 << 30


def window_of(layer: Any) -> int:
    return getattr(layer, "sliding_window", NO_WINDOW)


def _keys_and_values(layer: Any) -> list[Tensor]:
    kept = (getattr(layer, name, None) for name in ("keys", "values"))
    return [each for each in kept if each is not None and each.dim() == 4]


def _states(layer: Any) -> dict[tuple[str, int], Tensor]:
    """What a recurrent or convolutional layer keeps, however long the text is."""
    kept = {(name, i): t for name in STATES for i, t in getattr(layer, name, {}).items()}
    return {key: each for key, each in kept.items() if each is not None}


@dataclass(frozen=True)
class RowSize:
    """The bytes that a text takes in a cache."""

    per_token: list[tuple[int, int]]
    """For each tensor of keys or values, with the most tokens that it keeps."""
    states: int

    @staticmethod
    def of(cache: Any) -> "RowSize":
        layers = getattr(cache, "layers", [])
        return RowSize(
            [(t[0, :, :1].nbytes, window_of(x)) for x in layers for t in _keys_and_values(x)],
            sum(state[0].nbytes for layer in layers for state in _states(layer).values()),
        )

    def at(self, tokens: int) -> int:
        return max(1, self.states + sum(size * min(tokens, most) for size, most in self.per_token))


class _ReservedLayer(DynamicLayer):
    """Has room for the tokens to come. A sliding window overwrites its oldest one."""

    ends: tuple[Tensor, Tensor]
    """The row and the place of each token of the next step."""

    def __init__(self, rooms: list[Tensor], window: int) -> None:
        super().__init__()  # type: ignore[no-untyped-call,unused-ignore]
        self.lazy_initialization(*rooms)
        self.rooms = rooms
        self.sliding_window = window
        self.width = 0

    def update(
        self, key_states: Tensor, value_states: Tensor, *args: Any, **kwargs: Any
    ) -> tuple[Tensor, Tensor]:
        for room, new in zip(self.rooms, (key_states, value_states)):
            room.transpose(1, 2).index_put_(self.ends, new.squeeze(2))
        keys, values = (room[: key_states.shape[0], :, : self.width] for room in self.rooms)
        self.keys, self.values = keys, values
        return keys, values


class Rooms:
    """Layers of one shape share a tensor, so that a few operations copy or clear a whole row."""

    def __init__(self, cache: Any, like: Any, rows: int, width: int) -> None:
        """Replaces the layers of an empty cache, with the shapes of one that has read a text."""
        self.cache = cache
        self._cleared = 0
        self._by_token, of_attention = _pooled({
            (i, side): (each, (rows, each.shape[1], min(width, window_of(own)), each.shape[3]))
            for i, (own, layer) in enumerate(zip(cache.layers, like.layers))
            for side, each in enumerate(_keys_and_values(layer))
        })
        self.states, self._of_layers = _pooled({
            (i, *key): (each, (rows, *each.shape[1:]))
            for i, layer in enumerate(like.layers)
            for key, each in _states(layer).items()
        })
        self._attention: dict[int, _ReservedLayer] = {}
        for i, layer in enumerate(like.layers):
            if (i, 0) in of_attention:
                rooms = [of_attention[i, 0], of_attention[i, 1]]
                self._attention[i] = _ReservedLayer(rooms, window_of(cache.layers[i]))
                cache.layers[i] = self._attention[i]
            elif _states(layer):
                cache.layers[i] = copy.copy(layer)
                for name in STATES:
                    setattr(cache.layers[i], name, dict(getattr(layer, name)))
        self.windows = {layer.sliding_window for layer in self._attention.values()}
        self.forget()

    def forget(self) -> None:
        self._cleared = 0
        for pool in self.states:
            pool.zero_()

    def clear_to(self, width: int) -> None:
        """A mask does not hide the NaN that unused memory may hold."""
        if width > self._cleared:
            for pool in self._by_token:
                pool[..., self._cleared : width, :].zero_()
            self._cleared = width

    def keep_pack(self, read: Any, places: Tensor, rows: Tensor, positions: Tensor) -> None:
        """Copies the tokens at these places of a pack, whose texts fit into every window."""
        for i, layer in self._attention.items():
            for room, new in zip(layer.rooms, _keys_and_values(read.layers[i])):
                room[rows, :, positions] = new.transpose(1, 2).flatten(0, 1)[places]

    def keep_text(self, read: Any, row: int, length: int) -> None:
        """Copies the model's own cache of one text, of which a window has only the end."""
        for i, layer in self._attention.items():
            for room, new in zip(layer.rooms, _keys_and_values(read.layers[i])):
                positions = torch.arange(length - new.shape[2], length, device=new.device)
                room[row].index_copy_(1, positions % layer.sliding_window, new[0])
        for (i, name, which), room in self._of_layers.items():
            room[row] = getattr(read.layers[i], name)[which][0]

    def copy_row(self, row: int, source: int, width: int) -> None:
        for pool in [*self.states, *(each[..., :width, :] for each in self._by_token)]:
            pool[:, row] = pool[:, source]

    def expect(self, positions: Tensor, width: int) -> None:
        """Prepares the cache for a token in each of the first rows."""
        rows = torch.arange(len(positions), device=positions.device)
        places = {w: positions if w >= width else positions % w for w in self.windows}
        for layer in self._attention.values():
            layer.ends, layer.width = (rows, places[layer.sliding_window]), width
        for (i, name, which), room in self._of_layers.items():
            getattr(self.cache.layers[i], name)[which] = room[: len(positions)]


def _pooled(
    wanted: dict[Any, tuple[Tensor, tuple[int, ...]]],
) -> tuple[list[Tensor], dict[Any, Tensor]]:
    """Tensors for each type and shape, and each key's part of it."""
    alike = defaultdict(list)
    for key, (like, shape) in wanted.items():
        alike[shape, like.dtype, like.device].append(key)
    pools, parts = [], {}
    for (shape, dtype, place), keys in alike.items():
        most = max(1, POOL_ELEMENTS // math.prod(shape))
        for some in (keys[i : i + most] for i in range(0, len(keys), most)):
            pools.append(torch.empty(len(some), *shape, dtype=dtype, device=place))
            parts.update({key: pools[-1][i] for i, key in enumerate(some)})
    return pools, parts
