"""With the defaults, neither the network nor another user of the computer gets anything."""

from __future__ import annotations

import re
import shutil
import signal
import subprocess
import sys
import tempfile
import urllib.error
import urllib.request
from pathlib import Path

import pytest

import samples
from joining import join_line, until_pushed
from launcher import Command, Estafette, settings
from machines import Machine, Network
from runs import RunFolder

USAGE = 2
LISTEN = """
import socket
line = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
line.bind(("eth0", 0))
with open("packets", "wb", buffering=0) as file:
    while True:
        file.write(line.recv(1 << 17))
"""


def train(place: Estafette, *options: object) -> tuple[Command, RunFolder]:
    """Trains all weights of a tiny model, so that these travel. Only nodes train."""
    samples.write_text(place.folder / "text.txt")
    shutil.copytree(samples.STORIES, place.folder / "base")
    keys: dict[str, object] = {
        "model.batch": 1, "model.context": 16, "evaluation.batches": 1, "evaluation.sample": 0,
        "local-steps.count": 1, "local-steps.schedule": "auto", "management.port": 0,
    }
    command = place.start(
        "train", "--model", "base", "--data", "text.txt", "--tokens", 10**8, "--nodes-only",
        "--workers", 1, "--out", "run", *settings(keys), *options,
    )
    return command, RunFolder(place.folder / "run")


def overheard(a: Machine, b: Machine, *options: object) -> tuple[int, int, Command]:
    """The percentages of the weights and of the tokens on the line, until a node has pushed."""
    listener = a.start_program(sys.executable, "-c", LISTEN)
    coordinator, run = train(a, "--host", a.address, *options)
    node = b.start(*join_line(coordinator), "--workers", 1)
    until_pushed(node, run)
    listener.signal(signal.SIGKILL)
    packets = (a.folder / "packets").read_bytes()
    weights = (a.folder / "base/model.safetensors").read_bytes()
    assert len(packets) > len(weights)
    tokens = next(b.home.rglob("estafette.samples")).read_bytes()
    return percent_seen(weights[10_000:], packets), percent_seen(tokens, packets), node


def percent_seen(secret: bytes, packets: bytes) -> int:
    step = len(secret) // 101
    pieces = (secret[i * step : i * step + 32] for i in range(1, 101))
    # Aeron's own headers have runs of zeros too.
    return sum(len(set(piece)) > 8 and piece in packets for piece in pieces)


@pytest.mark.scalar_kernels
def test_the_line_to_a_member_shows_nothing_nor_does_its_command_line(network: Network) -> None:
    a, b = network.add("a"), network.add("b")
    weights, tokens, node = overheard(a, b, "--members")
    assert "over UDP" in node.screen
    assert (weights, tokens) == (0, 0)
    invitation = (a.folder / "run/invitation.txt").read_text().strip()
    assert invitation not in Path(f"/proc/{node.process.pid}/cmdline").read_text()


@pytest.mark.nightly
@pytest.mark.scalar_kernels
def test_the_line_of_an_open_cluster_shows_all(network: Network) -> None:
    weights, tokens, _ = overheard(network.add("a"), network.add("b"), "--open")
    assert weights > 50 and tokens > 50


@pytest.mark.nightly
@pytest.mark.scalar_kernels
def test_an_address_admits_nobody_and_an_invitation_only_a_guest(network: Network) -> None:
    a, b = network.add("a"), network.add("b")
    weights, tokens, node = overheard(a, b, "--port", 25520)
    assert "over TLS" in node.screen and "--members" in node.screen
    assert (weights, tokens) == (0, 0)
    for more in [], ["--open"]:
        stranger = b.run("node", "--join", f"{a.address}:25520", *more, status=USAGE)
        assert "admits only nodes with its keys" in stranger.screen


@pytest.mark.nightly
@pytest.mark.scalar_kernels
def test_only_the_owner_joins_and_watches_a_run_on_one_computer(estafette: Estafette) -> None:
    coordinator, run = train(estafette)
    join = join_line(coordinator)
    address = coordinator.until(
        lambda: re.search(r"dashboard (\S+)", coordinator.screen), "the dashboard"
    )[1]
    with urllib.request.urlopen(address) as page:
        assert page.status == 200
    with pytest.raises(urllib.error.HTTPError, match="401"):
        urllib.request.urlopen(address.partition("?")[0] + "history")

    other = ["setpriv", "--reuid", "65534", "--regid", "65534", "--clear-groups"]
    with tempfile.TemporaryDirectory() as home:
        Path(home).chmod(0o777)
        neighbour = Estafette(Path(home), [*other, "env", f"HOME={home}"])
        assert "admits only nodes with its keys" in neighbour.run(*join, status=USAGE).screen
    assert subprocess.run([*other, "ls", run.path], capture_output=True).returncode != 0

    until_pushed(estafette.start(*join, "--workers", 1), run)
