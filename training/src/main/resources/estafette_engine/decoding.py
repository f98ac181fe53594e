"""Batches of texts that grow by a token in each pass. None of this waits for the device."""

from typing import Any, Protocol

import numpy as np
import torch
from torch import Tensor
from transformers import DynamicCache
from transformers.cache_utils import DynamicLayer

from . import passes
from .model import LanguageModel
from .passes import Example, Ints

# A cache is cleared as it grows, by so many tokens, so that short texts touch little of its memory.
CLEARED_AT_ONCE = 16


class Batch(Protocol):
    """Has a row for each text. `add` and `step` return logits, with a row for each of theirs."""

    cache: Any
    most_prompts: int
    """That it can continue at once."""

    def __init__(self, model: LanguageModel, rows: int, width: int) -> None: ...

    def add(self, prompts: list[Ints]) -> Tensor:
        """Reads prompts into new rows after the others."""

    def select(self, parents: list[int]) -> None:
        """Gives each row the text of its parent, and drops the rows after these."""

    def step(self, tokens: list[int]) -> Tensor:
        """Reads a token in each row."""


class _ReservedLayer(DynamicLayer):
    """Has room for the tokens to come, so that a step does not copy those before."""

    ends: tuple[Tensor, Tensor]
    """The row and the position of each token of the next step."""
    width = 0
    """The tokens of the longest row after that step, as the device rounds them."""

    def __init__(self, like: Any, rows: int, width: int) -> None:
        super().__init__()  # type: ignore[no-untyped-call,unused-ignore]
        self.lazy_initialization(like.keys, like.values)
        self.rooms: list[Tensor] = [
            each.new_empty(rows, each.shape[1], width, each.shape[3])
            for each in (like.keys, like.values)
        ]
        self._cleared = 0

    def clear_to(self, width: int) -> None:
        """A mask does not hide the NaN that new memory may hold."""
        if width > self._cleared:
            for room in self.rooms:
                room[:, :, self._cleared : width + CLEARED_AT_ONCE].zero_()
            self._cleared = width + CLEARED_AT_ONCE

    def update(
        self, key_states: Tensor, value_states: Tensor, *args: Any, **kwargs: Any
    ) -> tuple[Tensor, Tensor]:
        self.clear_to(self.width)
        for room, new in zip(self.rooms, (key_states, value_states)):
            room.transpose(1, 2).index_put_(self.ends, new.squeeze(2))
        keys, values = (room[: key_states.shape[0], :, : self.width] for room in self.rooms)
        self.keys, self.values = keys, values
        return keys, values


class MaskedBatch:
    """Prompts are read in packs, which share beginnings. A mask hides what follows a row's text."""

    def __init__(self, model: LanguageModel, rows: int, width: int) -> None:
        self.cache: Any = DynamicCache()
        self.most_prompts = rows
        self._model = model
        self._size = rows, width
        self._lengths: list[int] = []

    def add(self, prompts: list[Ints]) -> Tensor:
        model, upload = self._model, self._model.device.upload
        examples = [Example(prompt, np.zeros_like(prompt)) for prompt in prompts]
        row_of = {id(example): len(self._lengths) + i for i, example in enumerate(examples)}
        self._lengths += map(len, prompts)
        logits, order = [], []
        units: list[passes.Unit] = [(each,) for each in examples]
        for step in passes.divide(units, model.tokens, model.packable, model.device.padded):
            rows = np.array([row_of[id(example)] for example in step.examples], np.int64)
            lengths = [len(example) for example in step.examples]
            places, _, owners = step.counted[:, : sum(lengths)]
            positions = np.concatenate([np.arange(length) for length in lengths])
            read, last = DynamicCache(), upload(places[np.cumsum(lengths) - 1])
            logits.append(model.logits(model.arguments(step), last, read)[0])
            self._keep(read, *upload(np.stack([places, rows[owners], positions])))
            order.append(rows)
        return torch.cat(logits)[upload(np.concatenate(order).argsort())]

    def _keep(self, read: Any, places: Tensor, rows: Tensor, positions: Tensor) -> None:
        """Copies the keys and values of a pack into the rows."""
        if not self.cache.layers:
            self.cache.layers.extend(_ReservedLayer(like, *self._size) for like in read.layers)
        for layer, new in zip(self.cache.layers, read.layers):
            layer.clear_to(max(self._lengths))
            for room, states in zip(layer.rooms, (new.keys, new.values)):
                room[rows, :, positions] = states.transpose(1, 2).flatten(0, 1)[places]

    def select(self, parents: list[int]) -> None:
        self._lengths = [self._lengths[parent] for parent in parents]
        if moves := [(row, parent) for row, parent in enumerate(parents) if row != parent]:
            rows, sources = self._model.device.upload(np.array(moves, np.int64).T.copy())
            width = self._model.device.padded(max(self._lengths[row] for row, _ in moves))
            for layer in self.cache.layers:
                for room in layer.rooms:
                    used = room[:, :, :width]
                    used.index_copy_(0, rows, used.index_select(0, sources))

    def step(self, tokens: list[int]) -> Tensor:
        given = np.array([tokens, range(len(tokens)), self._lengths], np.int64)
        inputs, rows, positions = self._model.device.upload(given)
        self._lengths = [length + 1 for length in self._lengths]
        width = min(self._model.device.padded(max(self._lengths)), self._size[1])
        for layer in self.cache.layers:
            layer.ends, layer.width = (rows, positions), width
        hidden = torch.arange(width, device=positions.device) > positions[:, None]
        arguments = {
            "input_ids": inputs[:, None],
            "position_ids": positions[:, None],
            "attention_mask": self._model.mask(hidden)[:, None, None],
        }
        return self._model.logits(arguments, slice(None), self.cache)[0]


class GroupBatch:
    """The answers to one prompt are equally long, so the model's own cache and masks serve."""

    def __init__(self, model: LanguageModel, rows: int, width: int) -> None:
        self.cache: Any = None
        self.most_prompts = 1
        self._model = model
        self._texts = np.empty((0, 0), np.int64)

    def add(self, prompts: list[Ints]) -> Tensor:
        self._texts = np.stack(prompts)
        return self._read()

    def select(self, parents: list[int]) -> None:
        if not parents:
            self.cache = None
        elif self.cache is not None and parents != list(range(len(self._texts))):
            self.cache.reorder_cache(self._model.device.upload(np.array(parents, np.int64)))
        self._texts = self._texts[parents]

    def step(self, tokens: list[int]) -> Tensor:
        self._texts = np.column_stack([self._texts, tokens])
        return self._read()

    def _read(self) -> Tensor:
        new = self._texts if self.cache is None else self._texts[:, -1:].copy()
        inputs, length = {"input_ids": self._model.device.upload(new)}, new.shape[1]
        logits, self.cache = self._model.logits(inputs, slice(length - 1, None, length), self.cache)
        return logits
