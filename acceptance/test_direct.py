"""Machines on slow lines exchange their updates directly, and a guest takes part beside them."""

from __future__ import annotations

import re
import signal
import sys

import pytest
from safetensors.numpy import load_file

import marking
import samples
from joining import join_line, until_pushed
from launcher import Command, settings
from machines import Link, Machine, Network
from runs import RunFolder

pytestmark = [pytest.mark.nightly, pytest.mark.scalar_kernels]

INTERRUPTED = 130
LINE = Link(megabits=10, round_trip_ms=20)
SLOW = Link(megabits=3, round_trip_ms=0)
#: 1.3 million parameters; a smaller model always goes through the coordinator.
GPT = settings({
    "model.gpt.layers": 2, "model.gpt.heads": 4, "model.gpt.width": 224, "model.context": 8,
    "inner.optimizer": "adamw", "inner.rate": 1e-3, "schedule.warmup": 0, "tuning": "on",
    "model.batch": 2, "evaluation.sample": 0, "evaluation.batches": 4, "management.port": 0,
    "workers.speeds": [0.2] * 4,  # Most of the time they wait, and leave the cores free.
})
DIRECT = "the members exchange their updates directly"


def test_members_spare_the_coordinator_while_one_dies_and_another_joins(network: Network) -> None:
    desktop = network.add("desktop", link=LINE)
    run = RunFolder(desktop.folder / "run")
    train = desktop.start(
        "train", "--data", samples.write_text(desktop.folder / "text.txt"), "--tokens", 10**6,
        "--invite", "--members", "--nodes-only", "--workers", 4, "--out", run.path, *GPT,
    )
    line = [*join_line(train), "--workers", 1, "--threads", 1]
    a, b, c = (network.add(name, link=LINE) for name in "abc")

    def join(machine: Machine) -> Command:
        """One at a time, because JVMs that start together starve each other."""
        node = machine.start(*line)
        until_pushed(node, run)
        return node

    first, second, victim = map(join, (a, b, c))
    guest = join(network.add("guest", link=LINE, behind_router=True))

    def all_push(*nodes: Command, count: int) -> None:
        since = len(run.metrics())
        for node in nodes:
            until_pushed(node, run, count, since)

    train.until(lambda: DIRECT in train.screen, "they exchange directly")
    all_push(first, second, victim, guest, count=2)
    assert "over UDP" in first.screen and "over TLS" in guest.screen

    # Through a server, a member would send no more than the coordinator receives from it.
    before = [machine.traffic() for machine in (desktop, a, b, c)]
    all_push(first, second, victim, count=4)
    after = [machine.traffic() for machine in (desktop, a, b, c)]
    members_sent = sum(new[1] - old[1] for old, new in zip(before[1:], after[1:]))
    assert after[0][0] - before[0][0] < 0.8 * members_sent

    c.signal(signal.SIGKILL)
    all_push(first, second, guest, count=2)
    newcomer = join(network.add("d", link=LINE))
    all_push(first, second, guest, newcomer, count=2)

    train.signal(signal.SIGINT)
    train.wait(INTERRUPTED)
    saved = desktop.run("evaluate", run.path, "--json").json()
    assert saved["validation_loss"] < 2.5, "an untrained model has 5.5"


@pytest.mark.parametrize("route", ["direct", "tls"])
def test_the_model_has_every_batch_after_a_leave_a_kill_and_an_interrupt(
    network: Network, route: str
) -> None:
    """On these lines the nodes send fragments, and so hold counted steps back for some rounds."""
    desktop, *others = (network.add(name, link=SLOW) for name in ("desktop", *"abc"))
    run = RunFolder(desktop.folder / "run")
    script = ["--workers", 1, "--", sys.executable, marking.__file__]
    train = desktop.start(
        "train", "--invite", "--members", "--out", run.path,
        *settings({"workers.await-nodes": 4}), *script,
    )
    line = [*join_line(train), "--route", route, *script]
    stays, leaves, dies = (machine.start(*line) for machine in others)

    until_pushed(leaves, run, 5)
    leaves.process.terminate()
    until_pushed(dies, run, 2, len(run.metrics()))
    others[2].signal(signal.SIGKILL)
    until_pushed(stays, run, 3, len(run.metrics()))
    assert (DIRECT in train.screen) == (route == "direct")
    train.signal(signal.SIGINT)
    train.wait(INTERRUPTED)
    two = settings({"workers.await-nodes": 2})
    desktop.start("train", "--resume", run.path, *two, *script).wait(timeout=400)

    assert any("are assigned again" in str(metric) for metric in run.metrics())
    assert marking.lacking(load_file(run.model() / "model.safetensors")["marks"]) == []


@pytest.mark.parametrize("strategy", ["gossip", "relay"])
def test_the_mean_of_peers_has_every_batch_after_a_leave_a_kill_and_an_interrupt(
    network: Network, strategy: str
) -> None:
    """Peers send whole models, so their line is faster."""
    link = Link(megabits=500, round_trip_ms=0)
    desktop, *others = (network.add(name, link=link) for name in ("desktop", *"abc"))
    run = RunFolder(desktop.folder / "run")
    script = ["--workers", 1, "--", sys.executable, marking.__file__]
    keys = settings({"strategy": strategy, "workers.await-nodes": 4})
    train = desktop.start("train", "--invite", "--members", "--out", run.path, *keys, *script)
    stays, leaves, dies = (machine.start(*join_line(train), *script) for machine in others)

    until_pushed(leaves, run, 3)
    leaves.process.terminate()
    until_pushed(dies, run, 2, len(run.metrics()))
    others[2].signal(signal.SIGKILL)
    until_pushed(stays, run, 3, len(run.metrics()))
    train.signal(signal.SIGINT)
    train.wait(INTERRUPTED)
    two = settings({"workers.await-nodes": 2})
    desktop.start("train", "--resume", run.path, *two, *script).wait(timeout=400)

    assert marking.lacking(load_file(run.model() / "model.safetensors")["marks"]) == []


def test_the_mean_of_peers_has_the_last_round_of_a_script_that_ends_early(network: Network) -> None:
    """With overlap, scripts have equal shares, and a last round travels after it has counted."""
    desktop = network.add("desktop")
    run = RunFolder(desktop.folder / "run")
    keys = settings({
        "strategy": "gossip", "topology.kind": "ring", "gossip.overlap": True,
        "local-steps.schedule": "fixed",
        "local-steps.count": 23,  # One script has 70 batches, and so a round more than the others.
    })
    script = ["--workers", 4, "--", sys.executable, marking.__file__]
    desktop.start("train", "--out", run.path, *keys, *script).wait(timeout=400)

    assert marking.lacking(load_file(run.model() / "model.safetensors")["marks"]) == []
    assert "data-left-out" not in str(run.summary())


def drop(machine: Machine, *rules: str) -> None:
    """The machine ignores the packets that match."""
    chain = "type filter hook prerouting priority -500;" + "".join(f" {r} drop;" for r in rules)
    machine.start_program("nft", f"table ip faults {{ chain arrivals {{ {chain} }}; }}").wait()


@pytest.mark.parametrize("strategy", ["async", "gossip"])
def test_members_go_on_over_bad_paths_and_the_run_names_them(
    network: Network, strategy: str
) -> None:
    desktop = network.add("desktop", link=LINE)
    a, b, c = (network.add(name, link=LINE) for name in "abc")
    drop(c, f"ip saddr {{ {a.address}, {b.address} }} ip protocol udp ip length > 1280")
    run = RunFolder(desktop.folder / "run")
    train = desktop.start(
        "train", "--data", samples.write_text(desktop.folder / "text.txt"), "--tokens", 10**6,
        "--invite", "--members", "--nodes-only", "--workers", 3, "--out", run.path, *GPT,
        *settings({"strategy": strategy, "workers.await-nodes": 3, "workers.speeds": [0.2] * 3}),
    )
    line = [*join_line(train), "--workers", 1, "--threads", 1]
    nodes = [machine.start(*line) for machine in (a, b, c)]

    def all_push(count: int) -> None:
        since = len(run.metrics())
        for node in nodes:
            until_pushed(node, run, count, since)

    def names(fault: str, machine: Machine) -> None:
        note = re.compile(rf"link +{fault}.*{re.escape(machine.address)}:")
        train.until(lambda: note.search(train.screen), fault)

    all_push(2)
    names("large UDP packets vanish", c)

    drop(a, f"ip saddr {{ {b.address}, {c.address} }}")
    drop(b, f"ip saddr {c.address}")
    names("UDP packets from", a)
    cut_at = len(run.metrics())
    all_push(6)

    assert not [m for m in run.metrics()[cut_at:] if "cannot be reached" in str(m)]
    assert " lost" not in train.screen and "goes on without" not in train.screen
    train.signal(signal.SIGINT)
    train.wait(INTERRUPTED)
