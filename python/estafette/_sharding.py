"""What PyTorch's wrappers for several ranks do to a model and to a loader."""

from __future__ import annotations

import sys
from typing import Any, Mapping, NamedTuple, NoReturn

from ._link import Link


class Part(NamedTuple):
    """A rank's part of a tensor."""

    slices: tuple[slice, ...]
    is_first_copy: bool
    """Of the ranks that have the same part, only one writes it."""


def unwrapped(model: Any) -> Any:
    """Without DistributedDataParallel, whose prefix other workers' tensors do not have."""
    inner = getattr(model, "_orig_mod", model)
    is_wrapped = isinstance(inner, sys.modules["torch"].nn.parallel.DistributedDataParallel)
    return inner.module if is_wrapped else model


def is_sharded(tensor: Any) -> bool:
    return hasattr(tensor, "device_mesh") and hasattr(tensor, "to_local")


def local(tensor: Any) -> Any:
    """What this rank has of it, in the same memory."""
    return tensor.detach().to_local() if is_sharded(tensor) else tensor


def part_of(name: str, tensor: Any, rank: int) -> Part:
    if not is_sharded(tensor):
        return Part((), rank == 0)
    mesh, ranges, is_first = tensor.device_mesh, [range(n) for n in tensor.shape], True
    for size, at, placement in zip(mesh.shape, mesh.get_coordinate(), tensor.placements):
        if placement.is_replicate():
            is_first &= at == 0
        elif type(placement).__name__ == "Shard":
            each = -(-len(ranges[placement.dim]) // size)  # As torch.chunk divides.
            ranges[placement.dim] = ranges[placement.dim][at * each : (at + 1) * each]
        else:
            raise ValueError(f"{name} is divided as {placement!r} (expected Shard or Replicate)")
    return Part(tuple(slice(part.start, part.stop) for part in ranges), is_first)


def state_of(model: Any) -> Any:
    """Its state dict, in which a sharded parameter is the model's own object."""
    # Some models override state_dict without its options.
    has_shards = any(map(is_sharded, model.parameters()))
    return model.state_dict(keep_vars=True) if has_shards else model.state_dict()


def gathered(tensors: Mapping[str, Any], model: Any, link: Link) -> dict[str, Any]:
    """Some of the model's parameters, whole. All ranks must call it, but only rank 0 names any."""
    sharded = {id(tensor) for tensor in tensors.values() if is_sharded(tensor)}
    state = {} if isinstance(model, Mapping) else dict(model.named_parameters())
    wholes = {}
    for name in link.of_all([name for name, each in state.items() if id(each) in sharded])[0]:
        # Only one is on the device at a time.
        whole = state[name].detach().to(state[name].device_mesh.device_type).full_tensor()
        if link.rank == 0:
            wholes[id(state[name])] = whole.cpu()
    return {name: wholes.get(id(tensor), tensor) for name, tensor in tensors.items()}


def check(model: Any) -> None:
    """Refuses the ways to spread a model over ranks that an island cannot follow."""
    kinds = {type(module).__name__ for module in model.modules()}
    if "DeepSpeedEngine" in kinds or any(hasattr(each, "ds_id") for each in model.parameters()):
        refuse_deepspeed()
    if "FullyShardedDataParallel" in kinds:
        raise ValueError(
            "the model is sharded by FullyShardedDataParallel"
            " (expected DistributedDataParallel, or FSDP2's fully_shard)"
        )
    # With tensor parallelism, the ranks need the same batches, but an island deals them out.
    most = 1 if gathering_modules(model) else 0
    for name, parameter in model.named_parameters():
        if is_sharded(parameter) and sum(not p.is_replicate() for p in parameter.placements) > most:
            raise ValueError(
                f"{name} is divided by tensor parallelism (expected DistributedDataParallel, or"
                " FSDP2's fully_shard alone)"
            )


def refuse_deepspeed() -> NoReturn:
    raise ValueError(
        "the model is trained by DeepSpeed, whose optimizer keeps its own copy of the parameters"
        " (expected DistributedDataParallel, or FSDP2's fully_shard)"
    )


def gathering_modules(model: Any) -> list[Any]:
    """Those of FSDP2, which may keep a whole copy of their parameters after a forward pass."""
    return [one for one in model.modules() if hasattr(one, "reshard") and hasattr(one, "unshard")]


def reshard(gathering: list[Any]) -> None:
    """A copy that FSDP has gathered would hide the parameters, and miss their change."""
    for module in gathering:
        module.reshard()


def is_divided(loader: Any) -> bool:
    """Whether each rank gets other batches from it, by DistributedSampler or by Accelerate."""
    if loader is None:
        return False
    counts = [getattr(loader, name, 1) for name in ("num_replicas", "num_processes")]
    return (
        any(isinstance(count, int) and count > 1 for count in counts)
        or type(loader).__name__ == "DataLoaderDispatcher"
        or any(is_divided(getattr(loader, name, None)) for name in _PARTS_OF_LOADER)
    )


_PARTS_OF_LOADER = ("dataset", "batch_sampler", "sampler")
