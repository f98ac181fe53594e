"""A node that is told to leave, or is downed, through the management ends and stays away."""

from __future__ import annotations

import base64
import json
import signal
import ssl
from pathlib import Path
from typing import Any
from urllib import request

import pytest

import samples
from joining import join_line, until_pushed
from launcher import Command, Estafette, settings
from runs import RunFolder

pytestmark = [pytest.mark.nightly, pytest.mark.scalar_kernels]

INTERRUPTED = 130


def tiny_run(estafette: Estafette, workers: int) -> list[object]:
    return [
        "--plain", "--data", samples.write_text(estafette.folder / "text.txt"), "--tokens", 10**9,
        "--out", estafette.folder / "run", "--threads", 1, "--workers", workers,
        *settings({"model.gpt.layers": 1, "model.gpt.width": 32, "workers.speeds": [0.1] * workers,
                   "management.port": 0, "management.writes": "true"}),
    ]


class Members:
    """The members of the run whose coordinator this command is."""

    def __init__(self, train: Command, run: RunFolder) -> None:
        self._train = train
        train.until(lambda: "  dashboard " in train.screen, "the management is open")
        file = run.path / "management.json"
        management = json.loads(train.until(lambda: file.exists() and file.read_text(), file.name))
        self._url = f"{management['url']}/cluster/members"
        self._headers = {}
        tls = None
        if management.get("keys"):
            keys = Path(management["keys"])
            login = f"{management['user']}:{(keys / 'management.password').read_text().strip()}"
            self._headers["Authorization"] = f"Basic {base64.b64encode(login.encode()).decode()}"
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            tls.check_hostname = False
            tls.load_verify_locations(keys / "ca.crt")
        else:
            token = Path(management["password_file"]).read_text().strip()
            self._headers["Authorization"] = f"Bearer {token}"
        self._opener = request.build_opener(
            request.ProxyHandler({}), request.HTTPSHandler(context=tls)
        )

    def _ask(self, path: str = "", method: str = "GET", form: bytes | None = None) -> Any:
        asked = request.Request(self._url + path, form, self._headers, method=method)
        with self._opener.open(asked) as answer:
            return json.load(answer)

    def having(self, role: str) -> list[str]:
        return [m["node"] for m in self._ask()["members"] if role in m["roles"]]

    def remove(self, role: str, operation: str | None = None) -> None:
        """Without an operation, it uses DELETE."""
        node = self._train.until(lambda: self.having(role), f"a member is {role}", 90)[0]
        if operation:
            self._ask(f"/{node}", "PUT", f"operation={operation}".encode())
        else:
            self._ask(f"/{node}", "DELETE")
        self._train.until(lambda: not self.having(role), f"{role} is gone", 90)


def test_children_nodes_that_stay_and_standbys_are_not_started_again(estafette: Estafette) -> None:
    run = RunFolder(estafette.folder / "run")
    train = estafette.start("train", "--processes", "--host", "127.0.0.1", *tiny_run(estafette, 2))
    members = Members(train, run)
    node = estafette.start(*join_line(train), "--stay", "--key", "staying", "--workers", 1)
    until_pushed(node, run)

    members.remove("key-process-0", "leave")
    members.remove("key-process-1", "down")
    train.until(lambda: train.screen.count("it is not replaced") == 2, "both children have ended")
    members.remove("key-staying")
    assert "told to leave" in node.wait(0).screen

    standby = estafette.start(*join_line(train), "--standby", run.path)
    members.remove("standby", "leave")
    standby.wait(0)

    assert members.having("worker") == members.having("server"), "only the coordinator is left"
    train.signal(signal.SIGINT)
    train.wait(INTERRUPTED)


def test_a_task_ends_and_asks_for_no_requeue(
    estafette: Estafette, monkeypatch: pytest.MonkeyPatch
) -> None:
    requeue = estafette.folder / "requeue"
    monkeypatch.setenv("ESTAFETTE_REQUEUE_FILE", str(requeue))
    line = ["train", "--job", "--host", "127.0.0.1", *tiny_run(estafette, 1)]
    first = estafette.start(*line)
    run = RunFolder(estafette.folder / "run")
    members = Members(first, run)
    second = estafette.start(*line)
    until_pushed(second, run)

    members.remove("task", "leave")

    assert "goes on without this task" in second.wait(0).screen
    assert not requeue.exists()
    first.signal(signal.SIGINT)
    first.wait(INTERRUPTED)
