"""AdamW on one flat vector, without waiting for the device."""

import torch
from torch import Tensor

from .devices import Device
from .link import Message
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
    def __init__(
        self, settings: Message, values: Tensor, trained: list[Spec], device: Device
    ) -> None:
        self.gradient = torch.zeros_like(values)
        self.moments = [torch.zeros_like(values), torch.zeros_like(values)]
        self.norm = values.new_full((), torch.nan)
        """Of the last gradient, before it was clipped."""
        self._device = device
        self.scaler = self._new_scaler()
        self._clip = settings["clip"]
        runs = _runs(trained, settings["decay"], settings["decaysAll"])
        parts = [values[run] for run, _ in runs]
        groups = [
            {"params": [p for p, (_, d) in zip(parts, runs) if d == decay], "weight_decay": decay}
            for decay in sorted({decay for _, decay in runs})
        ]
        betas = settings["beta1"], settings["beta2"]
        self._adam = torch.optim.AdamW(groups, betas=betas, eps=settings["epsilon"], fused=True)
        for part, (run, _) in zip(parts, runs):
            part.grad = self.gradient[run]
            self._adam.state[part] = {
                "step": values.new_zeros(()),
                "exp_avg": self.moments[0][run],
                "exp_avg_sq": self.moments[1][run],
            }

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
        self.scaler.unscale_(self._adam)
        self.norm = norm(self.gradient)
        # As the scaler would, so that the step can be repeated without the optional settings.
        skips = self._device.has_fallback and not self.scaler.is_enabled()
        self._adam.__dict__["found_inf"] = (~self.norm.isfinite()).float() if skips else None
        if self._clip > 0:
            self.gradient.mul_((self._clip / self.norm).clamp(max=1))
        for group in self._adam.param_groups:
            group["lr"] = rate
        self.scaler.step(self._adam)
        self.scaler.update()

    @property
    def steps(self) -> int:
        return int(next(iter(self._adam.state.values()))["step"])

    @steps.setter
    def steps(self, count: int) -> None:
        for state in self._adam.state.values():
            state["step"].fill_(count)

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
