"""Attention for a pack without a mask: each example gets a row, among others of about its length.

A mask would rule out FlashAttention, and have every pair of the pack's tokens computed. Only the
attention sees the rows and their padding.
"""

from dataclasses import dataclass
from typing import Any

import numpy as np
import torch
from torch import Tensor, nn
from transformers import AttentionInterface
from transformers.integrations.sdpa_attention import sdpa_attention_forward

from .devices import Device
from .passes import Ints

# A row has at least this share of its block's length, so padding less than doubles its pairs.
LEAST_SHARE = 0.72


@dataclass(frozen=True)
class _Rows:
    shapes: list[tuple[int, int]]
    places: Tensor
    """For each token of the rows, its place in the pack."""
    sources: Tensor
    """The reverse."""


def blocks(examples: list[Ints]) -> list[Ints]:
    """Arranges the places of examples in blocks of rows, padded with −1."""
    groups: list[list[Ints]] = []
    for places in sorted(examples, key=len, reverse=True):
        if not groups or len(places) < LEAST_SHARE * len(groups[-1][0]):
            groups.append([])
        groups[-1].append(places)
    found = [np.full((len(rows), len(rows[0])), -1, np.int64) for rows in groups]
    for block, rows in zip(found, groups):
        for row, places in zip(block, rows):
            row[: len(places)] = places
    return found


def mask_for(rows: list[Ints], length: int, device: Device) -> Tensor:
    """Takes the place of a pack's mask. A model that really reads it sees all tokens."""
    places = np.concatenate([block.ravel() for block in rows])
    sources = np.zeros(length, np.int64)
    sources[places[places >= 0]] = np.flatnonzero(places >= 0)
    # Any token will do for padding, but many reads of one would slow down the backward pass.
    places = np.where(places >= 0, places, np.arange(len(places)) % length)
    mask = torch.zeros((), dtype=device.dtype, device=device.place).expand(1, 1, length, length)
    shapes = [(block.shape[0], block.shape[1]) for block in rows]
    setattr(mask, "rows", _Rows(shapes, device.upload(places), device.upload(sources)))
    return mask


def take(values: Tensor, rows: Tensor | slice) -> Tensor:
    """The gradients of a repeated row add up in a fixed order, which a CPU's indexing lacks."""
    if isinstance(rows, Tensor) and values.is_cpu:
        return values.index_select(0, rows)
    return values[rows]


def _attend(
    module: nn.Module, query: Tensor, key: Tensor, value: Tensor, attention_mask: Any, **named: Any
) -> tuple[Tensor, None]:
    rows: _Rows | None = getattr(attention_mask, "rows", None)
    if rows is None:
        return sdpa_attention_forward(module, query, key, value, attention_mask, **named)
    sizes = [count * length for count, length in rows.shapes]
    by_token = [
        torch.split(take(x[0].transpose(0, 1), rows.places), sizes) for x in (query, key, value)
    ]
    named["is_causal"] = True
    results = []
    for shape, *block in zip(rows.shapes, *by_token):
        q, k, v = (x.unflatten(0, shape).transpose(1, 2) for x in block)
        results.append(sdpa_attention_forward(module, q, k, v, None, **named)[0].flatten(0, 1))
    return take(torch.cat(results), rows.sources)[None], None


AttentionInterface.register("sdpa", _attend)
