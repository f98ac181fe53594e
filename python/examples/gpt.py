"""A small GPT on text, as nanoGPT trains it: four lines make it a worker of a run.

    estafette train --workers 2 -- python3 gpt.py --data book.txt

Without --data it learns the sources of Python's standard library. Its parameters have the names
and shapes of GPT-2, so that transformers loads the checkpoints.
"""

import argparse
import math
import os
import pathlib

import estafette  # 1
import torch
from torch import nn
from torch.nn import functional as F

parser = argparse.ArgumentParser()
parser.add_argument("--data", type=pathlib.Path)
parser.add_argument("--layers", type=int, default=4)
parser.add_argument("--heads", type=int, default=4)
parser.add_argument("--width", type=int, default=128)
parser.add_argument("--context", type=int, default=128)
parser.add_argument("--batch", type=int, default=8)
parser.add_argument("--rate", type=float, default=3e-3)
parser.add_argument("--device", default="cuda" if torch.cuda.is_available() else "cpu")
parser.add_argument("--checkpoint", help="print the validation loss of this one, and end")
args = parser.parse_args()


class Linear(nn.Module):
    """With the weight transposed, as GPT-2 has it."""

    def __init__(self, inputs, outputs, deviation=0.02):
        super().__init__()
        self.weight = nn.Parameter(torch.randn(inputs, outputs) * deviation)
        self.bias = nn.Parameter(torch.zeros(outputs))

    def forward(self, x):
        return x @ self.weight + self.bias


class Attention(nn.Module):
    def __init__(self):
        super().__init__()
        self.c_attn = Linear(args.width, 3 * args.width)
        self.c_proj = Linear(args.width, args.width, 0.02 / math.sqrt(2 * args.layers))

    def forward(self, x):
        b, t, c = x.shape
        q, k, v = (
            part.view(b, t, args.heads, -1).transpose(1, 2) for part in self.c_attn(x).chunk(3, -1)
        )
        scores = q @ k.transpose(-2, -1) / math.sqrt(c // args.heads)
        future = torch.ones(t, t, dtype=torch.bool, device=x.device).triu(1)
        weights = scores.masked_fill(future, -math.inf).softmax(-1)
        return self.c_proj((weights @ v).transpose(1, 2).reshape(b, t, c))


class Feedforward(nn.Module):
    def __init__(self):
        super().__init__()
        self.c_fc = Linear(args.width, 4 * args.width)
        self.c_proj = Linear(4 * args.width, args.width, 0.02 / math.sqrt(2 * args.layers))

    def forward(self, x):
        return self.c_proj(F.gelu(self.c_fc(x), approximate="tanh"))


class Block(nn.Module):
    def __init__(self):
        super().__init__()
        self.ln_1 = nn.LayerNorm(args.width)
        self.attn = Attention()
        self.ln_2 = nn.LayerNorm(args.width)
        self.mlp = Feedforward()

    def forward(self, x):
        x = x + self.attn(self.ln_1(x))
        return x + self.mlp(self.ln_2(x))


class GPT(nn.Module):
    def __init__(self):
        super().__init__()
        self.transformer = nn.ModuleDict(
            {
                "wte": nn.Embedding(256, args.width),  # A token is a byte.
                "wpe": nn.Embedding(args.context, args.width),
                "h": nn.ModuleList(Block() for _ in range(args.layers)),
                "ln_f": nn.LayerNorm(args.width),
            }
        )
        for table in (self.transformer.wte, self.transformer.wpe):
            nn.init.normal_(table.weight, std=0.02)

    def forward(self, tokens, targets):
        t = self.transformer
        x = t.wte(tokens) + t.wpe(torch.arange(tokens.shape[1], device=tokens.device))
        for block in t.h:
            x = block(x)
        logits = t.ln_f(x) @ t.wte.weight.T
        return F.cross_entropy(logits.flatten(0, 1), targets.flatten())


def read():
    if args.data:
        return args.data.read_bytes()
    return b"\0".join(f.read_bytes() for f in sorted(pathlib.Path(os.__file__).parent.glob("*.py")))


text = torch.frombuffer(bytearray(read()), dtype=torch.uint8)
parts = {"train": text[: int(0.9 * len(text))], "validation": text[int(0.9 * len(text)) :]}


def sample(generator):
    data = parts["validation"]
    starts = torch.randint(len(data) - args.context - 1, (args.batch,), generator=generator)
    rows = torch.stack([data[s : s + args.context + 1] for s in starts]).long().to(args.device)
    return rows[:, :-1], rows[:, 1:]


def validate():
    same = torch.Generator().manual_seed(1)
    return sum(model(*sample(same)).item() for _ in range(16)) / 16


model = GPT().to(args.device)
if args.checkpoint:
    estafette.load_into(model, args.checkpoint)
    with torch.no_grad():
        print(f"validation {validate():.3f} nats")
    raise SystemExit

matrices = [p for p in model.parameters() if p.dim() > 1]
others = [p for p in model.parameters() if p.dim() == 1]
groups = [{"params": matrices, "weight_decay": 0.1}, {"params": others, "weight_decay": 0.0}]
optimizer = torch.optim.AdamW(groups, lr=args.rate, betas=(0.9, 0.99))
worker = estafette.join(model, optimizer=optimizer)  # 2
worker.evaluate(validate)

windows = parts["train"].unfold(0, args.context + 1, args.context)
loader = torch.utils.data.DataLoader(windows, args.batch, shuffle=True, drop_last=True)
for rows in worker.share(loader, epochs=None):  # 3
    rows = rows.long().to(args.device)
    tokens, targets = rows[:, :-1], rows[:, 1:]
    loss = model(tokens, targets)
    for group in optimizer.param_groups:
        group["lr"] = args.rate * worker.learning_rate_scale  # Or a schedule of your own.
    optimizer.zero_grad()
    loss.backward()
    nn.utils.clip_grad_norm_(model.parameters(), 1.0)
    optimizer.step()
    worker.step(loss, tokens=tokens.numel())  # 4

with torch.no_grad():  # The model now holds the run's final parameters.
    print(f"validation {validate():.3f} nats")
