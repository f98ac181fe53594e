"""A second machine joins with one line, wherever it is, and whatever happens to it then."""

from __future__ import annotations

import re
import shutil
import signal
import subprocess
from pathlib import Path

import pytest

import samples
from joining import join_line, until_pushed, worker_of
from launcher import Command, settings
from machines import Machine, Network
from pretrained import Pretrained
from runs import RunFolder

INTERRUPTED = 130
CHECK_FAILED = 1
USAGE = 2
#: The loss of stories260K on the samples is below this, and that of other weights far above.
SAME_BASE = 4.0


class Run:
    """A tiny, endless fine-tune. Only nodes train, so it takes no core while a test waits."""

    def __init__(self, machine: Machine, *options: object) -> None:
        self.machine = machine
        self.folder = RunFolder(machine.folder / "run")
        samples.write_text(machine.folder / "text.txt")
        shutil.copytree(samples.STORIES, machine.folder / "base")
        keys: dict[str, object] = {
            "model.batch": 1, "model.context": 32, "evaluation.every": 1, "evaluation.batches": 1,
            "evaluation.sample": 0, "local-steps.count": 5, "management.port": 0,
            "local-steps.schedule": "auto",
        }
        self.train = machine.start(
            "train", "--model", "base", "--data", "text.txt", "--lora", "--tokens", 10**8,
            "--nodes-only", "--workers", 1, "--out", self.folder.path, *settings(keys), *options,
        )
        self.join = join_line(self.train)

    def doctor(self, machine: Machine, status: int) -> str:
        return machine.run("doctor", *self.join[1:], status=status).screen

    def until_pushed(self, node: Command) -> None:
        """Waits for new pushes of a node, which must have trained the run's model."""
        pushes = until_pushed(node, self.folder, 3, since=len(self.folder.metrics()))
        assert all(push["loss"] < SAME_BASE for push in pushes), node

    def until_left(self, worker: str, since: int) -> None:
        def left() -> bool:
            events = (m for m in self.folder.metrics()[since:] if m["type"] == "worker")
            return any(e["worker"] == worker and e["kind"] != "joined" for e in events)

        self.train.until(left, f"{worker} is given up")


def without_invitation(machine: Machine) -> list[object]:
    return ["--host", machine.address, "--port", 25520, "--open"]


def route(node: Command) -> str:
    """The way that a node says it has taken."""
    worker_of(node)
    return str(re.findall(r"joined .*, over (TLS|UDP)", node.screen)[-1])


def files_with(text: str, folder: Path) -> set[str]:
    found = subprocess.run(["grep", "-rlF", text, folder], stdout=subprocess.PIPE, text=True)
    return {Path(line).name for line in found.stdout.splitlines()}


def test_a_fine_tune_needs_one_command_one_option_and_no_copy_behind_a_router(
    network: Network, pretrained: Pretrained
) -> None:
    a, b = network.add("a", models=True), network.add("b", behind_router=True)
    samples.write_chats(a.folder / "chats.jsonl", 900)
    # The small model would be through with its data before the node has started.
    length = [] if pretrained.real else ["--epochs", "1000", "--set", "schedule.warmup=0"]
    train = a.start(
        "train", "--model", pretrained.on(a), "--data", "chats.jsonl", "--lora", "--invite", *length
    )
    command, option, invitation = join_line(train)
    assert (command, option) == ("node", "--join")
    assert not [file for file in b.folder.rglob("*") if file.is_file()]

    node = b.start(command, option, invitation)
    (run,) = map(RunFolder, a.folder.glob("runs/*/"))
    pushes = until_pushed(node, run, 3)
    assert route(node) == "TLS"
    assert "fetch" in node.screen
    # It goes on from what the first machine has learned, and so must have the same base.
    assert pushes[-1]["loss"] < run.pushes()[0]["loss"] - 0.5

    train.signal(signal.SIGINT)
    train.wait(INTERRUPTED)
    screens = {file.name for file in a.folder.glob("command-*.out")}
    assert files_with(invitation, a.folder) == {"invitation.txt", *screens}
    assert not files_with(invitation, b.folder)


@pytest.mark.nightly
@pytest.mark.scalar_kernels
def test_the_join_line_of_a_run_with_keys_names_them(network: Network) -> None:
    a, b = network.add("a"), network.add("b")
    a.run("keys", "create", "--host", a.address)
    a.run("keys", "add", "--host", b.address, "--out", "keys-b")
    run = Run(a, "--keys", "keys", "--host", a.address, "--port", 25520)
    keys = run.join.index("--keys") + 1
    shutil.copytree(a.folder / "keys-b", b.folder / "keys")
    run.until_pushed(b.start(*run.join[:keys], "keys", *run.join[keys + 1:]))


@pytest.mark.nightly
@pytest.mark.scalar_kernels
def test_doctor_fails_where_a_node_would_lack_the_data(network: Network) -> None:
    a, b = network.add("a"), network.add("b", behind_router=True)
    run = Run(a, "--invite", "--set", "files.serve-data=false")
    assert "--data" in run.doctor(b, CHECK_FAILED)


@pytest.mark.nightly
@pytest.mark.scalar_kernels
def test_a_node_behind_a_router_joins_and_both_screens_say_so(network: Network) -> None:
    a, b = network.add("a"), network.add("laptop", behind_router=True)
    run = Run(a, "--invite")
    node = b.start(*run.join, "--workers", 2)  # One more than the run is tuned for.
    run.until_pushed(node)
    assert route(node) == "TLS"
    node.until(lambda: re.search(r"rounds \d+ .* loss \d", node.screen), "its progress line")
    run.train.until(lambda: "worker-1 (laptop) joined" in run.train.screen, "it names the node")

    status = a.run("status", "--run", run.folder.path).screen
    assert "2 workers are active" in status and not re.search(r"\b2 of 1\b", status)

    node.signal(signal.SIGTERM)
    node.wait(None)
    run.train.until(lambda: "worker-1 (laptop) left" in run.train.screen, "it says who left")


@pytest.mark.scalar_kernels
@pytest.mark.nightly
def test_a_copy_that_differs_is_never_used_silently(network: Network) -> None:
    a, b = network.add("a"), network.add("b")
    run = Run(a, *without_invitation(a))
    # Neither file changes its size.
    copy = Path(shutil.copytree(samples.STORIES, b.folder / "base"))
    weights, tokenizer = copy / "model.safetensors", copy / "tokenizer.json"
    weights.write_bytes(weights.read_bytes()[:-500_000] + bytes(500_000))
    tokenizer.write_bytes(tokenizer.read_bytes().replace(b"Lily", b"Lucy"))

    refused = b.run(*run.join, "--base", "base", status=USAGE)
    assert weights.name in refused.screen
    assert not run.folder.pushes()

    # Without the option, the node finds the copy where the coordinator has its own.
    b.start_program("mkdir", a.folder).wait()
    b.start_program("mv", copy, a.folder).wait()
    node = b.start(*run.join, "--workers", 1)
    run.until_pushed(node)
    assert weights.name in node.screen and tokenizer.name in node.screen


@pytest.mark.nightly
@pytest.mark.parametrize("behind_router", [False, True], ids=["member", "guest"])
@pytest.mark.scalar_kernels
def test_a_laptop_comes_back_after_sleep_and_with_a_new_address(
    network: Network, behind_router: bool
) -> None:
    # The laptop has the lower address, which is what Akka's own rule would let survive.
    laptop, a = network.add("laptop", behind_router=behind_router), network.add("a")
    run = Run(a, "--invite", "--members")
    node = laptop.start(*run.join, "--workers", 1)
    run.until_pushed(node)
    assert route(node) == ("TLS" if behind_router else "UDP")

    before = len(run.folder.metrics())
    laptop.sleep()
    run.until_left(worker_of(node), before)
    laptop.wake()
    run.until_pushed(node)

    laptop.change_address()
    run.until_pushed(node)
    assert route(node) == ("TLS" if behind_router else "UDP")

    run.train.signal(signal.SIGINT)
    assert "--resume" in run.train.wait(INTERRUPTED).screen
    assert run.folder.checkpoints()


@pytest.mark.nightly
@pytest.mark.parametrize("invited", [True, False], ids=["invitation", "address"])
@pytest.mark.scalar_kernels
def test_a_node_takes_the_way_that_works(network: Network, invited: bool) -> None:
    a, office, vpn = network.add("a"), network.add("office"), network.add("vpn")
    office.drop_udp()
    vpn.limit_packets(1280)
    run = Run(a, *(["--invite", "--members"] if invited else without_invitation(a)))
    for machine, way in (office, "TLS"), (vpn, "UDP, packets of 1248 bytes"):
        node = machine.start(*run.join, "--workers", 1)
        run.until_pushed(node)
        assert f"as {worker_of(node)}, over {way}" in node.screen
        node.signal(signal.SIGTERM)
    if not invited:
        assert "1248" in run.doctor(vpn, 0)


@pytest.mark.nightly
@pytest.mark.scalar_kernels
def test_a_node_that_shares_memory_but_not_the_network_joins_as_a_member(network: Network) -> None:
    a, b = network.add("a", shared_shm=True), network.add("b", shared_shm=True)
    run = Run(a, "--invite", "--members")
    node = b.start(*run.join, "--workers", 1)
    run.until_pushed(node)
    assert route(node) == "UDP"
