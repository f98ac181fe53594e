"""A PyTorch worker that predicts each byte of a text from the one before: bigram.py TEXT"""

from __future__ import annotations

import sys
from pathlib import Path

import torch


def new_model() -> torch.nn.Module:
    torch.manual_seed(0)
    return torch.nn.Sequential(torch.nn.Embedding(256, 16), torch.nn.Linear(16, 256))


def loss(model: torch.nn.Module, text: torch.Tensor) -> torch.Tensor:
    return torch.nn.functional.cross_entropy(model(text[:-1]), text[1:])


def main() -> None:
    import estafette

    text = torch.tensor(list(Path(sys.argv[1]).read_bytes()))
    model = new_model()
    optimizer = torch.optim.AdamW(model.parameters(), lr=0.01)
    worker = estafette.join(model)
    worker.evaluate(lambda: loss(model, text[-1000:]).item())
    mine = torch.Generator().manual_seed(worker.shard)
    while not worker.should_stop:
        start = int(torch.randint(len(text) - 1100, (), generator=mine))
        value = loss(model, text[start : start + 65])
        optimizer.zero_grad()
        value.backward()
        optimizer.step()
        worker.step(value, tokens=64)


if __name__ == "__main__":
    main()
