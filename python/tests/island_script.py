"""A script for any number of ranks: island_script.py KIND OUT. It saves what its rank has seen."""

import json
import os
import sys
from pathlib import Path

import torch
import torch.distributed as dist
from safetensors.torch import save_file
from torch.utils.data import DataLoader, DistributedSampler, TensorDataset

sys.path.insert(0, str(Path(__file__).parent.parent))
import estafette  # noqa: E402

kind, out = sys.argv[1], Path(sys.argv[2])
rank, ranks = int(os.environ.get("RANK", 0)), int(os.environ.get("WORLD_SIZE", 1))
torch.manual_seed(0)
points = torch.randn(48, 3)
data = TensorDataset(torch.arange(48), points, points.sum(1, keepdim=True))
# The last layer has fewer rows than there are ranks.
model = torch.nn.Sequential(torch.nn.Linear(3, 5), torch.nn.Tanh(), torch.nn.Linear(5, 1))
if ranks > 1:
    dist.init_process_group("gloo")
if kind == "fsdp":
    from torch.distributed.algorithms._checkpoint.checkpoint_wrapper import checkpoint_wrapper
    from torch.distributed.fsdp import fully_shard

    model[0] = checkpoint_wrapper(model[0])
    fully_shard(model[0])
    fully_shard(model)
elif ranks > 1:
    model = torch.nn.parallel.DistributedDataParallel(model)
optimizer = torch.optim.SGD(model.parameters(), 0.1)
sampler = DistributedSampler(data, shuffle=False) if kind == "sampler" else None
loader = DataLoader(data, batch_size=int(os.environ["BATCH"]), sampler=sampler)

worker = estafette.join(model)
worker.evaluate(lambda: model(points).mean().item())
seen = []
for numbers, x, y in worker.share(loader):
    loss = (model(x) - y).square().mean()
    optimizer.zero_grad()
    loss.backward()
    optimizer.step()
    seen += numbers.tolist()
    worker.step(loss, tokens=len(x))
if kind == "fsdp":
    whole = {"2.weight": torch.arange(5.0)[None], "0.bias": torch.arange(5.0)}
    save_file(whole, out / f"{rank}.safetensors")
    estafette.load_into(model, out / f"{rank}.safetensors", partial=True)
    assert all(model.state_dict()[name].full_tensor().equal(whole[name]) for name in whole)
(out / f"{rank}.json").write_text(json.dumps(seen))
if ranks > 1:
    dist.destroy_process_group()
