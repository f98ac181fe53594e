"""Draws many answers at once, and waits for the device once for each token of a batch."""

import gc
import itertools
import math
from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass, field

import numpy as np
import torch
from torch import Tensor

from .decoding import Batch, GroupBatch, MaskedBatch
from .devices import is_out_of_memory
from .model import LanguageModel
from .passes import Floats, Ints

# The keys and values of a batch take at most this, unless a single text needs more.
CACHE_BYTES = 1 << 30

# Each row has all logits. The node's TorchMemory plans for so many.
MOST_ROWS = 256


@dataclass
class Draw:
    """An answer while it is written."""

    prompt: Ints
    uniforms: Floats
    """A number in [0, 1) for each token that it may get."""
    avoided: int = -1
    """A token that it must not begin with. Its log-probabilities stay the model's own."""
    tokens: list[int] = field(default_factory=list)
    log_probabilities: list[float] = field(default_factory=list)

    @property
    def reach(self) -> int:
        return len(self.prompt) + len(self.uniforms)

    @property
    def avoids(self) -> int:
        return -1 if self.tokens else self.avoided

    @property
    def text(self) -> Ints:
        return np.concatenate([self.prompt, np.array(self.tokens, np.int64)])


Row = list[Draw]
"""Draws that have the same text so far."""


@dataclass(frozen=True)
class Choice:
    """How tokens are chosen."""

    temperature: float
    """0 for the likeliest."""
    top_k: int
    """Only so many of the likeliest are eligible; 0 for all."""
    stops: set[int]
    vocabulary: int

    def is_done(self, draw: Draw) -> bool:
        return len(draw.tokens) == len(draw.uniforms) or not self.stops.isdisjoint(draw.tokens[-1:])

    def choose(self, logits: Tensor, uniforms: Tensor, avoided: Tensor | None = None) -> Tensor:
        """A token and its log-probability for each number. It overwrites the logits."""
        if self.temperature == 0:
            largest, tokens = logits[:, : self.vocabulary].max(1, keepdim=True)
            # Zero, unless the logits have overflowed.
            return torch.stack([tokens.float(), largest * 0], -1).expand(*uniforms.shape, 2)
        known = logits[:, : self.vocabulary]
        if self.temperature < 1:  # A tiny one would make the largest logit infinite.
            logits.sub_(known.amax(1, keepdim=True))
        logits.div_(max(self.temperature, torch.finfo(logits.dtype).tiny))
        if 0 < self.top_k < known.shape[1]:
            logits.masked_fill_(logits < known.topk(self.top_k).values[:, -1:], -math.inf)
        logs = logits.log_softmax(1)[:, : self.vocabulary]
        if avoided is None:
            sums = logs.exp().cumsum_(1)
        else:
            banned = torch.arange(logs.shape[1], device=logs.device) == avoided[:, None]
            sums = logs.masked_fill(banned, -math.inf).softmax(1).cumsum_(1)
        tokens = torch.searchsorted(sums, uniforms * sums[:, -1:], right=True)
        tokens.clamp_(max=sums.shape[1] - 1)  # No sum exceeds NaN.
        return torch.stack([tokens.float(), logs.gather(1, tokens)], -1)


class Sampler:
    """Families and lengths that cannot share a masked batch are answered one prompt at a time."""

    def __init__(self, model: LanguageModel) -> None:
        self._model = model
        self.cache_bytes = CACHE_BYTES
        self._tried: dict[type[Batch], int] = {}

    def sample(self, draws: list[Draw], choice: Choice) -> Iterator[None]:
        """Continues the answers, a pass at a time. Neighbours with the same text read it once."""
        if len(draws) == 1:  # It needs neither a mask nor the passes of a trial.
            yield from self._write(GroupBatch(self._model, 1, draws[0].reach), 1, draws, choice)
            return
        short = [draw for draw in draws if draw.reach <= self._model.packable]
        if short and self.bytes_per_token(MaskedBatch):
            yield from self._fitted(MaskedBatch, short, choice)
        yield from self._fitted(GroupBatch, draws, choice)

    def _fitted(self, kind: type[Batch], draws: list[Draw], choice: Choice) -> Iterator[None]:
        """Short of memory, it reads the unfinished answers again with half as many rows."""
        while draws := [draw for draw in draws if not choice.is_done(draw)]:
            width = self._model.device.padded(max(draw.reach for draw in draws))
            of_row = width * self.bytes_per_token(kind)
            rows = max(1, min(len(draws), MOST_ROWS, self.cache_bytes // of_row)) if of_row else 1
            try:
                yield from self._write(kind(self._model, rows, width), rows, draws, choice)
                return
            except Exception as error:
                if rows == 1 or not is_out_of_memory(error):
                    raise
            self.cache_bytes = rows // 2 * of_row
            gc.collect()
            self._model.device.release_cache()

    def _write(
        self, batch: Batch, capacity: int, draws: list[Draw], choice: Choice
    ) -> Iterator[None]:
        alike = itertools.groupby(draws, lambda draw: (draw.text.tobytes(), draw.avoids))
        groups = [list(same) for _, same in alike]
        waiting = deque(g[i : i + capacity] for g in groups for i in range(0, len(g), capacity))
        rows: list[Row] = []
        while rows or waiting:
            logits = [batch.step([row[0].tokens[-1] for row in rows])] if rows else []
            free = capacity - sum(map(len, rows))
            # Reading prompts takes a pass, which a few free rows are not worth.
            prompts = batch.most_prompts - len(rows) if 4 * free >= capacity else 0
            if new := _take(waiting, free, prompts):
                logits.append(batch.add([row[0].text for row in new]))
                rows += new
            self._extend(rows, logits[0] if len(logits) == 1 else torch.cat(logits), choice)
            yield
            parents, rows = _branches(rows, choice)
            batch.select(parents)

    def _extend(self, rows: list[Row], logits: Tensor, choice: Choice) -> None:
        uniforms = np.zeros((len(rows), max(map(len, rows))), np.float32)
        for numbers, row in zip(uniforms, rows):
            numbers[: len(row)] = [draw.uniforms[len(draw.tokens)] for draw in row]
        upload, avoided = self._model.device.upload, np.array([row[0].avoids for row in rows])
        banned = upload(avoided) if avoided.max() >= 0 else None
        chosen = choice.choose(logits, upload(uniforms), banned).cpu()
        self._model.weights.check_range(chosen)
        for row, results in zip(rows, chosen.tolist()):
            for draw, (token, log_probability) in zip(row, results):
                draw.tokens.append(int(token))
                draw.log_probabilities.append(log_probability)

    def bytes_per_token(self, kind: type[Batch]) -> int:
        """What a token takes in the cache; 0 if a trial shows that such batches are wrong."""
        if kind not in self._tried:
            self._tried[kind] = self._try(kind(self._model, 3, 5))
        return self._tried[kind]

    def _try(self, batch: Batch) -> int:
        prompts = [np.array([3, 5, 7, 11]), np.array([3, 13])][: batch.most_prompts]
        alone = self._model.next_logits(np.append(prompts[-1], 19), None)[0]
        try:
            batch.add(prompts)
            batch.select([0, 0, len(prompts) - 1])
            together = batch.step([17, 18, 19])[2]
        except Exception as error:
            if is_out_of_memory(error):
                raise
            return 0  # It has a cache of its own kind.
        tolerance = math.sqrt(torch.finfo(self._model.device.dtype).eps)
        if not (together - alone).norm() / alone.norm() < tolerance:
            return 0
        layers = getattr(batch.cache, "layers", [])
        kept = [getattr(layer, name, None) for layer in layers for name in ("keys", "values")]
        return max(1, sum(t[0, :, :1].nbytes for t in kept if t is not None and t.dim() == 4))


class Sampling:
    """Answers that the node fetches as they finish. They outlast a change of the model."""

    def __init__(self, draws: list[Draw], choice: Choice) -> None:
        self.open = dict(enumerate(draws))
        self._choice = choice
        self._passes: Iterator[None] | None = None

    def advance(self, sampler: Sampler) -> dict[int, Draw]:
        """Takes a pass, and returns the answers that it has finished, by their index."""
        passes = self._passes or sampler.sample(list(self.open.values()), self._choice)
        self.release()  # A failure ends the passes, and so does the last answer.
        next(passes)
        done = [index for index, draw in self.open.items() if self._choice.is_done(draw)]
        if len(done) < len(self.open):
            self._passes = passes
        return {index: self.open.pop(index) for index in done}

    def release(self) -> None:
        """Frees the keys and values. To go on, it has to read the open texts again."""
        self._passes = None


def _take(waiting: deque[Row], draws: int, prompts: int) -> list[Row]:
    """The next groups, within both limits."""
    taken: list[Row] = []
    while waiting and len(waiting[0]) <= draws and len(taken) < prompts:
        taken.append(waiting.popleft())
        draws -= len(taken[-1])
    return taken


def _branches(rows: list[Row], choice: Choice) -> tuple[list[int], list[Row]]:
    """The rows after a token, and the parent of each. As many as possible keep their places."""
    branches: dict[tuple[int, int], Row] = {}
    for parent, row in enumerate(rows):
        for draw in row:
            if not choice.is_done(draw):
                branches.setdefault((parent, draw.tokens[-1]), []).append(draw)
    staying = {key[0]: key for key in branches if key[0] < len(branches)}
    moving = (key for key in branches if staying.get(key[0]) != key)
    keys = [staying.get(place) or next(moving) for place in range(len(branches))]
    return [parent for parent, _ in keys], [branches[key] for key in keys]
