"""PowerGossip sends only its factors, between a member of the cluster and a guest."""

from __future__ import annotations

import re
from dataclasses import dataclass

import pytest

import samples
from joining import join_line
from launcher import Command, settings
from machines import Machine, Network
from runs import RunFolder

ROUNDS = 40
CONTEXT = 16
UNITS = {"kB": 1e3, "MB": 1e6}


@dataclass(frozen=True)
class Received:
    """The bytes that have reached the member and the guest, for each round."""

    #: Of tensors, as the nodes count them.
    counted: list[float]
    #: Of everything, as their network interfaces count them.
    on_the_wire: list[float]


def rounds_and_bytes(node: Command) -> tuple[int, float]:
    """From a node's last line. The run's summary can lack the last two seconds."""
    line = r"trained +(\d+) rounds.* received ([\d.]+) (\w+)"
    rounds, number, unit = re.findall(line, node.screen)[-1]
    return int(rounds), float(number) * UNITS[unit]


def train(method: str, coordinator: Machine, member: Machine, guest: Machine) -> Received:
    keys: dict[str, object] = {
        "strategy": "gossip", "gossip.method": method, "local-steps.count": 1,
        "local-steps.schedule": "auto",
        "model.batch": 1, "model.context": CONTEXT, "evaluation.every": 1,
        "evaluation.batches": 1, "evaluation.sample": 0, "management.port": 0,
        "workers.timeout": "5m",  # Or the first worker would start alone on a busy machine.
    }
    folder = RunFolder(coordinator.folder / method)
    before = [machine.traffic()[0] for machine in (member, guest)]
    run = coordinator.start(
        "train", "--plain", "--data", "text.txt", "--nodes-only", "--workers", 2, "--invite",
        "--members",
        "--tokens", 2 * ROUNDS * CONTEXT, "--out", folder.path, *settings(keys),
    )
    join = [*join_line(run), "--workers", "1"]
    # Left to choose, the member would become a guest if a busy coordinator answered late.
    nodes = [member.start(*join, "--route", "direct"), guest.start(*join)]
    run.wait()
    for node, route in zip(nodes, ["over UDP", "over TLS"]):
        assert route in node.wait().screen
    summary = folder.summary()
    assert summary["exchanges"]["fresh"] >= 2 * ROUNDS, run
    assert summary["validation_loss"] < 4, run
    received = Received([], [])
    for node, machine, start in zip(nodes, (member, guest), before):
        rounds, counted = rounds_and_bytes(node)  # Workers go on until they hear of the end.
        received.counted.append(counted / rounds)
        received.on_the_wire.append((machine.traffic()[0] - start) / rounds)
    return received


@pytest.mark.nightly
def test_it_takes_under_a_fiftieth_of_the_bytes_of_plain_gossip(network: Network) -> None:
    machines = network.add("a"), network.add("b"), network.add("c", behind_router=True)
    samples.write_text(machines[0].folder / "text.txt")
    plain, power = train("dp-sgd", *machines), train("powergossip", *machines)
    print(f"dp-sgd: {plain}\npowergossip: {power}")
    assert all(0 < few < many / 50 for few, many in zip(power.counted, plain.counted))
    # The wire also carries the control messages, and whatever a node needs to join.
    assert all(few < many / 20 for few, many in zip(power.on_the_wire, plain.on_the_wire))
