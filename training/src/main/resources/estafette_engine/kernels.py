"""Finds out where a model has to do without a fused kernel on a device."""

import inspect
import sys
import traceback
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import torch
from torch import Tensor, nn
from torch.nn.functional import scaled_dot_product_attention
from transformers.integrations.sdpa_attention import use_gqa_in_sdpa

from . import passes
from .devices import Device

# Unfused attention keeps a score for each pair of a pack's tokens, even of different examples.
LONGEST_UNFUSED_PACK = 512

# No model has heads of this width, so the scores can be told by their shape.
TRIAL_TOKENS = 136


@dataclass(frozen=True)
class Attention:
    """What PyTorch chooses a kernel by, besides the device and the precision."""

    width: int
    """Of a head."""
    grouped: bool
    """Whether several heads read the same keys."""
    masked: bool

    def is_fused(self, device: Device) -> bool:
        """Tries it, and sees whether the scores are kept for the backward pass."""
        scores = 2 * TRIAL_TOKENS**2
        kept: list[int] = []

        def zeros(*shape: int) -> Tensor:
            return torch.zeros(1, *shape, dtype=device.dtype, device=device.place)

        query = zeros(2, TRIAL_TOKENS, self.width).requires_grad_()
        keys = zeros(1 if self.grouped else 2, TRIAL_TOKENS, self.width).requires_grad_()
        mask = zeros(1, TRIAL_TOKENS, TRIAL_TOKENS) if self.masked else None

        def note(tensor: Tensor) -> None:
            if tensor.requires_grad:  # A fused kernel keeps the mask, which has the same shape.
                kept.append(tensor.numel())

        with torch.enable_grad(), torch.autograd.graph.saved_tensors_hooks(note, lambda _: query):
            scaled_dot_product_attention(
                query, keys, keys, mask, is_causal=not self.masked, enable_gqa=self.grouped
            )
        return scores not in kept


class Kernels:
    """The kernels that a model of transformers gets on a device."""

    def __init__(self, model: Any, device: Device) -> None:
        self.longest_pack = passes.LONGEST_PACK
        self.slow_paths: list[str] = []
        """A sentence for users about each."""
        try:
            self._probe(model, device)
        except Exception:  # The probes rely on internals, and the model may run all the same.
            traceback.print_exc()

    def _probe(self, model: Any, device: Device) -> None:
        config = model.config.get_text_config(decoder=True)
        forms = _attentions(model)
        is_eager = config._attn_implementation == "eager"
        unfused = [form for form in forms if is_eager or not form.is_fused(device)]
        in_packs = any(form.masked for form in unfused)
        self.longest_pack = LONGEST_UNFUSED_PACK if in_packs else passes.LONGEST_PACK
        if unfused:
            which = "" if len(unfused) == len(forms) else "some of "
            where = "in transformers" if is_eager else "on this device"
            packs = f"; packs have at most {self.longest_pack} tokens" if in_packs else ""
            self.slow_paths.append(
                f"{which}this model's attention has no fused kernel {where}, so it is slower, and"
                f" its memory grows with the square of a sequence's length{packs}"
            )
        if packages := _missing_packages(model):
            self.slow_paths.append(
                "this model's recurrent or convolutional layers run in plain PyTorch, which is"
                f" slower and takes more memory than the GPU kernels of {' and '.join(packages)}"
            )


def _attentions(model: Any) -> set[Attention]:
    forms = set()
    for module in model.modules():
        width = getattr(module, "head_dim", None) or getattr(module, "qk_head_dim", None)
        if isinstance(width, int) and type(module).__name__.endswith("Attention"):
            head = torch.empty(width)
            has_groups = getattr(module, "num_key_value_groups", 1) > 1
            for mask in None, head:
                grouped = has_groups and use_gqa_in_sdpa(mask, head, head)
                forms.add(Attention(width, grouped, mask is not None))
    return forms


def _missing_packages(model: Any) -> list[str]:
    """transformers keeps what it has failed to import only in the closures of its fallbacks."""
    code = vars(sys.modules[type(model.get_decoder()).__module__])
    wrapped = [_closure(m.forward).get("func") for m in code.values() if isinstance(m, nn.Module)]
    closures = map(_closure, [*code.values(), *wrapped])
    missing = {c.get("package") for c in closures if c.get("is_new_implementation") is False}
    return sorted("flash-linear-attention" if name == "fla" else name for name in missing if name)


def _closure(value: object) -> Mapping[str, Any]:
    if inspect.isfunction(value) or inspect.ismethod(value):
        return inspect.getclosurevars(value).nonlocals
    return {}
