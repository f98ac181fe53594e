"""The one script of the race: train.py TEXT FOLDER [MACHINE].

The folder holds the run's plan, and receives its models and times. All sides share the model, the
optimizer and the step, and differ only in the loop around the step.
"""

from __future__ import annotations

import json
import os
import sys
import time
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from typing import Any

import torch
from torch import Tensor
from torch.distributed import TCPStore  # type: ignore[attr-defined]
from torch.nn.utils import parameters_to_vector

import lines
import loopback
from model import GPT, fragments, read, validate
from plan import BATCH, CONTEXT, CURVE_POINTS, SPEEDS, STEP_SECONDS, Plan, schedule

LIGHTHOUSE_PORT = 29510
FIRST_STORE_PORT = 29520
TIMEOUT = timedelta(minutes=2)


def read_plan(folder: Path) -> Plan:
    return Plan(**json.loads((folder / "plan.json").read_text()))


def address(plan: Plan, machine: int) -> str:
    return lines.address(machine) if plan.has_lines else "127.0.0.1"


class Trainer:
    """One machine's model and optimizer, with steps that last as long as its speed demands."""

    def __init__(self, text: Path, folder: Path) -> None:
        self.folder = folder
        self.plan = read_plan(folder)
        self.training, self.validation = read(text)
        torch.set_num_threads(1)
        torch.manual_seed(self.plan.seed)
        self.model = GPT()
        groups = [
            {"params": [p for p in self.model.parameters() if p.dim() > 1], "weight_decay": 0.1},
            {"params": [p for p in self.model.parameters() if p.dim() == 1], "weight_decay": 0.0},
        ]
        self.optimizer = torch.optim.AdamW(groups, self.plan.rate, (0.9, 0.99), fused=True)
        self.machine = 0
        self.sequences = 0
        self.late_seconds = 0.0
        self.began: float | None = None
        self._due = 0.0
        if self.plan.real_time:
            # torchft exchanges in a later hook, so a machine has slept before it exchanges.
            self.optimizer.register_step_post_hook(self._sleep)
            # PyTorch's first pass is slow, and belongs to the start.
            self.model(self.training[:BATCH]).backward()

    def step(self, rows: Tensor, rate_scale: float) -> Tensor:
        now = time.monotonic()
        self.began = self.began or now
        self._due = now + STEP_SECONDS / SPEEDS[self.machine] * len(rows) / BATCH
        self.sequences += len(rows)
        for group in self.optimizer.param_groups:
            group["lr"] = self.plan.rate * rate_scale
        loss: Tensor = self.model(rows)
        self.optimizer.zero_grad()
        torch.autograd.backward(loss)
        torch.nn.utils.clip_grad_norm_(self.model.parameters(), 1.0, foreach=True)
        self.optimizer.step()
        return loss

    def _sleep(self, *_: Any) -> None:
        time.sleep(max(0.0, self._due - time.monotonic()))
        self.late_seconds += time.monotonic() - self._due

    def rows(self) -> Iterator[Tensor]:
        """Yields this machine's part of the training rows, shuffled anew for each epoch."""
        generator = torch.Generator().manual_seed(self.plan.seed)
        while True:
            order = torch.randperm(len(self.training), generator=generator)
            for index in order[self.machine :: self.plan.machines].tolist():
                yield self.training[index]

    def wait_for_all(self) -> None:
        """Returns when all machines have started, so that no side is charged for its imports."""
        with (self.folder / "ready").open("ab") as ready:
            ready.write(b".")
        if self.plan.side == "estafette" and self.plan.has_lines:
            return  # Nodes start their scripts only after the first has joined, so the run waits.
        deadline = time.monotonic() + TIMEOUT.total_seconds()
        while (count := (self.folder / "ready").stat().st_size) < self.plan.machines:
            if time.monotonic() > deadline:
                raise TimeoutError(f"{count} machines are ready (expected {self.plan.machines})")
            time.sleep(0.005)

    def parameters(self) -> Tensor:
        return parameters_to_vector(self.model.parameters()).detach()

    def save_point(self) -> None:
        """Saves the model for the curve. It is validated after the race, which costs no time."""
        torch.save(self.parameters(), self.folder / f"{time.monotonic():.6f}.point")

    def save_point_if_due(self, done: int, total: int) -> None:
        due = done * CURVE_POINTS // total > (done - 1) * CURVE_POINTS // total
        if due and done < total and self.plan.curve and self.machine == 0:
            self.save_point()

    def finish(self) -> None:
        record = {
            "began": self.began,
            "ended": time.monotonic(),
            "sequences": self.sequences,
            "late_seconds": self.late_seconds,
        }
        if self.machine == 0:
            torch.save(self.parameters(), self.folder / "final.pt")
        (self.folder / f"machine-{self.machine}.json").write_text(json.dumps(record))


def with_estafette(trainer: Trainer) -> None:
    """This is the loop of python/examples/gpt.py, in which slow machines take parts of batches."""
    import estafette

    initial = trainer.parameters()

    def evaluate() -> float:
        # A run also validates its initial parameters at the end, and they are not on the curve.
        if not torch.equal(trainer.parameters(), initial):
            trainer.save_point()
        return validate(trainer.model, trainer.validation[::8])

    rows: Any = trainer.training
    loader = torch.utils.data.DataLoader(rows, BATCH, shuffle=True, drop_last=True)
    trainer.wait_for_all()
    worker = estafette.join(trainer.model, optimizer=trainer.optimizer)
    worker.evaluate(evaluate)
    trainer.machine = lines.own_number() if trainer.plan.has_lines else worker.shard
    for batch in worker.share(loader, epochs=None, seed=trainer.plan.seed, divide=True):
        loss = trainer.step(batch, worker.learning_rate_scale)
        worker.step(loss, tokens=len(batch) * CONTEXT)
    trainer.finish()


def with_torchft(trainer: Trainer) -> None:
    loopback.require()
    from torchft import Manager, ProcessGroupGloo  # type: ignore[import-not-found]
    from torchft.local_sgd import DiLoCo  # type: ignore[import-not-found]

    plan, port = trainer.plan, FIRST_STORE_PORT + trainer.machine
    host = address(plan, trainer.machine)
    if plan.has_lines:
        os.environ["GLOO_SOCKET_IFNAME"] = lines.INTERFACE
    # The manager hangs unless its replica hosts a store.
    store = TCPStore(host, port, is_master=True, wait_for_workers=False)
    manager = Manager(
        pg=ProcessGroupGloo(timeout=TIMEOUT),
        load_state_dict=trainer.model.load_state_dict,
        state_dict=trainer.model.state_dict,
        min_replica_size=plan.machines,
        use_async_quorum=False,
        timeout=TIMEOUT,
        quorum_timeout=TIMEOUT,
        rank=0,
        world_size=1,
        store_addr=host,
        store_port=store.port,
        lighthouse_addr=f"http://{address(plan, 0)}:{LIGHTHOUSE_PORT}",
        hostname=host,
        replica_id=f"machine-{trainer.machine}",
        # The seed makes all replicas equal. The first quorum would discard three first rounds.
        init_sync=False,
    )
    momentum = plan.outer_momentum
    parts = fragments(trainer.model, plan.fragments)
    outer = [
        torch.optim.SGD(part.parameters(), plan.outer_rate, momentum, nesterov=momentum > 0)
        for part in parts
    ]
    steps, rows = plan.steps_by_speed[trainer.machine], trainer.rows()
    with DiLoCo(
        manager,
        parts,
        trainer.optimizer,
        outer,
        steps * plan.fragments,
        use_bucketization=True,
        fragment_sync_delay=min(steps - 1, round(plan.overlap * steps)),
        fragment_update_alpha=plan.keep,
    ):
        trainer.wait_for_all()
        for done in range(plan.rounds):
            for step in range(done * steps, (done + 1) * steps):
                batch = torch.stack([next(rows) for _ in range(BATCH)])
                trainer.step(batch, schedule(step, plan.rounds * steps))
            trainer.save_point_if_due(done + 1, plan.rounds)
    if manager.current_step() != plan.rounds:
        raise RuntimeError(f"torchft applied {manager.current_step()} of {plan.rounds} rounds")
    trainer.finish()
    manager.shutdown(wait=False)


def alone(trainer: Trainer) -> None:
    """One optimizer takes all of the run's work, in batches that differ by one row at most."""
    plan, rows = trainer.plan, trainer.rows()
    for step in range(plan.steps):
        size = plan.sequences * (step + 1) // plan.steps - trainer.sequences
        trainer.step(torch.stack([next(rows) for _ in range(size)]), schedule(step, plan.steps))
        trainer.save_point_if_due(step + 1, plan.steps)
    trainer.finish()


def lighthouse(plan: Plan) -> None:
    """Serves torchft's quorums until the process is ended."""
    loopback.require()
    from torchft.coordination import LighthouseServer  # type: ignore[import-not-found]

    # With a lower minimum, unequal machines miss each other and train separate models.
    bind = f"{address(plan, 0)}:{LIGHTHOUSE_PORT}"
    server = LighthouseServer(bind=bind, min_replicas=len(SPEEDS), quorum_tick_ms=10)
    print(f"the lighthouse is at {server.address()}", flush=True)
    while True:
        time.sleep(60)


def main(arguments: list[str]) -> None:
    if arguments[0] == "lighthouse":
        return lighthouse(read_plan(Path(arguments[1])))
    trainer = Trainer(Path(arguments[0]), Path(arguments[1]))
    if len(arguments) > 2:
        trainer.machine = int(arguments[2])
    loops = {"lone": alone, "bound": alone, "torchft": with_torchft, "estafette": with_estafette}
    loops[trainer.plan.side](trainer)


if __name__ == "__main__":
    main(sys.argv[1:])
