"""A real Prometheus scrapes real runs, with the alerts of conf/grafana at sixty times the speed."""

from __future__ import annotations

import json
import re
import shutil
import signal
import socket
import sys
import time
import urllib.parse
import urllib.request
from typing import Any

import pytest

from launcher import ROOT, Command, Estafette, settings

pytestmark = [pytest.mark.nightly, pytest.mark.scalar_kernels]

FAILED = 7
#: Its argument says what goes wrong once the file `now` exists. Without a loss, it then finishes.
SCRIPT = """
import os, sys, time
import estafette, numpy
weights = {"w": numpy.zeros(4, numpy.float32)}
worker, loss = estafette.join(weights), 1.0
while not worker.should_stop:
    time.sleep(0.02)
    fault = sys.argv[1] if os.path.exists("now") else ""
    weights["w"] += numpy.nan if fault == "nan" else 0.01
    loss = min(1.1 * loss, 1000) if fault == "rise" else loss
    tokens = 10**6 if fault == "no-loss" else 1
    worker.step(None if sys.argv[1] == "no-loss" else loss, tokens=tokens)
"""


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


class Watched:
    """A Prometheus, and two ports at which it looks for a run."""

    def __init__(self, estafette: Estafette) -> None:
        self._estafette = estafette
        self.ports = [free_port(), free_port()]
        self._address = f"127.0.0.1:{free_port()}"
        folder = estafette.folder
        rules = (ROOT / "conf/grafana/estafette-alerts.yml").read_text()
        smaller = {"m": "s", "h": "m"}
        faster = re.sub(r"(for: \d+|\[\d+)([mh])", lambda m: m[1] + smaller[m[2]], rules)
        (folder / "rules.yml").write_text(faster)
        (folder / "script.py").write_text(SCRIPT)
        targets = [{"targets": [f"127.0.0.1:{port}" for port in self.ports]}]
        (folder / "prometheus.yml").write_text(json.dumps({
            "global": {"scrape_interval": "2s", "evaluation_interval": "1s"},
            "rule_files": ["rules.yml"],
            "scrape_configs": [{"job_name": "estafette", "static_configs": targets}],
        }))
        self._prometheus = estafette.start_program(
            "prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=series",
            f"--web.listen-address={self._address}")
        self.until("count(up) == 2")

    def train(self, fault: str, *options: object, port: int = 0) -> Command:
        values = {"management.port": self.ports[port], "management.writes": "true"}
        train = self._estafette.start(
            "train", *(options or ["--out", "run", "--workers", 1, "--tokens", 10**7,
                                   *settings({"local-steps.count": 5, "recipe": "diloco"})]),
            *settings(values), "--", sys.executable, "script.py", fault)
        at = f'instance="127.0.0.1:{self.ports[port]}"'
        train.until(lambda: self.query(f"delta(estafette_model_version{{{at}}}[5s]) > 5"), "pushes")
        return train

    def begin_fault(self) -> None:
        (self._estafette.folder / "now").touch()

    def query(self, expression: str) -> list[Any]:
        url = f"http://{self._address}/api/v1/query?query={urllib.parse.quote(expression)}"
        try:
            with urllib.request.urlopen(url) as answer:
                return list(json.load(answer)["data"]["result"])
        except OSError:
            return []

    def until(self, expression: str) -> None:
        self._prometheus.until(lambda: self.query(expression), expression, timeout=60)

    def until_firing(self, alert: str) -> None:
        self.until(f'ALERTS{{alertname="{alert}", alertstate="firing"}}')

    def fired(self) -> set[str]:
        """The alerts that have ever fired, once those about the run's end have had their time."""
        self.until(f"vector(time()) > {time.time() + 10}")
        found = self.query('max_over_time(ALERTS{alertstate="firing"}[1h])')
        return {series["metric"]["alertname"] for series in found}


@pytest.fixture
def watched(estafette: Estafette) -> Watched:
    if not shutil.which("prometheus"):
        pytest.skip("needs Prometheus (Debian: apt-get install prometheus)")
    return Watched(estafette)


def test_a_script_without_a_loss_trains_and_finishes_without_an_alert(watched: Watched) -> None:
    train = watched.train("no-loss")
    watched.until("estafette_run_seconds > 8 and estafette_train_loss != estafette_train_loss")
    watched.begin_fault()
    train.wait()
    assert watched.fired() == set()
    end = 'estafette_run_report_timestamp_seconds{end="finished"}'
    assert watched.query(f"max_over_time({end}[1h])")


def test_a_death_fires_until_the_run_goes_on_elsewhere_and_a_stop_does_not(
    watched: Watched, estafette: Estafette
) -> None:
    train = watched.train("")
    estafette.run("checkpoint", "now", "--run", "run")
    watched.until("estafette_checkpoint_version > 0")
    train.signal(signal.SIGKILL)
    watched.until_firing("EstafetteRunGone")
    resumed = watched.train("", "--resume", "run", port=1)
    watched.until("absent(ALERTS)")
    estafette.run("stop", "--run", "run")
    resumed.wait(None)
    assert watched.fired() == {"EstafetteRunGone"}
    assert not watched.query("ALERTS")


def test_a_rising_loss_fires(watched: Watched) -> None:
    watched.train("rise")
    watched.begin_fault()
    watched.until_firing("EstafetteDiverges")


def test_weights_that_are_no_numbers_fire_before_and_after_the_end(watched: Watched) -> None:
    train = watched.train("nan")
    watched.begin_fault()
    train.wait(FAILED)
    fired = watched.fired()
    assert {"EstafetteDiverges", "EstafetteRunFailed"} <= fired and "EstafetteRunGone" not in fired
