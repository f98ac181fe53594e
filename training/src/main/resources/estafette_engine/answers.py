"""Continues many texts at once, each with its likeliest tokens."""

import contextlib
import functools
import math
import os
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import numpy as np
import torch
from torch import Tensor
from transformers import DynamicCache
from transformers.cache_utils import DynamicLayer

from . import passes
from .devices import is_out_of_memory
from .model import LanguageModel
from .passes import Example, Ints

# The keys and values of a batch take at most this, unless a single text needs more.
CACHE_BYTES = 1 << 30

# Without it, transformers copies all keys and values for each head whenever there is a mask.
SHARED_HEADS = "TRANSFORMERS_SDPA_FORCE_GQA"


@dataclass(frozen=True)
class Prompt:
    tokens: Ints
    most: int
    """The limit on new tokens."""


class _ReservedLayer(DynamicLayer):
    """Has room for the tokens to come, so that a step does not copy those before."""

    def __init__(self, keys: Tensor, values: Tensor, more: int) -> None:
        super().__init__()  # type: ignore[no-untyped-call,unused-ignore]
        self.lazy_initialization(keys, values)
        self._rooms = [
            each.new_empty(*each.shape[:2], each.shape[2] + more, each.shape[3])
            for each in (keys, values)
        ]
        self.update(keys, values)

    def update(
        self, key_states: Tensor, value_states: Tensor, *args: Any, **kwargs: Any
    ) -> tuple[Tensor, Tensor]:
        start = self.get_seq_length()
        end = start + key_states.shape[2]
        for room, new in zip(self._rooms, (key_states, value_states)):
            room[: len(new), :, start:end] = new
        keys, values = (room[: len(key_states), :, :end] for room in self._rooms)
        self.keys, self.values = keys, values
        return keys, values

    def drop(self, row: int, rows: int) -> None:
        """The last of so many rows takes the place of this one."""
        length = self.get_seq_length()
        for room in self._rooms:
            room[row, :, :length] = room[rows - 1, :, :length]


class _Batch:
    """Prompts are read in packs, which share beginnings. Then each text has a row of its own."""

    def __init__(self, model: LanguageModel, prompts: list[Prompt]) -> None:
        self._model = model
        self.owners: list[int] = []
        """For each row, the index of its prompt."""
        examples = [Example(p.tokens, np.zeros_like(p.tokens)) for p in prompts]
        numbers = {id(example): i for i, example in enumerate(examples)}
        width = max(map(len, examples))
        logits, read = [], []
        for step in passes.divide([(each,) for each in examples], model.tokens, model.packable):
            # Each row is padded on the left, with a token that the mask hides.
            places = np.zeros((len(step.examples), width), np.int64)
            for i, example in enumerate(step.examples):
                places[i, width - len(example) :] = step.counted[0, step.counted[2] == i]
                self.owners.append(numbers[id(example)])
            index = model.device.upload(places)
            cache = DynamicCache()
            logits.append(model.logits(model.arguments(step), index[:, -1], cache)[0])
            read.append((cache, index))
        self.logits = torch.cat(logits)
        self._lengths = np.array([len(examples[i]) for i in self.owners], np.int64)
        self._width = width
        more = max(prompt.most for prompt in prompts)
        self._layers = [_joined(read, more) for _ in range(len(read[0][0].layers))]
        self._cache = DynamicCache()
        self._cache.layers.extend(self._layers)

    def bytes_per_token(self) -> int:
        return sum(t[0, :, 0].nbytes for layer in self._layers for t in layer._rooms)

    def step(self, tokens: list[int | None]) -> None:
        """Reads a token in each row. Rows without one have ended, and others take their places."""
        for row in reversed(range(len(tokens))):
            if tokens[row] is None:
                for layer in self._layers:
                    layer.drop(row, len(tokens))
                self._lengths[row] = self._lengths[len(tokens) - 1]
                self.owners[row], tokens[row] = self.owners[-1], tokens[-1]
                del self.owners[-1], tokens[-1]
        lengths = self._lengths[: len(tokens), None]
        mask = np.arange(self._width + 1) >= self._width - lengths
        upload = self._model.device.upload
        arguments = {
            "input_ids": upload(np.array(tokens, np.int64)[:, None]),
            "position_ids": upload(lengths.copy()),
            "attention_mask": upload(mask.astype(np.int64)),
        }
        self.logits = self._model.logits(arguments, slice(None), self._cache)[0]
        self._lengths += 1
        self._width += 1


def _joined(read: list[tuple[Any, Tensor]], more: int) -> _ReservedLayer:
    """Moves the first layer of each pack's cache into one, with a row for each text."""
    layers = [(cache.layers.pop(0), index) for cache, index in read]
    keys, values = (
        torch.cat([getattr(each, name).transpose(1, 2).flatten(0, 1)[at] for each, at in layers])
        for name in ("keys", "values")
    )
    return _ReservedLayer(keys.transpose(1, 2), values.transpose(1, 2), more)


class Writer:
    """Families and lengths that cannot share a batch are written one text at a time."""

    def __init__(self, model: LanguageModel) -> None:
        self._model = model
        self.cache_bytes = CACHE_BYTES

    def complete(self, prompts: list[Prompt], stops: set[int], vocabulary: int) -> list[list[int]]:
        """The new tokens of each text, without the one at which it has stopped."""
        reach = [len(prompt.tokens) + prompt.most for prompt in prompts]
        waiting = [i for i, n in enumerate(reach) if n <= self._model.packable and self._bytes]
        rows = self.cache_bytes // (self._bytes * max(reach[i] for i in waiting)) if waiting else 0
        answers: dict[int, list[int]] = {}
        while waiting and rows > 1:
            part = waiting[: math.ceil(len(waiting) / math.ceil(len(waiting) / rows))]
            try:
                with self._sharing_heads():
                    written = self._together([prompts[i] for i in part], stops, vocabulary)
                answers.update(zip(part, written))
                del waiting[: len(part)]
            except Exception as error:
                if not is_out_of_memory(error):
                    raise
                rows = len(part) // 2
        return [
            answers[i] if i in answers else self._alone(prompt, stops, vocabulary)
            for i, prompt in enumerate(prompts)
        ]

    def _together(self, prompts: list[Prompt], stops: set[int], vocabulary: int) -> list[list[int]]:
        answers: list[list[int]] = [[] for _ in prompts]
        batch = _Batch(self._model, prompts)
        while True:
            following: list[int | None] = []
            for i, token in zip(batch.owners, batch.logits[:, :vocabulary].argmax(1).tolist()):
                if token not in stops:
                    answers[i].append(token)
                ended = token in stops or len(answers[i]) == prompts[i].most
                following.append(None if ended else token)
            if all(token is None for token in following):
                return answers
            batch.step(following)

    def _alone(self, prompt: Prompt, stops: set[int], vocabulary: int) -> list[int]:
        text, cache = prompt.tokens, None
        for _ in range(prompt.most):
            logits, cache = self._model.next_logits(text if cache is None else text[-1:], cache)
            token = int(logits[:vocabulary].argmax())
            if token in stops:
                break
            text = np.append(text, token)
        return [int(token) for token in text[len(prompt.tokens) :]]

    @contextlib.contextmanager
    def _sharing_heads(self) -> Iterator[None]:
        """CUDA has no fast kernel for shared heads under a mask."""
        if not self._model.device.is_cpu or SHARED_HEADS in os.environ:
            yield
            return
        os.environ[SHARED_HEADS] = "1"
        try:
            yield
        finally:
            del os.environ[SHARED_HEADS]

    @functools.cached_property
    def _bytes(self) -> int:
        """What a token takes in the cache; 0 if a trial shows that batches change the logits."""
        texts = [np.array([3, 5, 7, 11]), np.array([3, 13])]
        try:
            with self._sharing_heads():
                batch = _Batch(self._model, [Prompt(text, 1) for text in texts])
                batch.step([17, 17])
        except Exception as error:
            if is_out_of_memory(error):
                raise
            return 0  # It has a cache of its own kind.
        alone = torch.stack(
            [self._model.next_logits(np.append(texts[i], 17), None)[0] for i in batch.owners]
        )
        difference = float((batch.logits - alone).norm() / alone.norm())
        tolerance = math.sqrt(torch.finfo(self._model.device.dtype).eps)
        return batch.bytes_per_token() if difference < tolerance else 0
