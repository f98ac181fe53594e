"""A user's script whose steps sleep: sleeping_script.py STEPS_FILE SECONDS MILLION_PARAMETERS

Like the stand-in for the PyTorch engine, it adds a byte to a file with each step.
"""

from __future__ import annotations

import sys
import time

import estafette
import numpy as np

TOKENS_OF_STEP = 8192
#: A step changes one of so many parts of the model, which leaves the processor nearly idle.
PARTS = 64


def main(steps_file: str, seconds: float, matrices: int) -> None:
    random = np.random.default_rng(0)
    model = {f"w{i}": random.standard_normal((1000, 1000), "float32") for i in range(matrices)}
    noise = np.random.default_rng().standard_normal((1000, 1000), "float32") * 1e-3
    parts = min(PARTS, matrices)
    worker = estafette.join(model)
    with open(steps_file, "ab", buffering=0) as steps:
        while not worker.should_stop:
            end = time.monotonic() + seconds
            for matrix in list(model.values())[steps.tell() % parts :: parts]:
                matrix += noise
            steps.write(b".")
            time.sleep(max(0.0, end - time.monotonic()))
            worker.step(1.0, tokens=TOKENS_OF_STEP)


if __name__ == "__main__":
    main(sys.argv[1], float(sys.argv[2]), int(sys.argv[3]))
