"""Two regions with a slow link between them:

    eu (coordinator) ==== 20 Mbit/s ==== bridge ---- us (the region's server)
                                                 `-- helper
"""

from __future__ import annotations

import signal
from collections.abc import Callable

import pytest

import samples
from joining import join_line, until_pushed, worker_of
from launcher import Command, settings
from machines import Link, Machine, Network
from runs import Metric, RunFolder

pytestmark = [pytest.mark.nightly, pytest.mark.scalar_kernels]

#: Pushes of its workers for each of a region.
PUSHES = 16
#: Equal rounds and no compression, so that the regions make all the difference.
KEYS: dict[str, object] = {
    "model.gpt.layers": 1, "model.gpt.heads": 2, "model.gpt.width": 48, "model.context": 16,
    "model.batch": 2, "local-steps.schedule": "fixed", "local-steps.count": 4,
    "exchange.codec": "none", "schedule.warmup": 0,
    "management.port": 0, "evaluation.sample": 0,
    "workers.await-nodes": 3,  # A busy coordinator can miss a node's probe of the route.
}


def start_run(eu: Machine, name: str, *options: object) -> tuple[Command, RunFolder]:
    run = RunFolder(eu.folder / name)
    train = eu.start(
        "train", "--data", samples.write_text(eu.folder / "text.txt"), "--workers", 1,
        "--host", eu.address, "--members", "--tokens", 10**9, "--out", run.path, *settings(KEYS),
        *options,
    )
    return train, run


def pushes_of(run: RunFolder, names: set[str], since: int) -> list[Metric]:
    return [push for push in run.pushes(since) if push["worker"] in names]


def bytes_per_token(
    eu: Machine, run: RunFolder, nodes: list[Command], enough: Callable[[int], bool]
) -> float:
    """All that crosses the slow link once the nodes train, for each token that they train."""
    for node in nodes:
        until_pushed(node, run)
    since, before = len(run.metrics()), sum(eu.traffic())
    nodes[0].until(lambda: enough(since), "enough has crossed the link")
    crossed = sum(eu.traffic()) - before
    pushes = pushes_of(run, set(map(worker_of, nodes)), since)
    return float(crossed / sum(push["tokens"] for push in pushes))


def interrupt(train: Command, nodes: list[Command]) -> None:
    train.signal(signal.SIGINT)
    train.wait(None)
    for node in nodes:
        node.wait()


def test_only_a_regions_server_crosses_the_slow_link_and_the_run_outlives_it(
    network: Network,
) -> None:
    eu = network.add("eu", link=Link(megabits=20, round_trip_ms=40))
    us, helper = network.add("us"), network.add("helper")

    train, run = start_run(eu, "one-server")
    nodes = [machine.start(*join_line(train), "--workers", 1) for machine in (us, helper)]
    names = set(map(worker_of, nodes))
    without = bytes_per_token(eu, run, nodes, lambda at: len(pushes_of(run, names, at)) >= 20)
    interrupt(train, nodes)

    train, run = start_run(eu, "regions", "--regions", "eu,us", "--set", f"regions.pushes={PUSHES}")
    join = [*join_line(train), "--workers", "1"]
    server, member = us.start(*join, "--region-server", "us"), helper.start(*join, "--region", "us")
    within = bytes_per_token(
        eu, run, [server, member], lambda at: len(pushes_of(run, {"region-1"}, at)) >= 6
    )
    print(f"bytes per token on the slow link: {within:.0f} with regions, {without:.0f} without")
    assert within < without / (PUSHES / 2)

    server.signal(signal.SIGKILL)
    train.until(lambda: "region us has lost its server" in train.screen, "the loss was noticed")
    since = len(run.metrics())
    train.until(lambda: len(pushes_of(run, {"region-0"}, since)) >= 2, "the other region went on")
    assert not pushes_of(run, {"region-1", worker_of(member)}, since)

    replacement = us.start(*join, "--region-server", "us")
    until_pushed(member, run, since=since)
    train.until(lambda: pushes_of(run, {"region-1"}, since), "the region pushed again")
    # The replacement has begun with the run's model, and not with an untrained one.
    first = pushes_of(run, {worker_of(member)}, since)[0]
    assert first["loss"] < run.pushes()[0]["loss"] - 1
    interrupt(train, [replacement, member])
    assert run.checkpoints()
    assert run.summary()["links"]["region-1"]["sent_bytes"] > 0
