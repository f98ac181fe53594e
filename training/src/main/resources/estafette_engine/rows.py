"""Trained rows that replace some of those of a frozen token table or output layer."""

from typing import Any

import torch
from torch import Tensor, nn

from .skeleton import Unsupported


class Rows:
    """What PEFT's trainable tokens compute, without its copy of the whole matrix in each pass."""

    def __init__(self, tokens: list[int], values: Tensor) -> None:
        self._tokens = tokens
        self._index = torch.tensor(tokens, device=values.device)
        self._values = values
        self._looked_up = self._index
        self._parts: dict[tuple[int, int], Tensor] = {}

    def attach(self, module: nn.Module) -> None:
        if isinstance(module, nn.Embedding):
            # First, because a table that is stored in fewer bits renumbers its input.
            module.register_forward_pre_hook(self._remember, prepend=True)
            module.register_forward_hook(self._embedded)
        elif isinstance(module, nn.Linear) and type(module).forward is nn.Linear.forward:
            module.register_forward_hook(self._predicted)
            module.__dict__["trained_rows"] = self
        else:
            raise Unsupported(
                f"the rows of a {type(module).__name__} cannot be trained (expected a table or a"
                " linear layer, or --set model.lora.tokens=)"
            )

    @staticmethod
    def of(layer: nn.Module) -> "Rows | None":
        return layer.__dict__.get("trained_rows")

    def _remember(self, _: nn.Module, arguments: tuple[Tensor]) -> None:
        self._looked_up = arguments[0]

    def _embedded(self, table: nn.Module, _: Any, output: Tensor) -> Tensor:
        same = self._looked_up[..., None] == self._index
        # A product has the same gradient every time, which indexing has not on a GPU.
        own = (same.to(self._values.dtype) @ self._values).to(output.dtype)
        scale = torch.as_tensor(getattr(table, "embed_scale", 1.0)).to(output.dtype)
        return torch.where(same.any(-1, keepdim=True), own * scale, output)

    def _predicted(self, layer: Any, arguments: tuple[Tensor], logits: Tensor) -> Tensor:
        return self.replace(logits, arguments[0], 0, layer.bias)

    def replace(self, logits: Tensor, hidden: Tensor, first: int, bias: Tensor | None) -> Tensor:
        """Corrects the logits of the tokens from `first` on, which have these biases."""
        part = first, first + logits.shape[-1]
        if part not in self._parts:
            inside = [i for i, token in enumerate(self._tokens) if part[0] <= token < part[1]]
            if not inside:
                return logits
            self._parts[part] = self._index.new_tensor(inside)
        rows = self._parts[part]
        columns = self._index[rows] - first
        weight = self._values[rows].to(hidden.dtype)
        own = nn.functional.linear(hidden, weight, None if bias is None else bias[columns])
        return logits.index_copy(-1, columns, own.to(logits.dtype))
