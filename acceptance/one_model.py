"""A script with statistics and a frozen random layer, and without a seed: one_model.py [BUFFERS].

Each process saves its final model in the working folder.
"""

import os
import sys
import time
from pathlib import Path

import torch
from torch import nn

POINTS = torch.randn(400, 5, generator=torch.Generator().manual_seed(0)) * 20 + 50
ABOVE = (POINTS.sum(1) > 250).long()


def network() -> nn.Module:
    frozen = nn.Linear(5, 7).requires_grad_(False)
    return nn.Sequential(frozen, nn.BatchNorm1d(7), nn.Linear(7, 2))


def loss_of(model: nn.Module, rows: slice = slice(None)) -> torch.Tensor:
    return nn.functional.cross_entropy(model(POINTS[rows]), ABOVE[rows])


if __name__ == "__main__":
    import estafette

    model = network()
    optimizer = torch.optim.AdamW(model.parameters(), 0.01)
    worker = estafette.join(model, buffers=False if sys.argv[1:] == ["False"] else None)
    worker.evaluate(lambda: loss_of(model).item())
    # Otherwise one process may end the short run before the other has joined.
    Path(f"ready-{os.environ['ESTAFETTE_INDEX']}").touch()
    while len(list(Path().glob("ready-*"))) < 2:
        time.sleep(0.01)
    for first in worker.share(list(range(0, 400, 20)), epochs=None):
        loss = loss_of(model, slice(first, first + 20))
        optimizer.zero_grad()
        loss.backward()
        optimizer.step()
        worker.step(loss, tokens=20)
    torch.save(model.state_dict(), f"final-{os.environ['ESTAFETTE_INDEX']}.pt")
