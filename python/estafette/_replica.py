"""The script's model, as the worker's commands see it."""

from __future__ import annotations

import contextlib
import math
import mmap
import sys
from typing import Any, Container, ContextManager, Iterator, Mapping, Optional

import numpy as np

from . import _digests, _island, _sharding
from ._fragments import Fragment
from ._optimizers import Optimizers
from ._pinning import Pinning
from ._refusal import Refusal
from ._selection import Need, buffers_of, candidates, listed, parameters_of
from ._tensors import Downloads, Tensor, Values, plain, shape_of, tensor_of
from ._unexchanged import Unexchanged


class Replica:
    """Copies a model's tensors to and from the vectors that it shares with the worker."""

    def __init__(
        self, model: Any, buffers: Optional[bool], frozen: Optional[bool], rank: Optional[int]
    ) -> None:
        """rank: in its island, if it has one. All ranks share the vectors, and copy their parts."""
        is_module = not isinstance(model, Mapping)
        if is_module and (rank is not None or _island.is_single_rank()):
            model = _sharding.unwrapped(model)
        if is_module and rank is not None:
            _sharding.check(model)
        if not is_module:
            _make_writable(model)
        self.model = model
        self._gathering = _sharding.gathering_modules(model) if is_module else []
        self._reshard()
        self.buffers = buffers
        self.damping = 1.0  # The share of a round's change that the buffers keep.
        self._rank = rank or 0
        self._frozen = frozen
        self._offered = candidates(model, buffers, frozen)
        self.tensors: dict[str, Tensor] = {}
        """Those that take part. Until the run has said which, those that a new run would have."""
        self._parts: dict[str, _sharding.Part] = {}
        self._take({each.name for each in self._offered if each.need is not Need.SPARE})
        self._vectors: list[dict[str, Values]] = []
        self._offsets: dict[str, int] = {}
        self._pinning: Optional[Pinning] = None
        self.optimizers = Optimizers()
        self._unexchanged: Optional[Unexchanged] = None
        self._batch_counts: list[tuple[Any, Any]] = []

    def _take(self, names: Container[str]) -> None:
        self.tensors = {
            name: self.tensors.get(name) or tensor_of(name, tensor, is_buffer)
            for name, tensor, is_buffer, _ in self._offered
            if name in names
        }
        self._parts = {
            name: _sharding.part_of(name, tensor.original, self._rank)
            for name, tensor in self.tensors.items()
        }

    def offer(self) -> dict[str, Any]:
        """What a process that joins says about its tensors."""
        fields: dict[str, Any] = {"tensors": []}
        for name, tensor, _, need in self._offered:
            field = {Need.REQUIRED: "tensors", Need.WANTED: "optional", Need.SPARE: "spare"}[need]
            fields.setdefault(field, []).append([name, list(shape_of(tensor))])
        return fields

    def digests(self) -> dict[str, str]:
        """Of the tensors that are not exchanged, and must be the same in all workers."""
        if isinstance(self.model, Mapping):
            return {}
        self._reshard()
        return _digests.digests(self.model, self.tensors, self.buffers)

    def check(self, optimizer: Any) -> None:
        """After each round: raises a Refusal if training has changed what is not exchanged."""
        self._reshard()
        self._follow()
        parameters = {} if isinstance(self.model, Mapping) else parameters_of(self.model)
        if self._unexchanged is not None:
            self._unexchanged.check(parameters, self.tensors, self.optimizers.has_stepped)
        self.optimizers.check(optimizer, self.tensors, parameters.values())

    def _reshard(self) -> None:
        _sharding.reshard(self._gathering)

    def _follow(self) -> None:
        """Finds the tensors that have taken the place of exchanged ones, as after `.to()`."""
        if isinstance(self.model, Mapping):
            return self._follow_dict(self.model)
        parameters, buffers = parameters_of(self.model), buffers_of(self.model)
        present = set(map(id, parameters.values()))
        unfit = []
        for name, tensor in self.tensors.items():
            now = tensor.original
            if tensor.is_buffer:
                now = buffers.get(name, now)
            elif id(now) not in present:  # Pruning, for example, only renames a parameter.
                now = parameters.get(name, now)
            same_kind = _sharding.is_sharded(now) == _sharding.is_sharded(tensor.original)
            if same_kind and shape_of(now) == tensor.shape:
                tensor.original = now
            elif now is tensor.original and tensor.is_buffer:
                tensor.let_go()
            elif now is tensor.original:
                unfit.append(f"{name} {list(shape_of(now))} (expected {list(tensor.shape)})")
        if unfit:
            raise Refusal(
                f"the script has resized parameters after it joined: {listed(unfit)}. Call"
                " estafette.join once the model is complete, as after resize_token_embeddings"
            )

    def _follow_dict(self, model: Any) -> None:
        """With JAX, and often with NumPy, a step puts new arrays into the dict."""
        _make_writable(model)
        unfit = [n for n in model if n not in self.tensors and hasattr(model[n], "shape")]
        for name, tensor in self.tensors.items():
            now = model.get(name)
            is_alike = isinstance(now, np.ndarray) == isinstance(tensor.original, np.ndarray)
            if is_alike and hasattr(now, "shape") and shape_of(now) == tensor.shape:
                tensor.original = now
            else:
                unfit.append(name)
        if unfit:
            raise Refusal(
                f"the script has added, removed or resized {listed(unfit)} in the dict that has"
                " joined, so each worker would keep its own (expected a complete dict at"
                " estafette.join, whose arrays keep their kind and shape)"
            )

    def map(self, command: Mapping[str, Any]) -> None:
        with open(command["file"], "r+b") as file:
            memory = mmap.mmap(file.fileno(), 0)
        offsets = {o.name: at for o, at in zip(self._offered, command["offsets"]) if at >= 0}
        self._take(offsets)
        self._offsets = offsets
        self._vectors = [
            {
                name: np.frombuffer(
                    memory, "<f4", math.prod(tensor.shape), start + 4 * offsets[name]
                ).reshape(tensor.shape)
                for name, tensor in self.tensors.items()
            }
            for start in command["vectors"]
        ]
        # The third vector is only used to evaluate.
        self._pinning = Pinning(np.frombuffer(memory, "u1")[: command["vectors"][2]])
        self._pinning.prepare(self.tensors.values())
        if not isinstance(self.model, Mapping):
            self.optimizers.check(None, self.tensors, self.model.parameters())
            self._unexchanged = Unexchanged(self.model, self.tensors, self.buffers, self._frozen)
            self._batch_counts = [
                (module, module.num_batches_tracked.clone())
                for name, module in self.model.named_modules()
                if getattr(module, "num_batches_tracked", None) is not None
                and plain(f"{name}.running_mean").lstrip(".") in self.tensors
            ]

    def unmap(self) -> None:
        if self._pinning is not None:
            self._pinning.release()
        self._vectors, self._pinning = [], None  # The mapping ends with its last view.

    def transfer(self, what: str, command: Mapping[str, Any]) -> None:
        """Reads, writes or adds all tensors, or a range, so that both sides copy in parallel."""
        first = command.get("first", 0)
        part = slice(first, first + command["count"] if "count" in command else None)
        names = [each.name for each in self._offered[part] if each.name in self.tensors]
        self._reshard()
        if first == 0:
            self._begin_transfer(what, bool(command.get("final")))
        vector = self._vectors[command["vector"]]
        fragment = Fragment(command["fragment"]) if "fragment" in command else None
        downloads = Downloads(self.tensors[name] for name in names)
        for name in names:
            tensor, values, own = self.tensors[name], vector[name], self._parts[name]
            if what == "write":
                tensor.damp(self.damping)
                if not own.is_first_copy:
                    continue
            if fragment is not None:
                if not own.slices and tensor.is_flat():
                    fragment.copy(what, tensor, values, self._offsets[name], downloads)
                    continue
                if what == "add":
                    values = fragment.alone(values, self._offsets[name])
            values = values[own.slices] if own.slices else values
            if what in ("write", "add"):
                getattr(tensor, what)(values, downloads)
            else:
                getattr(tensor, what)(values)
        downloads.finish()

    def _begin_transfer(self, what: str, is_final: bool) -> None:
        self._follow()
        if self._pinning is not None:
            self._pinning.prepare(self.tensors.values())
        if what != "write":
            self.optimizers.before_exchange()
        if what in ("read", "show"):
            # All workers end with the counts in the checkpoints. Without a momentum, a layer needs
            # its count for as long as it trains.
            for module, count in self._batch_counts:
                if is_final or getattr(module, "momentum", None) is not None:
                    module.num_batches_tracked.copy_(count)

    def finite(self) -> bool:
        return all(tensor.finite() for tensor in self.tensors.values())

    def gradient_norm(self) -> Optional[float]:
        """Of the last step, if its gradients are still there, and whole."""
        if any(own.slices for own in self._parts.values()):
            return None
        parameters = [tensor.original for tensor in self.tensors.values() if not tensor.is_buffer]
        gradients = [getattr(parameter, "grad", None) for parameter in parameters]
        norms = [gradient.detach().norm().float() for gradient in gradients if gradient is not None]
        if not norms:
            return None
        # Copy one number off the device, not one per tensor.
        together = sys.modules["torch"].stack([norm.to(norms[0].device) for norm in norms])
        return float(together.norm())

    @contextlib.contextmanager
    def evaluating(self, command: Mapping[str, Any]) -> Iterator[None]:
        """Meanwhile the model holds the command's vector, in evaluation mode."""
        self._reshard()
        self._follow()
        with contextlib.ExitStack() as undo:
            for tensor in self.tensors.values():
                undo.callback(tensor.restore, tensor.copy())
            self.transfer("show", command)
            undo.callback(self._follow)
            undo.callback(self._reshard)
            if not isinstance(self.model, Mapping):
                undo.callback(_set_modes, [(m, m.training) for m in self.model.modules()])
                undo.enter_context(sys.modules["torch"].no_grad())
                self.model.eval()
            undo.enter_context(_sparing_graphs())
            yield


def _make_writable(model: Any) -> None:
    """The arrays of JAX and the scalars of NumPy cannot be changed in place."""
    for name, value in list(model.items()):
        is_writable = value.flags.writeable if isinstance(value, np.ndarray) else False
        if hasattr(value, "__array__") and not (is_writable or hasattr(value, "detach")):
            model[name] = np.array(value)


def _sparing_graphs() -> ContextManager[Any]:
    """A compiled model's next call would overwrite the outputs that the script's step still has."""
    trees = sys.modules.get("torch._inductor.cudagraph_trees")
    torch: Any = sys.modules.get("torch")
    if trees is not None and hasattr(torch.compiler, "set_stance") and torch.cuda.is_initialized():
        if any(trees.get_manager(card, False) for card in range(torch.cuda.device_count())):
            eager: ContextManager[Any] = torch.compiler.set_stance("force_eager")
            return eager
    return contextlib.nullcontext()


def _set_modes(modes: list[tuple[Any, bool]]) -> None:
    """Gives each module its own mode back: a frozen batch norm trains in evaluation mode."""
    for module, training in modes:  # Parents come first, and train() sets their children too.
        if module.training != training:
            module.train(training)
