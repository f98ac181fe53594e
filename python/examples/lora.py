"""A LoRA adapter on a frozen model: only the adapter's parameters travel.

    estafette train --workers 2 -- python3 lora.py

With peft it is the same: estafette.join(get_peft_model(model, config)), and
PeftModel opens the checkpoints.
"""

import estafette
import torch
from torch import nn


class Lora(nn.Module):
    """A frozen linear layer, plus a product of two small matrices that is trained."""

    def __init__(self, layer, rank=4):
        super().__init__()
        self.layer = layer.requires_grad_(False)
        self.lora_A = nn.Parameter(torch.randn(rank, layer.in_features) / rank)
        self.lora_B = nn.Parameter(torch.zeros(layer.out_features, rank))

    def forward(self, x):
        return self.layer(x) + x @ self.lora_A.T @ self.lora_B.T


torch.manual_seed(1)  # Stands for a model that all workers have downloaded.
pretrained = nn.Sequential(nn.Linear(256, 256), nn.GELU(), nn.Linear(256, 10))
task = torch.randn(256, 10)  # What it is to learn now.

model = nn.Sequential(Lora(pretrained[0]), pretrained[1], Lora(pretrained[2]))
optimizer = torch.optim.AdamW((p for p in model.parameters() if p.requires_grad), lr=3e-3)
worker = estafette.join(model, optimizer=optimizer)


def loss_of(rows):
    return nn.functional.cross_entropy(model(rows), (rows @ task).argmax(1))


worker.evaluate(lambda: loss_of(torch.randn(2000, 256, generator=torch.Generator().manual_seed(2))))
loader = torch.utils.data.DataLoader(torch.randn(50_000, 256), batch_size=64, shuffle=True)
for rows in worker.share(loader, epochs=None):
    loss = loss_of(rows)
    optimizer.zero_grad()
    loss.backward()
    optimizer.step()
    worker.step(loss, tokens=len(rows))
