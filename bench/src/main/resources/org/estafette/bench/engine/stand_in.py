"""A Python whose PyTorch engine sleeps where a GPU would compute, and keeps account of its time.

Usage: stand_in.py OUT.json -c CODE ARGUMENT...

Requests, batches and vectors take their usual way, and the device's proof is really computed.
After each round, OUT.json describes the time from the first step to the last.
"""

import collections
import json
import sys
import time
from pathlib import Path
from typing import Any

STEP_SECONDS = 0.020
#: A forward pass is a third of a step. Samples are cheap here, so that they flatter no result.
SCORE_SECONDS = STEP_SECONDS / 3
TOKEN_SECONDS = 0.001
#: A step changes one of so many parts of the vector, which leaves the processor nearly idle.
PARTS = 64


class Account:
    def __init__(self) -> None:
        self.first: float | None = None
        self.steps = 0
        self.rounds = 0
        self.validating = 0.0
        self.late = 0.0
        self.requests: dict[str, float] = collections.defaultdict(float)
        self.until_last_step: dict[str, Any] = {}

    def step(self, start: float) -> None:
        """Only the planned time counts as computing, however late the process wakes up."""
        if self.first is None:
            self.first, self.validating = start, 0.0
            self.requests.clear()
        self.steps += 1
        self.late += time.monotonic() - start - STEP_SECONDS
        self.until_last_step = {
            "steps": self.steps,
            "training_seconds": time.monotonic() - self.first,
            "step_seconds": self.steps * STEP_SECONDS,
            "validating_seconds": self.validating,
            "late_seconds": self.late,
            "request_seconds": dict(self.requests),
        }


def sleep_until(end: float) -> None:
    time.sleep(max(0.0, end - time.monotonic()))


def patch(out: Path) -> None:
    import torch
    from estafette_engine.replica import Replica
    from estafette_engine.server import Server

    account = Account()
    noise = torch.randn(1 << 22, generator=torch.Generator().manual_seed(1))
    handle = Server.handle

    def falling_loss() -> float:
        """Each validation finds a new best model, which the run has to save."""
        return 1 + 1 / (1 + time.monotonic() - began)

    def step(replica: Any, _model: Any, _loss: Any, _batch: Any, rate: float) -> torch.Tensor:
        start = time.monotonic()
        part = replica.values.chunk(PARTS)[account.steps % PARTS].numpy()
        part += rate * noise.numpy()[account.steps % 4096:][:len(part)]
        replica._losses.append(torch.tensor(falling_loss()))
        sleep_until(start + STEP_SECONDS)
        account.step(start)
        return replica._losses[-1]

    def end_round(replica: Any) -> tuple[list[float], float]:
        losses, replica._losses = [float(loss) for loss in replica._losses], []
        account.rounds += 1
        more = {"rounds": account.rounds, "adapter_bytes": replica.values.nbytes}
        out.write_text(json.dumps({**account.until_last_step, **more}), encoding="utf-8")
        return losses, 1.0

    def validate(seconds: float) -> None:
        time.sleep(seconds)
        account.validating += seconds

    def score(*_: Any) -> torch.Tensor:
        validate(SCORE_SECONDS)
        return torch.tensor([falling_loss(), 0.5])

    def read(*_: Any) -> torch.Tensor:
        validate(TOKEN_SECONDS)
        return noise[:1000]

    def timed(server: Any, request: dict[str, Any]) -> None:
        start = time.monotonic()
        handle(server, request)
        account.requests[request["op"]] += time.monotonic() - start

    began = time.monotonic()
    Replica.step, Replica.end_round, Replica.score, Replica.read = step, end_round, score, read
    Server.handle = timed


def main(out: str, option: str, code: str, *arguments: str) -> None:
    if "estafette_engine" in code:  # The node also asks a Python for its versions.
        sys.path.insert(0, arguments[0])
        patch(Path(out))
    sys.argv = [option, *arguments]
    exec(code, {"__name__": "__main__"})


if __name__ == "__main__":
    main(*sys.argv[1:])
