"""Replays recorded steps of GRPO in the PyTorch engine: python reward_oracle.py FILE…

The advantages are taken as given: the node computes them, for both engines.
"""

from __future__ import annotations

import itertools
import json
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import torch

from engine_node import Group, Node
from launcher import ROOT

TOLERANCE = 1e-4


def differences(file: Path) -> Iterator[tuple[str, float]]:
    """The worst difference of each case that has our rule."""
    oracle = json.loads(file.read_text())
    node = Node(ROOT / "formats/src/test/resources/models" / oracle["model"], lora=False)
    for case in oracle["cases"]:
        if case["settings"]["rule"] == "clip":
            yield case["name"], float(_replay(node, oracle, case).abs().max())


def _replay(node: Node, oracle: Any, case: Any) -> torch.Tensor:
    sampled, advantages = iter(case["log_q"]), iter(case["advantages"])
    groups = [
        Group(g["prompt"], g["answers"], [next(sampled) for _ in g["answers"]],
              [next(advantages) for _ in g["answers"]])
        for g in oracle["groups"]
    ]
    node.ask("grpo", bytes(4 * node.length), **case["settings"])
    loss, numbers, errors = node.server._loss, {}, []

    def read(*request: Any) -> Any:
        batch = type(loss).read(loss, *request)
        numbers.update({id(answer): i for i, answer in enumerate(itertools.chain(*batch))})
        return batch

    def prepare(model: Any, step: Any) -> None:
        def recorded(table: list[list[float]]) -> torch.Tensor:
            return torch.tensor([x for answer in step.examples for x in table[numbers[id(answer)]]])

        if case["settings"]["beta"]:
            loss._of_reference = recorded(oracle["log_reference"])  # No model gives these.
        own = model.token_log_probabilities(step, case["settings"]["temperature"])
        errors.extend((own - recorded(case["log_p"])).tolist())

    loss.read, loss.prepare = read, prepare
    answer = node.on_groups("gradient", groups, terms=oracle["answer_tokens"])
    gradient, last = node.named(answer["vector"]), torch.tensor(case["final_norm_gradient"])
    norms = zip(oracle["tensors"], case["gradient_norms"], strict=True)
    return torch.tensor([
        *errors,
        answer["loss"] - case["loss"],
        *(gradient[name].norm() / norm - 1 for name, norm in norms),
        (gradient["model.norm.weight"] - last).norm() / last.norm(),
    ])


def main() -> int:
    failed = False
    for file in map(Path, sys.argv[1:]):
        for name, worst in differences(file):
            verdict = "ok" if worst <= TOLERANCE else "FAIL"
            print(f"{file.name}  {name + ' in PyTorch':<32} {worst:.1e} {TOLERANCE:.0e} {verdict}")
            failed |= verdict != "ok"
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())
