"""The command lines of conf/k8s run as plain processes, each pod on a machine of its own."""

from __future__ import annotations

import re
import signal
from pathlib import Path
from typing import Any

import pytest
import yaml

import samples
from joining import until_pushed
from launcher import ROOT, Command, Estafette
from machines import Machine, Network
from runs import RunFolder

pytestmark = [pytest.mark.nightly, pytest.mark.scalar_kernels]

MANIFESTS = ROOT / "conf/k8s"
TINY = """
estafette {
  workers.count = 1
  model { gpt { layers = 1, heads = 2, width = 16 }, context = 16, batch = 2 }
  local-steps { count = 20 }
}
"""


def manifest(name: str) -> Any:
    return yaml.safe_load((MANIFESTS / name).read_text())


class Pods:
    """The volumes are folders, and a file with the coordinator's address stands in for the API."""

    def __init__(self, network: Network, root: Path) -> None:
        self._network, self._root, self._count = network, root, 0
        for volume in "runs", "data", "etc/estafette":
            (root / volume).mkdir(parents=True)
        samples.write_text(root / "data/text.txt")
        self._seeds = root / "seeds"
        self._seeds.touch()
        self.run = RunFolder(root / "runs/run")

    def configure(self, tokens: int) -> None:
        text = self._here(manifest("config.yaml")["data"]["run.conf"])
        (self._root / "etc/estafette/run.conf").write_text(f"{text}{TINY}estafette.tokens={tokens}")

    def start(self, name: str, *more: str) -> tuple[Machine, Command]:
        self._count += 1
        machine = self._network.add(f"pod-{self._count}")
        container = manifest(name)["spec"]["template"]["spec"]["containers"][0]
        words = [
            self._here(word).replace("$(POD_IP)", machine.address).replace("$(POD_NAME)", "w-0")
            for word in [*container["args"], *more]
        ]
        words = [f"file:{self._seeds}" if w.startswith("kubernetes:") else w for w in words]
        if words[0] == "train":
            self._seeds.write_text(f"{machine.address}:25520\n")
        return machine, machine.start(*words)

    def execute(self, machine: Machine, command: str) -> None:
        """Runs the README's `kubectl exec` with that command."""
        readme = (MANIFESTS / "README.md").read_text()
        line = re.search(rf"kubectl exec .* -- \S+ ({command} .*)", readme)
        assert line
        service = f"echo {machine.address} estafette-coordinator >>/etc/hosts"
        machine.start_program("sh", "-c", service).wait()
        machine.run(*self._here(line[1]).split())

    def _here(self, text: str) -> str:
        return re.sub(r"/(runs|data|etc/estafette)\b", lambda m: f"{self._root}{m[0]}", text)


def probe(machine: Machine, path: str) -> str:
    url = f"https://{machine.address}:8558{path}"
    curl = machine.start_program("curl", "-sk", "-m5", "-o/dev/null", "-w%{http_code}", url)
    return curl.wait(None).stdout


def answer_of_job(status: int) -> str:
    rules = manifest("coordinator.yaml")["spec"]["podFailurePolicy"]["rules"]
    by_status = [rule for rule in rules if "onExitCodes" in rule]
    return str(next(r["action"] for r in by_status if status in r["onExitCodes"]["values"]))


def test_a_run_survives_its_pod_stays_stopped_and_goes_on_with_other_settings(
    network: Network, estafette: Estafette, tmp_path: Path
) -> None:
    pods = Pods(network, tmp_path / "volumes")
    estafette.run("keys", "create", "--out", tmp_path / "volumes/etc/estafette-keys",
                  "--host", "estafette-coordinator", "--host", "estafette-worker")
    pods.configure(tokens=10**9)
    node, worker = pods.start("worker.yaml")

    def worker_waits() -> None:
        worker.until(lambda: probe(node, "/ready") == "503", "it is not ready")
        worker.until(lambda: probe(node, "/alive") == "200", "it is alive")

    worker_waits()
    _, first = pods.start("coordinator.yaml")
    until_pushed(worker, pods.run)
    assert probe(node, "/ready") == "200"
    first.signal(signal.SIGTERM)
    assert answer_of_job(first.wait(None).process.returncode) == "Ignore"
    worker_waits()

    since = len(pods.run.metrics())
    machine, second = pods.start("coordinator.yaml")
    until_pushed(worker, pods.run, since=since)
    pods.execute(machine, "stop")
    second.wait(0)
    stopped = pods.run.metrics()
    pods.start("coordinator.yaml")[1].wait(0)
    assert pods.run.metrics() == stopped
    worker_waits()

    tokens = pods.run.summary()["tokens"] + 5000
    pods.configure(tokens)
    refused = pods.start("coordinator.yaml")[1].wait(None)
    assert answer_of_job(refused.process.returncode) == "FailJob" and "--resume" in refused.screen
    pods.start("coordinator.yaml", "--resume")[1].wait(0)
    assert pods.run.summary()["tokens"] > tokens - 100 and pods.run.model().is_dir()
