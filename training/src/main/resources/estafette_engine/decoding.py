"""Batches of texts that grow by a token in each pass.

A step has fixed buffers and few shapes, also with sliding windows and recurrent layers. Families
with another kind of cache are padded on the left. If that fails its trial, or a text outgrows
LongRoPE's first length, prompts are answered one at a time.
"""

from typing import Any, Protocol

import numpy as np
import torch
from torch import Tensor
from transformers import DynamicCache

from . import frozen, passes
from .model import LanguageModel
from .passes import Example, Ints
from .recording import Recordings
from .rooms import KNOWN_LAYERS, NO_WINDOW, Rooms

# The kinds of layers for which a masked batch has a mask, or which need none.
LAYER_TYPES = {"full_attention", "sliding_attention", "linear_attention", "conv", "mamba"}

# A GPU's pass costs about the same for all rows up to each of these.
ROWS = (16, 64, 256)

# They are read in one pass, whose activations no memory plan counts.
PADDED_PROMPTS = 16


def few_widths(length: int) -> int:
    """Two for each doubling."""
    step = max(32, 1 << max(0, (length - 1).bit_length() - 2))
    return -(-length // step) * step


class Batch(Protocol):
    """Has a row for each text. `add` and `step` return logits, with a row for each of theirs."""

    cache: Any
    most_prompts: int
    """That it can continue at once."""

    def __init__(self, model: LanguageModel, rows: int, width: int) -> None: ...

    def add(self, prompts: list[Ints]) -> Tensor:
        """Reads prompts into new rows after the others."""

    def select(self, parents: list[int]) -> None:
        """Gives each row the text of its parent, and drops the rows after these.

        A parent keeps its own place, unless that is dropped.
        """

    def step(self, tokens: list[int]) -> Tensor:
        """Reads a token in each row."""


class MaskedBatch:
    """Each text begins at the start of its row, and a mask hides what follows it. A step has fixed
    buffers and one of a few shapes, and waits for nothing."""

    def __init__(self, model: LanguageModel, rows: int, width: int) -> None:
        self.cache: Any = model.new_cache()
        self.most_prompts = rows
        self.width = width
        self._model = model
        self._types = set(model.config.get("layer_types") or [])
        self._lengths: list[int] = []
        self._rooms: Rooms | None = None
        self._recordings: Recordings | None = None
        self._inputs = torch.zeros(2, rows, dtype=torch.int64, device=model.device.place)
        self._lookups = frozen.Lookups(model.weights.skeleton.model, rows)
        self._vocabulary = 0

    @staticmethod
    def suits(model: LanguageModel) -> bool:
        return model.takes_masks and set(model.config.get("layer_types") or []) <= LAYER_TYPES

    def record(self) -> None:
        """From now on, steps are replayed. It must have read a prompt."""
        if self._recordings is None and self._rooms is not None:
            logits = self._inputs.new_empty(self.most_prompts, self._vocabulary, dtype=torch.float)
            self._recordings = Recordings(logits, self._rooms.states, self._model.device.dtype)

    def add(self, prompts: list[Ints]) -> Tensor:
        if self._rooms is not None and not self._lengths:
            self._rooms.forget()
        first = len(self._lengths)
        self._lengths += map(len, prompts)
        if max(map(len, prompts)) <= self._model.packable:
            logits = self._read_packs(prompts, first)
        else:
            logits = torch.cat([self._read(text, row) for row, text in enumerate(prompts, first)])
        self._vocabulary = logits.shape[1]
        return logits

    def _read_packs(self, prompts: list[Ints], first: int) -> Tensor:
        """Prompts in a pack share their beginnings."""
        model, upload = self._model, self._model.device.upload
        examples = [Example(prompt, np.zeros_like(prompt)) for prompt in prompts]
        row_of = {id(example): row for row, example in enumerate(examples, first)}
        logits, order = [], []
        units: list[passes.Unit] = [(each,) for each in examples]
        for step in passes.divide(units, model.tokens, model.packable, model.device.padded):
            rows = np.array([row_of[id(example)] for example in step.examples], np.int64)
            lengths = [len(example) for example in step.examples]
            places, _, owners = step.counted[:, : sum(lengths)]
            positions = np.concatenate([np.arange(length) for length in lengths])
            read, last = DynamicCache(), upload(places[np.cumsum(lengths) - 1])
            logits.append(model.logits(model.arguments(step), last, read)[0])
            where = upload(np.stack([places, rows[owners], positions]))
            self._rooms_for(read).keep_pack(read, *where)
            order.append(rows)
        return torch.cat(logits)[upload(np.concatenate(order).argsort())]

    def _read(self, prompt: Ints, row: int) -> Tensor:
        inputs = {"input_ids": self._model.device.upload(prompt[None])}
        logits, read = self._model.logits(inputs, slice(-1, None), self._model.new_cache())
        self._rooms_for(read).keep_text(read, row, len(prompt))
        return logits

    def _rooms_for(self, read: Any) -> Rooms:
        if self._rooms is None:
            for own, layer in zip(self.cache.layers, read.layers):
                if type(own) not in KNOWN_LAYERS and getattr(layer, "keys", None) is not None:
                    raise NotImplementedError(type(own).__name__)
            self._rooms = Rooms(self.cache, read, self.most_prompts, self.width)
        self._rooms.clear_to(few_widths(max(self._lengths)))
        return self._rooms

    def select(self, parents: list[int]) -> None:
        self._lengths = [self._lengths[parent] for parent in parents]
        for row, parent in enumerate(parents):
            if row != parent and self._rooms is not None:
                self._rooms.copy_row(row, parent, few_widths(self._lengths[row]))

    def step(self, tokens: list[int]) -> Tensor:
        model, rooms, rows = self._model, self._rooms, len(tokens)
        assert rooms is not None
        given = np.zeros(self._inputs.shape, np.int64)
        given[:, :rows] = tokens, self._lengths
        self._inputs.copy_(model.device.upload(given))
        self._lookups.fetch(torch.from_numpy(given[0]))
        self._lengths = [length + 1 for length in self._lengths]
        width = min(few_widths(max(self._lengths)), self.width)
        rooms.clear_to(width)
        if self._recordings is not None or model.device.padded is not int:
            rows = min([self.most_prompts, *(each for each in ROWS if each >= rows)])
        if self._recordings is None or not self._lookups.ready:
            return self._pass(rooms, rows, width)[: len(tokens)]
        key = rows, width, model.weights.address
        with model.experts_without_waits():
            logits = self._recordings.run(key, rows, lambda: self._pass(rooms, rows, width))
        return logits[: len(tokens)]

    def _pass(self, rooms: Rooms, rows: int, width: int) -> Tensor:
        inputs, positions = self._inputs[:, :rows]
        rooms.expect(positions, width)
        masks = {}
        for window in rooms.windows:
            places = torch.arange(min(width, window), device=positions.device)
            masks[window] = self._model.mask(places > positions[:, None])[:, None, None]
        mask: Any = masks[min(masks)]
        if len(self._types) > 1:
            by_type = {"full_attention": masks.get(NO_WINDOW), "sliding_attention": mask}
            mask = {kind: by_type.get(kind) for kind in LAYER_TYPES}
        arguments = {
            "input_ids": inputs[:, None],
            "position_ids": positions[:, None],
            "attention_mask": mask,
        }
        with self._model.short_norms.used(), self._lookups.used(rows):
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
        new = self._texts.shape[1] if self.cache is None else 1
        inputs = {key: self._model.device.upload(x.copy()) for key, x in self._inputs(new).items()}
        logits, self.cache = self._model.logits(inputs, slice(new - 1, None, new), self.cache)
        return logits

    def _inputs(self, new: int) -> dict[str, Ints]:
        return {"input_ids": self._texts[:, -new:]}


class PaddedBatch(GroupBatch):
    """Several prompts, padded on the left as `generate` does. None can join later."""

    def __init__(self, model: LanguageModel, rows: int, width: int) -> None:
        super().__init__(model, rows, width)
        self.most_prompts = self._rows = min(rows, PADDED_PROMPTS)

    def add(self, prompts: list[Ints]) -> Tensor:
        self.most_prompts, most = 0, max(map(len, prompts))
        return super().add([np.pad(p, (most - len(p), 0), constant_values=-1) for p in prompts])

    def select(self, parents: list[int]) -> None:
        super().select(parents)
        self.most_prompts = 0 if parents else self._rows

    def _inputs(self, new: int) -> dict[str, Ints]:
        real = (self._texts >= 0).astype(np.int64)
        inputs = {"input_ids": self._texts[:, -new:].clip(0), "attention_mask": real}
        if self._model.takes_positions:
            inputs["position_ids"] = (real.cumsum(1) - 1).clip(0)[:, -new:]
        return inputs
