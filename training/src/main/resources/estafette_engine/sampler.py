"""Draws many answers at once, and waits for the device once for each token of a batch.

The batch is refilled when a quarter is free. A GPU may use two thirds of the memory that the plan
leaves: with rewards first to keep a quantized base expanded, and then for the cache. If memory runs
out, the expanded base and the larger cache are given up before a batch is halved.
"""

import gc
import itertools
import math
from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass, field

import numpy as np
import torch
from torch import Tensor

from .decoding import Batch, GroupBatch, MaskedBatch, PaddedBatch, few_widths
from .devices import is_out_of_memory
from .model import LanguageModel
from .passes import Floats, Ints
from .recording import Unrecordable
from .rooms import RowSize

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
    """Takes the quickest kind of batch that passes a trial."""

    def __init__(self, model: LanguageModel) -> None:
        self._model = model
        self.cache_bytes = CACHE_BYTES
        self.slow_paths: list[str] = []
        """A sentence for users about each that was taken."""
        self._tried: dict[type[Batch], RowSize | None] = {}
        self._records = model.device.records and model.weights.stay_in_place
        self._recorded: MaskedBatch | None = None
        """It is kept for the next answers, since a capture costs several steps."""
        self._shortage: int | None = None
        """The bytes that were tried after the last lack of memory."""
        self._keeps = True
        model.release_spare = self._give_way

    def _give_way(self) -> bool:
        """Training lacks memory, and would lack it again in each step."""
        self._keeps = False
        return self._release()

    def rest(self) -> None:
        """Follows the last answer. Once training has lacked memory, no graph is kept."""
        if not self._keeps:
            self._recorded = None

    def _release(self) -> bool:
        """Frees what only saves time, and says whether there was any."""
        held, self._recorded = self._recorded is not None, None
        held = self._model.weights.scratch.release() or held
        if held:
            self._note("memory is short, so sampling prepares its weights or graphs more often")
        return held

    def sample(self, draws: list[Draw], choice: Choice) -> Iterator[None]:
        """Continues the answers, a pass at a time. Neighbours with the same text read it once."""
        model = self._model
        if len(draws) == 1 and model.device.is_cpu:  # It needs neither a mask nor a trial.
            yield from self._write(GroupBatch(model, 1, draws[0].reach), 1, draws, choice)
            return
        if self._shortage is not None and self._shortage < self.cache_bytes:
            self._shortage += self._shortage // 8  # Another program may have had the memory.
        steady = [draw for draw in draws if draw.reach <= model.steady_length]
        if steady and MaskedBatch.suits(model) and self.row_size(MaskedBatch):
            yield from self._fitted(MaskedBatch, steady, choice)
        elif steady and self.row_size(PaddedBatch):
            self._note("this model samples with its own cache, which is copied for each token")
            yield from self._fitted(PaddedBatch, steady, choice)
        if not all(map(choice.is_done, draws)):
            unit = "prompt" if self.row_size(GroupBatch) else "answer"
            self._note(f"this model cannot batch these texts, so it samples one {unit} at a time")
            yield from self._fitted(GroupBatch, draws, choice)

    def _note(self, slow_path: str) -> None:
        if slow_path not in self.slow_paths:
            self.slow_paths.append(slow_path)

    def _fitted(self, kind: type[Batch], draws: list[Draw], choice: Choice) -> Iterator[None]:
        """After a failure, it reads the unfinished answers again: eagerly, or in fewer rows."""
        while draws := [draw for draw in draws if not choice.is_done(draw)]:
            room = min(self.cache_bytes, self._shortage or self.cache_bytes)
            size = self.row_size(kind) or RowSize([], room)
            if self._records:  # Proving a replay takes a copy of the states.
                size = RowSize(size.per_token, 2 * size.states)
            reach = max(draw.reach for draw in draws)
            rows = max(1, min(len(draws), MOST_ROWS, room // size.at(reach)))
            width = few_widths(reach) if rows * size.at(few_widths(reach)) <= room else reach
            shape = rows, width
            if self._recorded is not None:  # Or two shapes would keep replacing each other.
                both = max(rows, self._recorded.most_prompts), max(width, self._recorded.width)
                shape = both if both[0] * size.at(both[1]) <= room else shape
            try:
                yield from self._write(self._batch(kind, *shape), rows, draws, choice)
                return
            except Unrecordable as why:
                self._note(f"sampling goes on without CUDA graphs, which is slower: {why}")
                self._records, self._recorded = False, None
            except Exception as error:
                if not is_out_of_memory(error):
                    raise
                self._recorded = None
                if not self._release():
                    if rows == 1:
                        raise
                    self._shortage = rows // 2 * size.at(reach)
            gc.collect()
            self._model.device.release_cache()

    def _batch(self, kind: type[Batch], rows: int, width: int) -> Batch:
        if kind is not MaskedBatch or not self._records:
            return kind(self._model, rows, width)
        kept = self._recorded
        if kept is None or kept.most_prompts < rows or kept.width < width:
            kept = self._recorded = MaskedBatch(self._model, rows, width)
        kept.select([])
        return kept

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
                if self._recorded is batch:
                    self._recorded.record()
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

    def row_size(self, kind: type[Batch]) -> RowSize | None:
        """None if a trial shows that such batches are wrong."""
        if kind not in self._tried:
            scratch = self._model.weights.scratch
            spare, scratch.spare = scratch.spare, 0  # Nothing would handle a lack of memory here.
            self._tried[kind] = self._try(kind)
            scratch.spare = spare
        return self._tried[kind]

    def _try(self, kind: type[Batch]) -> RowSize | None:
        prompts = [np.array([3, 5, 7, 11]), np.array([3, 13])]
        alone = self._model.next_logits(np.append(prompts[-1], [19, 23]), None)[0]
        try:
            batch = kind(self._model, 3, 6)
            prompts = prompts[-batch.most_prompts :]
            batch.add(prompts)
            batch.select([0, len(prompts) - 1, len(prompts) - 1])
            batch.step([17, 18, 19])
            together = batch.step([21, 22, 23])[2]
            size = RowSize.of(batch.cache)
        except Exception as error:
            if is_out_of_memory(error):
                raise
            return None  # It has a cache of its own kind.
        tolerance = math.sqrt(torch.finfo(self._model.device.dtype).eps)
        return size if (together - alone).norm() / alone.norm() < tolerance else None


class Sampling:
    """Answers that the node fetches as they finish. They outlast a change of the model."""

    def __init__(self, draws: list[Draw], choice: Choice) -> None:
        self.open = dict(enumerate(draws))
        self._choice = choice
        self._passes: Iterator[None] | None = None

    @property
    def is_under_way(self) -> bool:
        return self._passes is not None

    def advance(self, sampler: Sampler) -> dict[int, Draw]:
        """Takes a pass, and returns the answers that it has finished, by their index."""
        passes = self._passes or sampler.sample(list(self.open.values()), self._choice)
        self.release()  # A failure ends the passes, and so does the last answer.
        next(passes)
        done = [index for index, draw in self.open.items() if self._choice.is_done(draw)]
        if len(done) < len(self.open):
            self._passes = passes
        else:
            sampler.rest()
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
