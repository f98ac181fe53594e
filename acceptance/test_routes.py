"""Nodes whose network changes under them, or differs from their neighbours'."""

from __future__ import annotations

import re

import pytest

import samples
from launcher import Command, settings
from machines import Machine, Network
from runs import RunFolder

pytestmark = [pytest.mark.nightly, pytest.mark.scalar_kernels]


def start_run(
    machine: Machine, workers: int, *options: object
) -> tuple[RunFolder, list[object]]:
    """Starts a tiny run without an invitation. Returns its folder, and the command that joins."""
    folder = RunFolder(machine.folder / "run")
    samples.write_text(machine.folder / "text.txt")
    keys: dict[str, object] = {
        "model.gpt.layers": 1, "model.gpt.heads": 2, "model.gpt.width": 32, "model.context": 16,
        "model.batch": 2, "local-steps.count": 3, "management.port": 0,
        "local-steps.schedule": "auto",
        "workers.speeds": [0.2] * workers,  # Most of the time they wait, and leave the cores free.
    }
    train = machine.start(
        "train", "--data", "text.txt", "--tokens", 10**8, "--nodes-only", "--out", folder.path,
        "--host", machine.address, "--port", 25520, "--open", "--workers", workers, *settings(keys),
        *options,
    )
    train.until(lambda: "--join" in train.stdout, "the join line")
    join = ["node", "--join", f"{machine.address}:25520", "--open"]
    return folder, [*join, "--workers", 1, "--threads", 1]


def until_joined(node: Command, route: str) -> None:
    node.until(lambda: re.search(f"joined .*, over {route}", node.screen), f"it uses {route}")


def test_a_node_takes_smaller_packets_and_then_tls_when_its_network_narrows(
    network: Network,
) -> None:
    a, b = network.add("a"), network.add("b")
    run, join = start_run(a, 1)
    node = b.start(*join)

    def trains_over(route: str) -> None:
        until_joined(node, route)
        since = len(run.metrics())
        node.until(lambda: len(run.pushes(since)) >= 2, f"it has pushed over {route}")

    trains_over("UDP, packets of 1472 bytes")
    b.limit_packets(1280)
    trains_over("UDP, packets of 1248 bytes")
    b.drop_udp()
    trains_over("TLS")
    assert re.search(r"route +TLS through .*, because UDP packets", node.screen)
    assert {push["worker"] for push in run.pushes()} == {"worker-0"}


def test_neighbours_send_each_other_the_smaller_of_their_packets(network: Network) -> None:
    a, lan, vpn = network.add("a"), network.add("lan"), network.add("vpn")
    vpn.limit_packets(1280)
    _, join = start_run(a, 2, "--set", "strategy=relay", "--set", "channel.mtu=4096")
    wide, narrow = lan.start(*join), vpn.start(*join)
    until_joined(wide, "UDP, packets of 4096 bytes")
    until_joined(narrow, "UDP, packets of 1248 bytes")
    assert "because packets of 4096 bytes do not arrive" in narrow.screen
    # Only whole tensors count, and without a server they come from the neighbour.
    narrow.until(lambda: re.search(r"received [0-9.]+ [kM]B", narrow.screen), "it has a model")
    wide.until(lambda: re.search(r"received [0-9.]+ [kM]B", wide.screen), "it has a model")
