"""The GPT that every side trains, and its data. A token is a byte."""

from __future__ import annotations

import math
from pathlib import Path

import torch
from torch import Tensor, nn
from torch.nn import functional as F

from plan import CONTEXT

LAYERS = 2
WIDTH = 64
HEADS = 4
VALIDATION_SEQUENCES = 1024


class Block(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.ln_1 = nn.LayerNorm(WIDTH)
        self.qkv = linear(WIDTH, 3 * WIDTH, 0.02)
        self.out = linear(WIDTH, WIDTH, 0.02 / math.sqrt(2 * LAYERS))
        self.ln_2 = nn.LayerNorm(WIDTH)
        self.up = linear(WIDTH, 4 * WIDTH, 0.02)
        self.down = linear(4 * WIDTH, WIDTH, 0.02 / math.sqrt(2 * LAYERS))

    def forward(self, x: Tensor) -> Tensor:
        q, k, v = self.qkv(self.ln_1(x)).unflatten(2, (3, HEADS, -1)).permute(2, 0, 3, 1, 4)
        attended = F.scaled_dot_product_attention(q, k, v, is_causal=True)
        x = x + self.out(attended.transpose(1, 2).flatten(2))
        output: Tensor = x + self.down(F.gelu(self.up(self.ln_2(x))))
        return output


def linear(inputs: int, outputs: int, deviation: float) -> nn.Linear:
    layer = nn.Linear(inputs, outputs)
    nn.init.normal_(layer.weight, std=deviation)
    nn.init.zeros_(layer.bias)
    return layer


class GPT(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.wte = nn.Parameter(0.02 * torch.randn(256, WIDTH))
        self.wpe = nn.Parameter(0.02 * torch.randn(CONTEXT, WIDTH))
        self.blocks = nn.Sequential(*(Block() for _ in range(LAYERS)))
        self.ln_f = nn.LayerNorm(WIDTH)

    def forward(self, rows: Tensor) -> Tensor:
        """Returns the mean loss on rows of CONTEXT + 1 bytes."""
        rows = rows.long()
        x = self.blocks(F.embedding(rows[:, :-1], self.wte) + self.wpe)
        logits = self.ln_f(x) @ self.wte.T
        return F.cross_entropy(logits.flatten(0, 1), rows[:, 1:].flatten())


def fragments(model: nn.Module, count: int) -> list[nn.Module]:
    """Deals the tensors into parts of about equal size."""
    parts = [nn.ParameterList() for _ in range(count)]
    for tensor in sorted(model.parameters(), key=Tensor.numel, reverse=True):
        min(parts, key=lambda part: sum(held.numel() for held in part)).append(tensor)
    return list(parts)


def read(text: Path) -> tuple[Tensor, Tensor]:
    """Returns the training rows, and validation rows from all over the text's last tenth."""
    tokens = torch.frombuffer(bytearray(text.read_bytes()), dtype=torch.uint8)
    rows = tokens.unfold(0, CONTEXT + 1, CONTEXT)
    training, held_out = rows.tensor_split([int(0.9 * len(rows))])
    stride = max(1, len(held_out) // VALIDATION_SEQUENCES)
    return training, held_out[::stride][:VALIDATION_SEQUENCES]


@torch.no_grad()
def validate(model: GPT, rows: Tensor) -> float:
    return sum(float(model(part)) * len(part) for part in torch.split(rows, 16)) / len(rows)
