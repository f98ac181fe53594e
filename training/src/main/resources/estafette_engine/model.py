"""Forward passes of any causal language model of transformers."""

import contextlib
import functools
import inspect
import math
from collections.abc import Callable, Iterator
from typing import Any

import numpy as np
import torch
from torch import Tensor, nn
from torch.utils.checkpoint import checkpoint
from transformers import DynamicCache, masking_utils
from transformers.modeling_layers import GradientCheckpointingLayer

from . import attention, frozen, linear, passes
from .attention import take
from .devices import is_out_of_memory
from .head import Head
from .norms import ShortNorms
from .kernels import LONGEST_UNFUSED_PACK
from .passes import Example, Pass, Unit
from .routers import Routed
from .skeleton import Unsupported
from .weights import Weights

# In every pass, transformers would wait for the device to see whether the positions start again.
# Ours do so only in packs, which bring their own mask.
setattr(masking_utils, "find_packed_sequence_indices", lambda _: None)

# Keys of config.json that shorten what attention sees, in a way that a mask of ours would undo.
WINDOWS = ("sliding_window", "attention_chunk_size")
MASKED_LAYERS = {"full_attention", "sliding_attention", "chunked_attention"}

# For the kinds of RoPE that change with a text's length, the key of the length where they begin to.
ROPE_LIMITS = {"longrope": "original_max_position_embeddings", "dynamic": "max_position_embeddings"}

# A recurrent layer pads each row to so many tokens, unless config.json has a chunk size.
RECURRENT_CHUNK = 64


class _HeadReached(Exception):
    """Ends a forward pass before the output layer."""


class LanguageModel:
    """It learns how to treat a family from the model itself, once that has values."""

    def __init__(self, weights: Weights, tokens: int, recompute: bool) -> None:
        self.weights = weights
        self.device = weights.device
        self._planned = tokens
        self.tokens = tokens
        """The most in a pass, unless a single unit has more."""
        self.recomputes = False
        self.release_spare: Callable[[], bool] = lambda: False
        """Frees memory that only saves time, and says whether there was any."""
        self._model = weights.skeleton.model
        self.config: dict[str, Any] = self._model.config.get_text_config(decoder=True).to_dict()
        self.takes_positions = "position_ids" in inspect.signature(self._model.forward).parameters
        self._output = self._model.get_output_embeddings()
        if self._output is None:
            raise Unsupported(f"{type(self._model).__name__} has no output layer for tokens")
        if recompute:
            self.recompute()

    def recompute(self) -> bool:
        """From now on keeps only each layer's input for the backward pass, if that is new."""
        layers = [m for m in self._model.modules() if isinstance(m, GradientCheckpointingLayer)]
        if self.recomputes or not layers:
            return False
        for layer in layers:
            # transformers would do this only in training mode, which also turns on dropout.
            setattr(layer, "forward", functools.partial(_checkpointed, layer.forward))
        self.recomputes = True
        self.tokens = self._planned  # Larger passes may fit again.
        return True

    def divide(self, batch: list[Unit]) -> Iterator[Pass]:
        pack = self.weights.skeleton.kernels.longest_pack
        packable = min(self.packable, pack)
        is_free = packable and pack > LONGEST_UNFUSED_PACK and self.attends_by_rows
        most = self.tokens if is_free else pack
        return passes.divide(batch, self.tokens, packable, self.device.padded, most)

    def log_probabilities(self, step: Pass) -> Tensor:
        """For each example of the pass, the sum over its counted targets."""
        places, targets, owners = self.device.upload(step.counted)
        each = self._of_targets(step, places, targets, 1)
        # A sum along a mask gives the same bits every time, which index_add does not.
        own = owners == torch.arange(len(step.examples), device=owners.device)[:, None]
        return each.where(own, 0).sum(1)

    def token_log_probabilities(self, step: Pass, temperature: float) -> Tensor:
        """Of each counted target. One that several examples share is computed once."""
        distinct, which = np.unique(step.counted[:2], axis=1, return_inverse=True)
        padding = self.device.padded(distinct.shape[1]) - distinct.shape[1]
        places, targets = self.device.upload(np.pad(distinct, [(0, 0), (0, padding)]))
        each = self._of_targets(step, places, targets, temperature)
        return take(each, self.device.upload(which.ravel()))

    def _of_targets(
        self, step: Pass, places: Tensor, targets: Tensor, temperature: float
    ) -> Tensor:
        head = self._head
        with self.device.autocast():
            if head is not None:
                hidden = take(self._hidden(step), places)
                return head.at(temperature).log_probabilities(hidden, targets)
            arguments = self.arguments(step)
            with self._only(places), frozen.expanding_again():
                logits = self._model(**arguments).logits.flatten(0, -2).float()
            logits = logits if temperature == 1 else logits / temperature
            return -nn.functional.cross_entropy(logits, targets, reduction="none")

    @contextlib.contextmanager
    def routing(self, step: Pass) -> Iterator[Routed]:
        """The pass is computed within it. Afterwards, the list has what the routers made of it."""
        routed: Routed = []
        # Finding these out takes calls that are not those of the pass.
        _ = self._head, step.positions is not None and self.attends_by_rows
        with self.weights.skeleton.routers.watched() as calls:
            yield routed
        routed += zip(calls, map(self.device.upload, step.readers()), strict=True)

    def route(self, step: Pass) -> Routed:
        """Computes only what the routers make of a pass, without a gradient."""
        with self.routing(step) as routed, torch.no_grad(), self.device.autocast():
            self._hidden(step)
        return routed

    def mask(self, hidden: Tensor) -> Tensor:
        """What attention adds to its scores in order not to see these."""
        mask = torch.zeros(hidden.shape, dtype=self.device.dtype, device=hidden.device)
        return mask.masked_fill_(hidden, torch.finfo(mask.dtype).min)

    def arguments(self, step: Pass, by_rows: bool | None = None) -> dict[str, Any]:
        """`by_rows` decides on the attention of a pack; by default, the cheaper one is taken."""
        if step.prefix:
            return self._after_prefix(step)
        arguments: dict[str, Any] = {"input_ids": self.device.upload(step.inputs)}
        if step.positions is not None:
            arguments["attention_mask"] = self._mask_of_pack(step, by_rows)
            arguments["position_ids"] = self.device.upload(step.positions)
        return {**arguments, "use_cache": False}

    def _mask_of_pack(self, step: Pass, by_rows: bool | None) -> Tensor:
        length, rows = step.inputs.size, attention.blocks(step.places)
        if by_rows is None:
            # Rows repeat a beginning that examples share, so a mask may still be cheaper.
            pays = sum(block.size * block.shape[1] for block in rows) < length**2
            is_long = length > self.weights.skeleton.kernels.longest_pack
            by_rows = (pays or is_long) and self.attends_by_rows
        if by_rows:
            return attention.mask_for(rows, length, self.device)
        assert step.last_readers is not None
        last = self.device.upload(step.last_readers)
        index = torch.arange(length, device=last.device)
        return self.mask((index > index[:, None]) | (index[:, None] > last))[None, None]

    def new_cache(self) -> DynamicCache:
        return DynamicCache(config=self._model.config)

    def _after_prefix(self, step: Pass) -> dict[str, Any]:
        """Reads the prefix, and gives each row a copy of its cache that passes gradients back."""
        upload, cache = self.device.upload, self.new_cache()
        cached = {"cache": cache, "use_cache": True}
        self._before_head({"input_ids": upload(step.inputs[:1, : step.prefix]), **cached})
        first_row: Any = upload(np.zeros(len(step.inputs), np.int64))
        cache.reorder_cache(first_row)
        # The rows' last states would overwrite their first, which the backward pass needs.
        setattr(cache, "update_recurrent_state", lambda states, *_, **__: states)
        return {"input_ids": upload(step.inputs[:, step.prefix :].copy()), **cached}

    def _hidden(self, step: Pass, by_rows: bool | None = None) -> Tensor:
        """What the output layer would get for each token."""
        return self._before_head(self.arguments(step, by_rows))

    def _before_head(self, inputs: dict[str, Any]) -> Tensor:
        reached: list[Tensor] = []

        def stop(_: nn.Module, arguments: tuple[Tensor]) -> None:
            reached.append(arguments[0])
            raise _HeadReached

        with self._output.register_forward_pre_hook(stop), frozen.expanding_again():
            with contextlib.suppress(_HeadReached):
                self._model(**inputs)
        return reached.pop().flatten(0, -2)

    def _only(self, places: Tensor | slice) -> contextlib.AbstractContextManager[Any]:
        """Has the model compute the logits of these tokens alone."""
        hook: contextlib.AbstractContextManager[Any] = self._output.register_forward_pre_hook(
            lambda _, arguments: take(arguments[0].flatten(0, -2), places)[None]
        )
        return hook

    def next_logits(self, tokens: passes.Ints, cache: Any) -> tuple[Tensor, Any]:
        """The logits after these tokens, which follow those in the cache, and the new cache."""
        inputs = {"input_ids": self.device.upload(tokens[None])}
        logits, cache = self.logits(inputs, slice(-1, None), cache)
        self.weights.check_range(logits.amax())  # Some models rule tokens out with minus infinity.
        return logits[0], cache

    def logits(
        self, inputs: dict[str, Any], places: Tensor | slice, cache: Any
    ) -> tuple[Tensor, Any]:
        """A row of logits for each of these places in the inputs, and the new cache."""
        earlier = {} if cache is None else {"cache": cache}
        with torch.no_grad(), self.device.autocast(keeps_casts=False), self._only(places):
            with self._chunked_output():
                result = self._model(**{**inputs, "use_cache": True, **earlier})
        return result.logits.flatten(0, -2).float(), getattr(result, "cache", None)

    @contextlib.contextmanager
    def _chunked_output(self) -> Iterator[None]:
        """Spares the output layer expanding all of its weights at once."""
        if not linear.is_plain(self._output):
            yield
            return
        setattr(self._output, "forward", Head(self._output, self.weights.scratch, 1, None).logits)
        try:
            yield
        finally:
            delattr(self._output, "forward")

    @functools.cached_property
    def _head(self) -> Head | None:
        def logits() -> Tensor:
            return self.next_logits(np.array([1]), None)[0]

        return Head.find(self._output, self.weights.scratch, logits)

    @contextlib.contextmanager
    def experts_without_waits(self) -> Iterator[None]:
        """On most GPUs, `grouped_mm` waits for the device, which a CUDA graph cannot do."""
        config = self._model.config.get_text_config(decoder=True)
        usual = config._experts_implementation
        config._experts_implementation = "batched_mm" if usual == "grouped_mm" else usual
        try:
            yield
        finally:
            config._experts_implementation = usual

    @functools.cached_property
    def short_norms(self) -> ShortNorms:
        return ShortNorms(self._model, self.device.dtype)

    @property
    def takes_masks(self) -> bool:
        """GPT-Neo's window, for one, counts the tokens of the row and not those of the text."""
        odd = any(key.endswith("window_size") and size for key, size in self.config.items())
        return self.takes_positions and not odd

    @property
    def steady_length(self) -> float:
        """Beyond it, the rotation of all texts of a batch would depend on the longest."""
        rope = {**self.config, **(self.config.get("rope_parameters") or {})}
        return float(rope.get(ROPE_LIMITS.get(rope.get("rope_type", ""), ""), math.inf))

    @functools.cached_property
    def packable(self) -> int:
        """The longest example that may share a row with others; 0 if none may."""
        config = self.config
        if not self.takes_masks or set(config.get("layer_types") or []) - MASKED_LAYERS:
            return 0
        longest = min([passes.LONGEST_PACK, *(config[key] for key in WINDOWS if config.get(key))])
        return int(longest) if self._keeps_examples_apart(False) else 0

    @functools.cached_property
    def attends_by_rows(self) -> bool:
        """Whether a pack can do without a mask. Some devices would see too many shapes."""
        is_fused = self._model.config.get_text_config(decoder=True)._attn_implementation == "sdpa"
        return is_fused and self.device.padded is int and self._keeps_examples_apart(True)

    def _keeps_examples_apart(self, by_rows: bool) -> bool:
        """Tries a pack, since convolutions and recurrences ignore masks without a word."""
        tokens = [np.array([3, 5, 7, 11]), np.array([3, 13, 17, 19])]
        pair = tuple(Example(each, each) for each in tokens)
        [pack] = passes.divide([pair], passes.LONGEST_PACK, passes.LONGEST_PACK)
        [rows] = passes.divide([pair], passes.LONGEST_PACK, 0)
        try:
            second, [influence, *_] = self._probe(pack, by_rows)
            with torch.no_grad(), self.device.autocast():
                alone = self._hidden(rows)[-3:].float()
        except Exception as error:
            if is_out_of_memory(error):
                raise
            return False  # It does not take such a mask.
        return not influence[0, 1:4].any() and self._is_close(second, alone)

    @functools.cached_property
    def chunk_after_prefix(self) -> int:
        """The fewest tokens that a row after a prefix takes memory for; 0 if it may have none."""
        config = self.config
        if "longrope" in str(config.get("rope_parameters")):
            return 0  # The prefix's keys depend on the length of the whole text.
        try:
            if not self._learns_through_cache():
                return 0
        except Exception as error:
            if is_out_of_memory(error):
                raise
            return 0  # It has a cache of its own kind, or one that it changes in place.
        if set(config.get("layer_types") or []) <= {*MASKED_LAYERS, "conv"}:
            return 1
        return int(config.get("chunk_size") or config.get("mamba_chunk_size") or RECURRENT_CHUNK)

    def _learns_through_cache(self) -> bool:
        """Tries a prefix, since caches are made for inference and may lose a gradient."""
        tokens = [np.array([3, 5, 7, 9, 11, 13, 15]), np.array([3, 5, 7, 9, 17, 19, 21])]
        pair = [Example(each, each) for each in tokens]
        seen, [of_prefix, of_rows] = self._probe(passes.continuing(pair, 4))
        expected, [of_whole] = self._probe(passes.continuing(pair, 0))
        by_token = zip(torch.cat([of_prefix[0], of_rows[1]]), of_whole[1])
        return all(self._is_close(*each) for each in [(seen, expected), *by_token])

    def _probe(self, step: Pass, by_rows: bool = False) -> tuple[Tensor, list[Tensor]]:
        """The last three tokens' hidden states, and each embedded input's influence on them."""
        embedded: list[Tensor] = []

        def watch(_: nn.Module, __: Any, output: Tensor) -> Tensor:
            embedded.append(output.detach().requires_grad_())
            return embedded[-1].clone()

        with torch.enable_grad(), self.device.autocast():
            with self._model.get_input_embeddings().register_forward_hook(watch):
                last = self._hidden(step, by_rows)[-3:].float()
            total = (last * torch.linspace(1, 2, last.shape[1], device=last.device)).sum()
        influences = torch.autograd.grad(total, embedded, materialize_grads=True)
        return last.detach(), [each.float() for each in influences]

    def _is_close(self, seen: Tensor, expected: Tensor) -> bool:
        tolerance = math.sqrt(torch.finfo(self.device.dtype).eps)
        return bool((seen - expected).norm() < tolerance * expected.norm())


def _checkpointed(forward: Any, *arguments: Any, **named: Any) -> Any:
    if not torch.is_grad_enabled():
        return forward(*arguments, **named)
    layer = functools.partial(forward, **named)
    return checkpoint(layer, *arguments, use_reentrant=False, preserve_rng_state=False)
