"""A Python whose PyTorch engine sleeps where a GPU would compute, and keeps account of its time.

Usage: stand_in.py OUT.json -c CODE ARGUMENT...

Requests, batches and vectors take their usual way, and the device's proof is really computed.
After each round, OUT.json describes the time from the first step to the last. OUT.steps grows by
a byte with each step.
"""

import collections
import json
import os
import sys
import time
import weakref
from pathlib import Path
from typing import Any
from unittest import mock

STEP_SECONDS = float(os.environ.get("STAND_IN_SECONDS", 0.020))
#: A forward pass is a third of a step. Samples are cheap here, so that they flatter no result.
SCORE_SECONDS = STEP_SECONDS / 3
TOKEN_SECONDS = 0.001
#: A step changes one of so many parts of the vector, which leaves the processor nearly idle.
PARTS = 64
#: The end of a step, which a GPU computes after the last launch has returned. AdamW alone moves
#: seven vectors, which takes longer than this for 132 MB at 360 GB/s.
QUEUED_SECONDS = 0.002
#: With such steps, vectors cross in the background, as they do for a GPU. The processor then also
#: makes the snapshot on the device, which would distort shorter steps.
LONG_STEP = 0.1


class Account:
    def __init__(self) -> None:
        self.first: float | None = None
        self.steps = 0
        self.rounds = 0
        self.validating = 0.0
        self.hidden = 0.0
        self.busy_until = 0.0
        self.requests: dict[str, float] = collections.defaultdict(float)
        self.until_last_step: dict[str, Any] = {}

    def step(self, start: float) -> None:
        """Only the planned time counts as computing, however late the process wakes up."""
        if self.first is None:
            self.first, self.validating = start, 0.0
            self.requests.clear()
        self.steps += 1
        if self.steps > 1:
            self.hidden += min(QUEUED_SECONDS, start - (self.busy_until - QUEUED_SECONDS))
        self.busy_until = max(start, self.busy_until) + STEP_SECONDS
        self.until_last_step = {
            "steps": self.steps,
            "training_seconds": self.busy_until - self.first,
            "step_seconds": self.steps * STEP_SECONDS,
            "validating_seconds": self.validating,
            "hidden_seconds": self.hidden,
            "request_seconds": dict(self.requests),
        }


def sleep_until(end: float) -> None:
    time.sleep(max(0.0, end - time.monotonic()))


def patch(out: Path) -> None:
    import torch
    from estafette_engine import devices
    from estafette_engine.replica import Replica
    from estafette_engine.server import Server

    account = Account()
    noise = torch.randn(1 << 22, generator=torch.Generator().manual_seed(1))
    handle, create = Server.handle, Replica.__init__
    unused: dict[int, list[torch.Tensor]] = collections.defaultdict(list)
    report = os.open(out, os.O_WRONLY | os.O_CREAT, 0o644)
    steps = out.with_suffix(".steps").open("ab", buffering=0)
    # One thread of the host copies from and to a GPU.
    torch.set_num_threads(1)
    torch.set_num_threads = lambda _: None
    if STEP_SECONDS >= LONG_STEP:
        devices.QUEUES_COPIES = ("cpu",)
        torch.Tensor.pin_memory = lambda tensor: tensor

    def create_from_cache(replica: Any, model: Any) -> None:
        """A GPU's allocator keeps freed vectors, where a CPU takes their page faults again."""
        cache = unused[model.weights.length]
        values = cache.pop() if cache else torch.zeros(model.weights.length)
        with mock.patch("torch.zeros", lambda *_, **__: values):
            create(replica, model)
        weakref.finalize(replica, cache.append, values)

    def falling_loss() -> float:
        """Each validation finds a new best model, which the run has to save."""
        return 1 + 1 / (1 + time.monotonic() - began)

    def step(replica: Any, _model: Any, _loss: Any, _batch: Any, rate: float) -> torch.Tensor:
        account.step(time.monotonic())
        steps.write(b".")
        part = replica.values.chunk(PARTS)[account.steps % PARTS].numpy()
        part += rate * noise.numpy()[account.steps % 4096:][:len(part)]
        replica._losses.append(torch.tensor(falling_loss()))
        if replica.shared is not None:
            replica.shared.after_step()
        sleep_until(account.busy_until - QUEUED_SECONDS)
        return replica._losses[-1]

    def end_round(replica: Any, *_: Any) -> tuple[list[float], float]:
        losses, replica._losses = [float(loss) for loss in replica._losses], []
        account.rounds += 1
        more = {"rounds": account.rounds, "adapter_bytes": replica.values.nbytes}
        # Truncating a file would wait for the disk.
        os.pwrite(report, json.dumps({**account.until_last_step, **more}).ljust(4096).encode(), 0)
        return losses, 1.0

    def validate(seconds: float) -> None:
        time.sleep(seconds)
        account.validating += seconds

    def score(*_: Any) -> torch.Tensor:
        validate(SCORE_SECONDS)
        return torch.tensor([falling_loss(), 0.5])

    def stream(server: Any, request: dict[str, Any]) -> Any:
        validate(TOKEN_SECONDS)
        return {"token": 100, "last": True, "slow_paths": []}, None

    def timed(server: Any, request: dict[str, Any]) -> None:
        start = time.monotonic()
        if request["op"] not in ("step", "flush"):
            sleep_until(account.busy_until)
        handle(server, request)
        account.requests[request["op"]] += time.monotonic() - start

    began = time.monotonic()
    Replica.step, Replica.end_round, Replica.score = step, end_round, score
    Server.handle, Server.do_stream, Replica.__init__ = timed, stream, create_from_cache


def main(out: str, option: str, code: str, *arguments: str) -> None:
    if "estafette_engine" in code:  # The node also asks a Python for its versions.
        sys.path.insert(0, arguments[0])
        patch(Path(out))
    sys.argv = [option, *arguments]
    exec(code, {"__name__": "__main__"})


if __name__ == "__main__":
    main(*sys.argv[1:])
