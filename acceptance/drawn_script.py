"""A user's script for test_scripts.py: drawn_script.py CHOICES_AS_JSON

It counts each sample as so many tokens that the run's sum proves which are in its model.
"""

from __future__ import annotations

import json
import os
import random
import signal
import sys
import time
from pathlib import Path
from typing import Any

import estafette
import torch
from torch import nn

SAMPLES = 250
choices = json.loads(sys.argv[1])
torch.manual_seed(0)
x = torch.randn(SAMPLES, 4) * 5 + 20
y = (x[:, 0] > 20).long()
model = nn.Sequential(nn.BatchNorm1d(4) if choices["buffers"] else nn.Identity(), nn.Linear(4, 2))
loader: Any = torch.utils.data.DataLoader(
    range(SAMPLES), 6, shuffle=True, num_workers=choices["loader_workers"],
    # Any other way to start them would run this script again.
    multiprocessing_context="fork" if choices["loader_workers"] else None,
)
epochs, accumulated = choices["epochs"], choices["accumulated"]
loops = epochs if choices["loop_for_each_epoch"] else 1
steps = loops * -(-len(loader) * (epochs // loops) // accumulated)
optimizer = torch.optim.SGD(model.parameters(), 0.01)
rates = torch.optim.lr_scheduler.LambdaLR(optimizer, lambda step: 1 - step / steps)
worker = estafette.join(model)
worker.evaluate(lambda: nn.functional.cross_entropy(model(x), y).item())


def weight(sample: int) -> int:
    return random.Random(sample).randrange(10**6)


def once(name: str) -> bool:
    """True in only one process of the whole test."""
    try:
        os.mkdir(name)
    except FileExistsError:
        return False
    return True


for loop in range(loops):
    batches = worker.share(
        loader, epochs=epochs // loops, batches_per_step=accumulated, scheduler=rates,
        divide=choices["divide"],
    )
    for n, rows in enumerate(batches, 1):
        time.sleep(0.002 * len(rows) / accumulated / choices["speeds"][worker.shard])
        some = rows if len(rows) > 1 else rows.repeat(2)
        loss = nn.functional.cross_entropy(model(x[some]), y[some])
        loss.backward()
        if n % accumulated == 0:
            optimizer.step()
            optimizer.zero_grad()
            rates.step()
        # The run's step ends only after its last batch, so this also counts the others.
        worker.step(loss, tokens=sum(map(weight, rows.tolist())))
        if worker.global_step >= choices["kill_at"] * steps and once("killed"):
            os.kill(os.getpid(), signal.SIGKILL)
        if worker.global_step >= choices["stop_at"] * steps and once("stopped"):
            os.kill(os.getppid(), signal.SIGTERM)

if not worker.interrupted:
    torch.save(model.state_dict(), f"final-{worker.shard}.pt")
    Path(f"rate-{worker.shard}").write_text(str(rates.get_last_lr()[0]))
