"""Notices when training changes tensors of the model that the run does not exchange."""

from __future__ import annotations

from typing import Any, Callable, Mapping, Optional

from ._digests import sampled
from ._refusal import Refusal
from ._selection import buffers_of, in_queues, is_batch_count, is_ordinary, listed, parameters_of
from ._tensors import Tensor, plain

_SAMPLES = 256
# A script may convert the model to bfloat16, or merge an adapter and take it out again.
_TOLERANCE = 0.02
_ROUNDS_BETWEEN_LOOKS = 32


class Unexchanged:
    """Each worker would have its own values of them, and no checkpoint any.

    Changing them is refused, except for caches and queues, and unless the script has left them out.
    """

    def __init__(
        self,
        model: Any,
        exchanged: Mapping[str, Tensor],
        buffers: Optional[bool],
        frozen: Optional[bool],
    ) -> None:
        self._model = model
        self._frozen = frozen
        self._rounds = 0
        parameters = parameters_of(model)
        self._kinds_at_join = {name: (type(p), p.shape) for name, p in parameters.items()}
        saved = set() if buffers is False else set(map(plain, model.state_dict()))
        saved -= in_queues(model)
        self._buffers = {
            name: buffer.shape
            for name, buffer in buffers_of(model).items()
            if name in saved and not is_batch_count(name)
        }
        self._first = {
            name: _sample(tensor)
            for name, tensor in {**parameters, **self._watched_buffers()}.items()
            if is_ordinary(tensor) and (name not in exchanged or exchanged[name].is_buffer)
        }

    def _watched_buffers(self) -> dict[str, Any]:
        """One that has changed its shape is a cache, which the model fills again by itself."""
        buffers = buffers_of(self._model)
        return {name: b for name, b in buffers.items() if self._buffers.get(name) == b.shape}

    def check(
        self,
        parameters: Mapping[str, Any],
        exchanged: Mapping[str, Tensor],
        has_stepped: Callable[[Any], bool],
    ) -> None:
        """After a round. parameters: all that the model has now."""
        known = {id(tensor.original) for tensor in exchanged.values()}
        rest = {name: p for name, p in parameters.items() if id(p) not in known and p.numel() > 0}
        # A script without a torch optimizer shows its steps only in the values.
        trained = [
            name
            for name, parameter in rest.items()
            if has_stepped(parameter) or (parameter.requires_grad and self._moved(name, parameter))
        ]
        if trained:
            raise Refusal(self._refusal(trained, rest))
        self._rounds += 1
        # Each look waits for the device, so they become rare once training is under way.
        if self._rounds & (self._rounds - 1) == 0 or self._rounds % _ROUNDS_BETWEEN_LOOKS == 0:
            self._refuse_changes({} if self._frozen is False else rest, "frozen")
            buffers = {n: b for n, b in self._watched_buffers().items() if id(b) not in known}
            self._refuse_changes(buffers, "buffers")

    def _moved(self, name: str, tensor: Any) -> bool:
        if not is_ordinary(tensor):
            return False
        now = _sample(tensor)
        first = self._first.setdefault(name, now)
        if first.shape != now.shape:
            return True
        finite = first[first.isfinite()].abs()
        noise = _TOLERANCE * float(finite.mean()) if len(finite) else 0.0
        return not now.allclose(first, _TOLERANCE, noise, equal_nan=True)

    def _refusal(self, trained: list[str], parameters: Mapping[str, Any]) -> str:
        kinds = {name: (type(parameters[name]), parameters[name].shape) for name in trained}
        added = [name for name in trained if self._kinds_at_join.get(name) != kinds[name]]
        if added:
            return (
                f"the script trains {listed(added)}, which it has added or replaced after it"
                " joined, so each worker would keep its own (expected a model that is complete"
                " and sharded when it joins). Move estafette.join or estafette.attach after that"
                " change, and start a new run"
            )
        return (
            f"the script trains {listed(trained)}, which it had frozen when it joined, so each"
            " worker would keep its own (expected all trained parameters in the run's model). Pass"
            " frozen=True to estafette.join or estafette.attach, and start a new run"
        )

    def _refuse_changes(self, tensors: Mapping[str, Any], option: str) -> None:
        if changed := [name for name, tensor in tensors.items() if self._moved(name, tensor)]:
            raise Refusal(
                f"training changes {listed(changed)}, which this run does not exchange, so each"
                " worker would have its own values, and checkpoints none of them (expected a new"
                f" run with {option}=True in estafette.join or estafette.attach, and tensors that"
                f" are finite when the script joins; or {option}=False, if they do not matter)"
            )


def _sample(tensor: Any) -> Any:
    return sampled(tensor, _SAMPLES).cpu().double()
