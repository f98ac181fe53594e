"""AdamW or Muon on one flat vector, without waiting for the device."""

import torch
from torch import Tensor

from .devices import Device
from .link import Message
from .muon import Muon
from .weights import Spec

# Tensors of the node's vector begin at multiples of this, with zeros in between.
ALIGNMENT = 16

# Factor on the loss, without which small gradients would vanish in float16. PyTorch begins higher,
# and so loses the first steps.
FIRST_SCALE = 4096.0


def norm(vector: Tensor) -> Tensor:
    """In two stages, because a CPU's single sum in float32 drifts over millions of elements."""
    whole = len(vector) // 4096 * 4096
    parts = [vector[:whole].view(-1, 4096).norm(dim=1), vector[whole:].norm()[None]]
    total: Tensor = torch.cat(parts).norm()
    return total


class Optimizer:
    """With the setting `muon`, AdamW has only the tensors that are no hidden matrices."""

    def __init__(
        self, settings: Message, values: Tensor, trained: list[Spec], device: Device
    ) -> None:
        self.gradient = torch.zeros_like(values)
        self.norm = values.new_full((), torch.nan)
        """Of the last gradient, before it was clipped."""
        self._device = device
        self.scaler = self._new_scaler()
        self._clip = settings["clip"]
        self._taken = 0
        hidden = {matrix["offset"] for matrix in settings.get("muon", {}).get("matrices", [])}
        others = [spec for spec in trained if spec.offset not in hidden]
        runs = _runs(others, settings["decay"], settings["decaysAll"])
        # Hidden matrices have no second moment, so only the others' take memory.
        sizes = [run.stop - run.start for run, _ in runs]
        squares = values.new_zeros(sum(sizes) if hidden else len(values))
        self.moments = [torch.zeros_like(values), squares]
        parts = torch.split(squares, sizes) if hidden else [squares[run] for run, _ in runs]
        self._squares = [(run, part) for (run, _), part in zip(runs, parts)]
        self._adam = self._new_adam(settings, values, runs) if runs else None
        self._muon = None
        if hidden:
            own = _runs([spec for spec in trained if spec.offset in hidden], 0, True)
            vectors = values, self.gradient, self.moments[0]
            self._muon = Muon(settings["muon"], [run for run, _ in own], *vectors)
        whole = values.detach()
        whole.grad = self.gradient
        self._scaled = torch.optim.SGD([whole])
        """Takes no steps, but shows the scaler the whole gradient."""

    def _new_adam(
        self, settings: Message, values: Tensor, runs: list[tuple[slice, float]]
    ) -> torch.optim.AdamW:
        parts = [values[run] for run, _ in runs]
        groups = [
            {"params": [p for p, (_, d) in zip(parts, runs) if d == decay], "weight_decay": decay}
            for decay in sorted({decay for _, decay in runs})
        ]
        betas = settings["beta1"], settings["beta2"]
        adam = torch.optim.AdamW(groups, betas=betas, eps=settings["epsilon"], fused=True)
        for part, (run, squares) in zip(parts, self._squares):
            part.grad = self.gradient[run]
            adam.state[part] = {
                "step": values.new_zeros(()),
                "exp_avg": self.moments[0][run],
                "exp_avg_sq": squares,
            }
        return adam

    def _new_scaler(self) -> torch.amp.GradScaler:
        scales = self._device.dtype == torch.float16
        return torch.amp.GradScaler(self._device.place.type, FIRST_SCALE, enabled=scales)

    def use(self, device: Device) -> None:
        """Goes on in another precision."""
        self._device = device
        self.scaler = self._new_scaler()

    def scale(self) -> Tensor:
        """The factor on the loss, on the device."""
        return self.scaler.scale(torch.ones_like(self.norm))

    def step(self, rate: float) -> None:
        """With float16, a step whose gradient has overflowed only lowers the loss's scale."""
        self.scaler.unscale_(self._scaled)
        self.norm = norm(self.gradient)
        # Such a step can then be repeated with safer settings.
        skipped = ~self.norm.isfinite() if self._device.has_fallback else None
        if self._clip > 0:
            self.gradient.mul_((self._clip / self.norm).clamp(max=1))
        self._taken += 1
        if self._adam is not None:
            self._adam.__dict__["found_inf"] = None if skipped is None else skipped.float()
            for group in self._adam.param_groups:
                group["lr"] = rate
            self._adam.step()
        if self._muon is not None:
            self._muon.step(self._taken, rate, self._device.dtype, skipped)
        self.scaler.update()

    @property
    def steps(self) -> int:
        """Without those that AdamW has skipped."""
        if self._adam is None:
            return self._taken
        return int(next(iter(self._adam.state.values()))["step"])

    @steps.setter
    def steps(self, count: int) -> None:
        self._taken = count
        for state in [] if self._adam is None else self._adam.state.values():
            state["step"].fill_(count)

    def moment(self, which: int) -> Tensor:
        """As long as the values. It may be a copy, whose changes need `set_moment`."""
        if which == 0 or self._muon is None:
            return self.moments[which]
        whole = torch.zeros(len(self.gradient))
        for run, squares in self._squares:
            whole[run] = squares
        return whole

    def set_moment(self, which: int, whole: Tensor) -> None:
        if whole is not self.moments[which]:
            for run, squares in self._squares:
                squares.copy_(whole[run])

    def reset(self) -> None:
        self.steps = 0
        self.scaler = self._new_scaler()  # A round that diverged has lowered it with every step.
        for moment in self.moments:
            moment.zero_()


def _runs(trained: list[Spec], decay: float, decays_all: bool) -> list[tuple[slice, float]]:
    """Joins neighbouring tensors that have the same weight decay."""
    runs: list[tuple[slice, float]] = []
    for spec in sorted(trained, key=lambda each: each.offset):
        own = decay if decays_all or len(spec.shape) >= 2 else 0
        joins = runs and runs[-1][1] == own and spec.offset - runs[-1][0].stop < ALIGNMENT
        runs.append((slice(runs.pop()[0].start if joins else spec.offset, spec.end), own))
    return runs
