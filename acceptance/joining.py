"""What tests and measurements read from the two terminals of a run that nodes join."""

from __future__ import annotations

import re

from launcher import Command
from runs import Metric, RunFolder

_JOIN = re.compile(r"^ +join +estafette (node --join .+)\n", re.MULTILINE)
_JOINED = re.compile(r"^ +(?:re)?joined +run .* as (worker-\d+)", re.MULTILINE)


def join_line(train: Command) -> list[str]:
    """Waits for the command that the coordinator prints for other machines: its arguments."""
    return str(train.until(lambda: _JOIN.search(train.screen), "the join line")[1]).split()


def worker_of(node: Command) -> str:
    """Waits until a node says that it has joined, and returns the name of its latest worker."""
    return str(node.until(lambda: _JOINED.findall(node.screen), "it has joined")[-1])


def until_pushed(node: Command, run: RunFolder, count: int = 1, since: int = 0) -> list[Metric]:
    """Waits for that many accepted pushes of a node, from that line of the metrics on."""
    def enough() -> list[Metric]:
        workers = _JOINED.findall(node.screen)
        pushes = [push for push in run.pushes(since) if push["worker"] in workers]
        return pushes if len(pushes) >= count else []

    return list(node.until(enough, f"{count} of its pushes were accepted"))
