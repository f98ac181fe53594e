"""The load-balancing loss of a mixture of experts (Fedus et al., 2021), as transformers has it.

It is the number of experts times the sum, over all experts, of the share of tokens that choose one
times its mean probability. Both are means over all layers and over the tokens of a micro-batch.
No causal language model of transformers has a z-loss for its routers.
"""

import contextlib
import inspect
import re
import sys
from collections.abc import Iterator
from typing import Any

import torch
from torch import Tensor, nn

from .link import Message

FLAG = "output_router_logits"

# A family whose loss takes other arguments has another formula.
USUAL_ARGUMENTS = ["gate_logits", "num_experts", "top_k", "attention_mask"]

Logits = tuple[Tensor, ...]
"""Of the routers in one call of the model: for each layer, tokens × experts."""

Routed = list[tuple[Logits, Tensor]]
"""The calls of a pass, each with the number of examples that have each of its tokens."""


class Routers:
    """Decides whether a model's steps balance its experts, and shows what its routers compute."""

    def __init__(self, model: Any, recipe: Message) -> None:
        self._model = model
        self.coefficient = 0.0
        """Of the loss; 0 if there is none."""
        self.top_k = 0
        self.micro_batches: int = recipe.get("micro_batches", 1)
        self.note = ""
        """For users, on how the experts are trained."""
        self.caution = ""
        """The same, if that may not be what they want."""
        text = model.config.get_text_config(decoder=True)
        is_asked = any(getattr(config, FLAG, False) for config in (model.config, text))
        for config in model.config, text:
            if hasattr(config, FLAG):
                # The model would compute its loss in every pass, and take our masks for padding.
                setattr(config, FLAG, False)
        if any(re.search("experts|router", key) for key in model.state_dict()):
            self._decide(text, is_asked, recipe.get("from_scratch", False))

    def _decide(self, text: Any, is_asked: bool, is_new: bool) -> None:
        def setting(*names: str) -> Any:
            found = (getattr(owner, n, None) for owner in (self._model, text) for n in names)
            return next((value for value in found if value is not None), 0)

        code = sys.modules[type(self._model).__module__]
        loss = getattr(code, "load_balancing_loss_func", None)
        coefficient = float(setting("router_aux_loss_coef", "aux_loss_coef"))
        is_missed = is_new
        if loss is None:
            why = f"transformers has none for the family {text.model_type}"
        elif not coefficient:
            why = "its coefficient in config.json is 0"
        elif not is_asked and not is_new:
            why = f'config.json lacks "{FLAG}": true, which transformers also needs for it'
        elif list(inspect.signature(loss).parameters) != USUAL_ARGUMENTS:
            why, is_missed = f"the engine lacks that of the family {text.model_type}", True
        else:
            self.coefficient, self.top_k = coefficient, setting("num_experts_per_tok")
            anyway = "" if is_asked else f", although {FLAG} is off, because the routers are new"
            self.note = (
                f"the experts' load-balancing loss is trained with the coefficient {coefficient:g}"
                f" of config.json{anyway}; reported losses leave it out"
            )
            return
        sentence = f"the experts get no load-balancing loss, because {why}"
        if is_missed:
            self.caution = f"{sentence}; a few of them may come to take nearly all tokens"
        else:
            self.note = sentence

    @contextlib.contextmanager
    def watched(self) -> Iterator[list[Logits]]:
        """Collects the logits of each call of the model, which itself does not get to see them."""
        calls: list[Logits] = []

        def ask(_: nn.Module, arguments: Any, named: Message) -> tuple[Any, Message]:
            return arguments, {**named, FLAG: True}

        def take(_: nn.Module, __: Any, output: Any) -> Any:
            calls.append(tuple(layer.flatten(0, -2) for layer in output.router_logits))
            return type(output)(**{k: v for k, v in output.items() if k != "router_logits"})

        decoder = self._model.get_decoder()
        with decoder.register_forward_pre_hook(ask, with_kwargs=True):
            with decoder.register_forward_hook(take):
                yield calls


class Load:
    """How often the tokens of a micro-batch choose each expert.

    Choices have no gradient. So once all are counted, the loss is a sum over the passes.
    """

    def __init__(self, routers: Routers, tokens: int, share: float) -> None:
        """`share` is the weight of the micro-batch in its step."""
        self._top_k = routers.top_k
        self._factor = share * routers.coefficient / tokens**2
        self._choices: Tensor | float = 0.0
        self._is_complete = False

    def count(self, routed: Routed) -> None:
        for layers, readers in routed:
            for logits in layers:
                chosen = logits.detach().topk(self._top_k).indices.flatten()
                each = readers[:, None].expand(-1, self._top_k).flatten()
                # Whole numbers add up to the same in any order.
                own = readers.new_zeros(logits.shape[1]).index_add_(0, chosen, each)
                self._choices = self._choices + own / len(layers)

    def loss(self, routed: Routed) -> Tensor | float:
        """That pass's part of the loss. The first one is the last whose choices are counted."""
        if not self._is_complete:
            self.count(routed)
            self._is_complete = True
        total: Tensor | float = 0.0
        for layers, readers in routed:
            for logits in layers:
                sums = (logits.softmax(1, torch.float32) * readers[:, None]).sum(0)
                total = total + (sums * self._choices).sum() * (len(sums) / len(layers))
        return total * self._factor
