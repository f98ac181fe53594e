"""A node that is told to leave, or is downed, through the management ends and stays away."""

from __future__ import annotations

import json
import re
import signal
import urllib.request
from typing import Any

import pytest

import samples
from joining import join_line, until_pushed
from launcher import Command, Estafette, settings
from runs import RunFolder

pytestmark = [pytest.mark.nightly, pytest.mark.scalar_kernels]

INTERRUPTED = 130


def tiny_run(estafette: Estafette) -> list[object]:
    return [
        "--plain", "--data", samples.write_text(estafette.folder / "text.txt"), "--tokens", 10**9,
        "--out", estafette.folder / "run", "--threads", 1,
        *settings({"model.gpt.layers": 1, "model.gpt.width": 32, "workers.speeds": [0.1, 0.1],
                   "management.port": 0, "management.writes": "true"}),
    ]


class Members:
    """The members of the run whose coordinator this command is."""

    def __init__(self, train: Command) -> None:
        self._train = train
        found = train.until(lambda: re.search(r"(http://\S+)/estafette/", train.screen), "a dashboard")
        self._url = f"{found[1]}/cluster/members"

    def _ask(self, path: str = "", method: str = "GET", form: str | None = None) -> Any:
        request = urllib.request.Request(self._url + path, form.encode() if form else None, method=method)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as answer:
            return json.load(answer)

    def having(self, role: str) -> list[str]:
        return [m["node"] for m in self._ask()["members"] if role in m["roles"]]

    def remove(self, role: str, operation: str | None = None) -> None:
        """Without an operation, it uses DELETE."""
        node = self._train.until(lambda: self.having(role), f"a member is {role}")[0]
        self._ask(f"/{node}", "PUT" if operation else "DELETE", operation and f"operation={operation}")
        self._train.until(lambda: not self.having(role), f"{role} is gone")


def test_children_nodes_that_stay_and_standbys_are_not_started_again(estafette: Estafette) -> None:
    run = RunFolder(estafette.folder / "run")
    train = estafette.start("train", "--processes", "--workers", 2, "--host", "127.0.0.1", *tiny_run(estafette))
    members = Members(train)
    node = estafette.start(*join_line(train), "--stay", "--key", "staying", "--workers", 1, "--threads", 1)
    until_pushed(node, run)

    members.remove("key-process-0", "leave")
    members.remove("key-process-1", "down")
    train.until(lambda: train.screen.count("it is not replaced") == 2, "both children have ended")
    members.remove("key-staying")
    assert "told to leave" in node.wait(0).screen

    standby = estafette.start("node", "--standby", run.path)
    members.remove("standby", "leave")
    standby.wait(0)

    assert not members.having("worker")
    train.signal(signal.SIGINT)
    train.wait(INTERRUPTED)


def test_a_task_ends_and_asks_for_no_requeue(estafette: Estafette, monkeypatch: pytest.MonkeyPatch) -> None:
    requeue = estafette.folder / "requeue"
    monkeypatch.setenv("ESTAFETTE_REQUEUE_FILE", str(requeue))
    line = ["train", "--job", "--host", "127.0.0.1", *tiny_run(estafette)]
    first = estafette.start(*line)
    members = Members(first)
    second = estafette.start(*line)
    until_pushed(second, RunFolder(estafette.folder / "run"))

    members.remove("task", "leave")

    assert "goes on without this task" in second.wait(0).screen
    assert not requeue.exists()
    first.signal(signal.SIGINT)
    first.wait(INTERRUPTED)
