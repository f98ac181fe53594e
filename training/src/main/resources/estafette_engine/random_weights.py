"""The tensors with which transformers begins a model, under the names with which it saves them."""

from typing import Any

import numpy as np
import torch
from accelerate import init_empty_weights  # type: ignore[import-untyped]
from torch import Tensor
from torch.utils._python_dispatch import TorchDispatchMode
from transformers.core_model_loading import revert_weight_conversion

from . import skeleton
from .link import Message
from .weights import Spec

# Stands for infinity, with which some limits of other modalities begin. A run would take that
# for a diverged model.
NO_LIMIT = 1e4


def shapes(config: Message) -> dict[str, list[int]]:
    with init_empty_weights(include_buffers=False):
        model = skeleton.new_model(config, torch.float32)
    return {name: list(tensor.shape) for name, tensor in _saved(model).items()}


def draw(config: Message, seed: int, specs: dict[str, Spec], length: int) -> Tensor:
    torch.manual_seed(seed % 2**64)
    with _PortableNormals(seed):
        model = skeleton.new_model(config, torch.float32)
    saved = _saved(model)
    if {name: list(t.shape) for name, t in saved.items()} != {n: s.shape for n, s in specs.items()}:
        raise skeleton.Unsupported(
            "this release of transformers gives the model other tensors than the run has (expected"
            " the release with which the run began)"
        )
    vector = torch.zeros(length)
    for name, spec in specs.items():
        spec.view(vector).copy_(saved[name]).nan_to_num_(0, NO_LIMIT, -NO_LIMIT)
    return vector


def _saved(model: Any) -> dict[str, Tensor]:
    model.tie_weights()
    tensors = {
        key: tensor
        for key, tensor in model.state_dict().items()
        if key not in model.all_tied_weights_keys and tensor.is_floating_point() and tensor.numel()
    }
    saved: dict[str, Tensor] = revert_weight_conversion(model, tensors)
    return saved


class _PortableNormals(TorchDispatchMode):
    """PyTorch's normal numbers depend on the CPU's instructions, and those of NumPy do not."""

    def __init__(self, seed: int) -> None:
        super().__init__()  # type: ignore[no-untyped-call]
        self._random = np.random.default_rng(seed % 2**64)

    def __torch_dispatch__(self, op: Any, _: Any, args: Any = (), kwargs: Any = None) -> Any:
        if op is not torch.ops.aten.normal_.default or args[0].is_meta:
            return op(*args, **kwargs or {})
        tensor = args[0]
        mean, deviation = args[1] if len(args) > 1 else 0, args[2] if len(args) > 2 else 1
        normal = self._random.standard_normal(tensor.numel(), np.float32) * deviation + mean
        return tensor.copy_(torch.from_numpy(normal).view(tensor.shape))
