"""Machines are paired once, and then join every run, wherever the coordinator is."""

from __future__ import annotations

import hashlib
import json
import os
import re
import shutil
import signal
import ssl
import subprocess
import time
from pathlib import Path

import pytest

import homes
import impostor
import samples
from joining import join_line
from launcher import Command, settings
from machines import Machine, Network
from pretrained import Pretrained
from runs import RunFolder

INTERRUPTED = 130
CANNOT_JOIN = 8
ENDLESS = ["--tokens", 10**8]
SHORT = ["--tokens", 640]
SMALL = settings({
    "model.batch": 1, "model.context": 32, "evaluation.every": 1, "evaluation.batches": 1,
    "evaluation.sample": 0, "local-steps.count": 5, "management.port": 0,
    "local-steps.schedule": "auto",
})


class Desktop:
    """A coordinator. Only nodes train, so a run that ends shows that they came."""

    def __init__(self, machine: Machine, pretrained: Pretrained = Pretrained(real=False)) -> None:
        self.machine = machine
        self.base = pretrained.on(machine)
        self.runs = 0

    def invite(self, *options: object) -> list[str]:
        return join_line(self.machine.run("machines", "invite", *options))

    def train(self, *options: object, seed: int | None = None) -> Command:
        """Each run has other data, unless the seed is the same."""
        self.runs += 1
        self.run = RunFolder(self.machine.folder / f"run-{self.runs}")
        self.text = samples.write_text(
            self.machine.folder / f"text-{self.runs}.txt", seed=self.runs if seed is None else seed
        )
        self.command = self.machine.start(
            "train", "--model", self.base, "--data", self.text, "--lora", "--nodes-only",
            "--workers", 1, "--out", self.run.path, *SMALL, *options,
        )
        return self.command

    def until_pushed(self, *machines: Machine) -> float:
        """Waits until each of them has joined from now on and pushed; returns the seconds."""
        since, began = len(self.run.metrics()), time.monotonic()

        def pushed() -> bool:
            hosts = {
                m["worker"]: m["machine"]["host"] for m in self.run.metrics() if "machine" in m
            }
            seen = {hosts.get(push["worker"]) for push in self.run.pushes(since)}
            return seen >= {machine.name for machine in machines}

        self.command.until(pushed, "all have pushed")
        return time.monotonic() - began

    def stop(self) -> None:
        self.command.signal(signal.SIGINT)
        self.command.wait(INTERRUPTED)


def pair(machine: Machine, line: list[str], *options: object) -> Command:
    node = machine.start(*line, *options)
    node.until(lambda: "waiting " in node.screen, "it waits")
    return node


def children(node: Command) -> list[str]:
    pgrep = ["pgrep", "-P", str(node.process.pid)]
    return subprocess.run(pgrep, stdout=subprocess.PIPE, text=True).stdout.split()


def until_idle(node: Command) -> None:
    node.until(lambda: re.search(r"waiting +for the next run\n$", node.stdout), "it waits again")
    assert not children(node), "a run's memory is that of its process"


def stored(machine: Machine) -> dict[str, str]:
    return dict(json.loads((machine.home / ".config/estafette/pairing.json").read_text()))


@pytest.mark.scalar_kernels
def test_a_machine_that_starts_before_its_line_is_written_pairs_and_trains(
    network: Network
) -> None:
    desktop, laptop = Desktop(network.add("desktop")), network.add("laptop")
    file = laptop.folder / "line.txt"
    node = pair(laptop, ["node", "--join", f"file:{file}", "--stay"], "--workers", 1)
    (line,) = (word for word in desktop.invite() if word.startswith("est1"))
    file.write_text(line)
    desktop.train(*SHORT, "--machines").wait()
    until_idle(node)
    assert "line" not in stored(laptop)
    assert line[-20:] not in node.screen


@pytest.mark.nightly
@pytest.mark.parametrize("runs", [2, 3])
def test_waiting_machines_join_each_run_until_they_are_removed(
    network: Network, pretrained: Pretrained, runs: int
) -> None:
    desktop = Desktop(network.add("desktop", models=pretrained.real), pretrained)
    laptop, mini = network.add("laptop", behind_router=True), network.add("mini")
    line = desktop.invite()
    nodes = [pair(laptop, line, "--workers", 1),
             pair(mini, line, "--threads", 1, "--memory", "3GB")]
    for _ in range(runs - 1):
        desktop.train(*SHORT, "--machines", "--set", "workers.await-nodes=2").wait()
        for node in nodes:
            until_idle(node)
    assert stored(laptop)["invitation"] != stored(mini)["invitation"]
    assert "line" not in stored(laptop)

    # A reboot, after which nothing but the command is needed.
    mini.signal(signal.SIGKILL)
    rebooted = pair(mini, ["node"])
    desktop.train(*ENDLESS, "--machines")
    desktop.until_pushed(laptop, mini)
    assert "1 worker with 1 thread" in rebooted.screen
    for screen in nodes[0].screen, nodes[1].screen + rebooted.screen:
        assert screen.count("fetched   the model") == 1
        assert screen.count("fetched   the data") == runs

    desktop.machine.run("machines", "remove", "laptop")
    assert "has removed this machine" in nodes[0].wait(CANNOT_JOIN).screen
    shutil.rmtree(laptop.home / ".config")
    received, _ = laptop.traffic()
    assert "has removed this machine" in laptop.run(*line, status=CANNOT_JOIN).screen
    assert laptop.traffic()[0] - received < 20_000
    desktop.until_pushed(mini)
    rebooted.signal(signal.SIGINT)
    assert "left the run" in rebooted.wait(INTERRUPTED).screen
    desktop.stop()
    (row,) = desktop.machine.run("machines").stdout.splitlines()[1:]
    assert re.fullmatch(r" +mini +1 core.* \d{4}-\d\d-\d\d \d\d:\d\d +\S.* tokens/s +\w{8}", row)


@pytest.mark.nightly
def test_only_a_run_that_is_asked_to_listens_and_invitations_work_beside(network: Network) -> None:
    desktop = Desktop(network.add("desktop"))
    laptop, guest = network.add("laptop"), network.add("guest")
    node = pair(laptop, desktop.invite())
    guest.start(*join_line(desktop.train(*ENDLESS, "--invite")))
    desktop.until_pushed(guest)
    assert "no run is found" in laptop.run("doctor").screen
    assert "joined" not in node.screen
    desktop.stop()
    desktop.command = desktop.machine.start(
        "train", "--resume", "--machines", "--nodes-only", "--out", desktop.run.path
    )
    desktop.until_pushed(laptop, guest)
    assert "admits this machine" in laptop.run("doctor").screen


@pytest.mark.nightly
def test_a_waiting_machine_follows_its_owner_and_outlives_its_nodes(network: Network) -> None:
    desktop, laptop = Desktop(network.add("desktop")), network.add("laptop")
    node = pair(laptop, desktop.invite(), "--memory", "10MB")
    train = desktop.train(*ENDLESS, "--machines")
    until_idle(node)
    train.until(lambda: "failed to join: laptop" in train.screen, "it says why")
    desktop.stop()

    unit = laptop.run(*desktop.invite(), "--memory", "3GB", "--service").stdout
    (laptop.folder / "estafette.service").write_text(unit)
    assert "est1" not in unit
    if shutil.which("systemd-analyze"):
        verify = laptop.start_program("systemd-analyze", "verify", "./estafette.service")
        assert verify.wait().screen == ""
    desktop.train(*ENDLESS, "--machines")
    desktop.until_pushed(laptop)
    os.kill(int(*children(node)), signal.SIGKILL)
    node.until(lambda: node.screen.count("joined    run") > 2, "it is back")
    assert "laptop-2" not in desktop.machine.run("machines").stdout
    desktop.stop()
    until_idle(node)
    (laptop.home / ".config/estafette/pairing.json").unlink()
    assert "the pairing has ended" in node.wait(CANNOT_JOIN).screen


@pytest.mark.nightly
def test_machines_find_a_coordinator_that_has_a_new_address(network: Network) -> None:
    desktop = Desktop(network.add("desktop"))
    machines = [network.add("laptop"), network.add("mini")]
    line = desktop.invite()
    nodes = [pair(machine, line) for machine in machines]
    desktop.train(*ENDLESS, "--machines")
    desktop.until_pushed(*machines)
    desktop.machine.change_address()
    time.sleep(1)  # For the pushes that were under way.
    print(f"during a run: back after {1 + desktop.until_pushed(*machines):.1f} s")
    assert "no longer at 10.77.0.1, but at 10.77.0.51" in desktop.command.screen
    assert not any("waiting   for this run" in node.screen for node in nodes), "they reloaded"
    desktop.stop()

    desktop.machine.change_address()
    desktop.train(*ENDLESS, "--machines")
    print(f"between runs: back {desktop.until_pushed(*machines):.1f} s after `train` was typed")
    assert "no longer at 10.77.0.51, but at 10.77.0.101" in desktop.command.screen

    # The coordinator's machine is rebooted.
    desktop.machine.signal(signal.SIGKILL)
    desktop.train(*ENDLESS, "--machines")
    print(f"after a crash: back {desktop.until_pushed(*machines):.1f} s after `train` was typed")


@pytest.mark.nightly
def test_a_name_leads_to_the_coordinator_where_mdns_does_not(network: Network) -> None:
    desktop = Desktop(network.add("desktop"))
    laptop = network.add("laptop", behind_router=True)
    pair(laptop, desktop.invite())
    desktop.machine.change_address()
    homes.shell(laptop, f"echo {desktop.machine.address} desktop >>/etc/hosts")
    desktop.train(*SHORT, "--machines").wait()


@pytest.mark.nightly
@pytest.mark.parametrize("direct", ["never", "private"])
def test_an_invited_node_finds_a_run_that_has_a_new_address(network: Network, direct: str) -> None:
    desktop, laptop = Desktop(network.add("desktop")), network.add("laptop")
    train = desktop.train(*ENDLESS, "--invite", "--members", "--set", f"gateway.direct={direct}")
    laptop.start(*join_line(train))
    desktop.until_pushed(laptop)
    desktop.machine.change_address()
    time.sleep(1)
    print(f"gateway.direct={direct}: back after {1 + desktop.until_pushed(laptop):.1f} s")
    assert "no longer at 10.77.0.1, but at 10.77.0.51" in train.screen
    assert "10.77.0.51:" in desktop.machine.run("invite", "--run", desktop.run.path).screen


@pytest.mark.nightly
def test_an_impostor_that_answers_by_mdns_learns_nothing(network: Network) -> None:
    desktop = Desktop(network.add("desktop"))
    laptop, other = network.add("laptop"), network.add("other")
    node = pair(laptop, desktop.invite())
    desktop.machine.change_address()
    certificate = (desktop.machine.home / ".config/estafette/machines/tls.crt").read_text()
    name = "estafette-" + hashlib.sha256(ssl.PEM_cert_to_DER_cert(certificate)).hexdigest()[:8]
    other.run("machines", "invite")
    own = other.home / ".config/estafette/machines"
    fake = other.start_program(
        "python3", impostor.__file__, name, other.address, homes.PORT,
        own / "tls.crt", own / "tls.key",
    )
    fake.until(lambda: fake.stdout.count(f"refused by {laptop.address}") >= 2, "it is dialed")
    desktop.train(*SHORT, "--machines").wait()
    assert "paired    as laptop" in node.screen
    assert "heard" not in fake.stdout


@pytest.mark.nightly
def test_two_homes_train_through_an_ssh_tunnel_that_breaks(network: Network) -> None:
    desktop = Desktop(network.add("desktop", behind_router=True))
    friends = [network.add(name, behind_router=True) for name in ("anna", "bo")]
    vps = network.add("vps")
    homes.serve_ssh(vps, desktop.machine, *friends)
    packets = vps.folder / "packets"
    homes.capture(vps, packets)
    homes.open_tunnel(desktop.machine)
    line = desktop.invite("--host", homes.NAME)
    for friend in friends:
        pair(friend, line, "--workers", 1)
    whole = ["--epochs", 0.2, "--machines", "--set", "workers.await-nodes=2"]
    desktop.train(*whole, seed=0).wait()
    tokens = desktop.run.summary()["tokens"]

    train = desktop.train(*whole, seed=0)
    desktop.until_pushed(*friends)
    desktop.machine.cut()
    train.until(lambda: len(re.findall(r"\) (left|lost)", train.screen)) == 2, "both are lost")
    desktop.machine.mend()
    train.wait()
    assert "rejoined" in train.screen
    assert desktop.run.summary()["tokens"] == tokens

    seen = packets.read_bytes()
    weights = (samples.STORIES / "model.safetensors").read_bytes()
    assert b"SSH-2.0" in seen and len(seen) > 2 * len(weights)
    for plain in b"Bearer", b"/v1/", desktop.text.read_bytes()[:24], weights[-5000:][:24]:
        assert plain not in seen


@pytest.mark.nightly
def test_two_homes_train_through_wireguard(network: Network) -> None:
    desktop = Desktop(network.add("desktop", behind_router=True))
    anna = network.add("anna", behind_router=True)
    assert "another home needs a VPN" in desktop.machine.run("doctor").screen
    homes.join_by_wireguard(network.add("vps"), desktop.machine, anna)
    assert "10.99.0.1 is in a VPN (wg0)" in desktop.machine.run("doctor").screen
    pair(anna, desktop.invite())
    desktop.train(*SHORT, "--machines").wait()
    explained = anna.run("doctor").screen
    assert "10.99.0.1:25444 is in this machine's VPN (wg0)" in explained
    assert "192.168.1.2:25444 is private, in another network" in explained


@pytest.mark.nightly
def test_a_paired_machine_is_a_member_only_if_both_owners_ask(network: Network) -> None:
    desktop = Desktop(network.add("desktop"))
    mini, laptop = network.add("mini"), network.add("laptop")
    line = desktop.invite()
    willing = pair(mini, line, "--route", "direct", "--workers", 1)
    other = pair(laptop, line, "--workers", 1)

    desktop.train(*ENDLESS, "--machines", "--set", "gateway.machines-direct=true")
    desktop.until_pushed(mini, laptop)
    assert re.search("joined .*, over UDP", willing.screen)
    assert re.search("joined .*, over TLS", other.screen) and "over UDP" not in other.screen
    desktop.stop()
    until_idle(willing)

    desktop.train(*ENDLESS, "--machines")
    willing.until(lambda: "gateway.machines-direct=true" in willing.screen, "it says what it needs")
    assert willing.screen.count("over UDP") == 1


@pytest.mark.nightly
def test_every_trial_of_a_sweep_has_the_machines(network: Network) -> None:
    desktop, laptop = Desktop(network.add("desktop")), network.add("laptop")
    node = pair(laptop, desktop.invite())
    desktop.machine.run(
        "sweep", "--real", "--machines", "--range", "inner.rate=log:1e-4..1e-3", "--trials", 3,
        "--model", desktop.base, "--data", samples.write_text(desktop.machine.folder / "text.txt"),
        "--lora", "--workers", 1, "--tokens", 6400, "--out", "sweep", *SMALL,
    )
    until_idle(node)
    assert len(re.findall(r"trained +[1-9]", node.screen)) == 3, node


@pytest.mark.nightly
def test_a_node_after_twenty_runs_is_as_after_the_first(network: Network) -> None:
    desktop, laptop = Desktop(network.add("desktop")), network.add("laptop")
    node = pair(laptop, desktop.invite())
    process = Path(f"/proc/{node.process.pid}")

    def held() -> tuple[int, int]:
        """Kilobytes and open files; the least of a few moments, as it dials now and then."""
        moments = []
        for _ in range(10):
            kilobytes = int((process / "status").read_text().split("VmRSS:")[1].split()[0])
            moments.append((kilobytes, len(list((process / "fd").iterdir()))))
            time.sleep(0.3)
        return min(m[0] for m in moments), min(m[1] for m in moments)

    def processor_seconds() -> float:
        user, system = (process / "stat").read_text().rpartition(")")[2].split()[11:13]
        return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")

    after, delays = [], []
    for number in range(20):
        train = desktop.train(*SHORT, "--machines")
        join_line(train)
        listens = time.monotonic()
        train.until(lambda: ") joined" in train.screen, "the node has joined")
        delays.append(time.monotonic() - listens)
        train.wait()
        until_idle(node)
        after += [held()] if number in (0, 19) else []
    before = processor_seconds()
    time.sleep(60)
    print(f"kB and files: {after}; joined after {min(delays):.1f} to {max(delays):.1f} s;"
          f" a minute of waiting takes {processor_seconds() - before:.2f} s of a core")
    assert after[1][0] <= 1.1 * after[0][0]
    assert after[1][1] <= after[0][1]


def until_said(command: Command, pattern: str) -> None:
    command.until(lambda: re.search(pattern, command.screen), f"it says {pattern}", timeout=90)


def listed(desktop: Desktop) -> list[str]:
    rows = desktop.machine.run("machines").stdout
    return re.findall(r"^  (\S+) .* [0-9a-f]{8}$", rows, re.MULTILINE)


@pytest.mark.nightly
def test_an_outdated_copy_gives_way_and_own_data_is_counted(network: Network) -> None:
    desktop, laptop = Desktop(network.add("desktop")), network.add("laptop")
    copy = samples.write_text(laptop.folder / "copy.txt", seed=1)
    node = pair(laptop, desktop.invite(), "--data", copy)
    for _ in range(2):
        train = desktop.train(*SHORT, "--machines").wait()
        assert "; the run's data" in train.screen and "were not on" not in train.screen, train
        until_idle(node)
    assert node.screen.count("fetched   the data") == 1 and "an earlier run's" in node.screen

    samples.write_text(copy, seed=99)
    train = desktop.train(*SHORT, "--machines").wait()
    assert "20 of 20 steps (100.0 %) were not on the run's data" in train.screen, train
    assert desktop.run.summary()["other_data_steps"] == {"laptop": 20}


@pytest.mark.nightly
def test_no_line_that_a_removed_machine_has_had_admits_it(network: Network) -> None:
    desktop, laptop = Desktop(network.add("desktop")), network.add("laptop")
    lines = [desktop.invite(), desktop.invite()]
    desktop.train(*ENDLESS, "--machines")
    for line in lines:
        until_said(pair(laptop, line), "paired    as laptop\n  joining")
        laptop.close()
    desktop.machine.run("machines", "remove", "laptop")
    time.sleep(2)  # The run reads the register once a second.
    for line in lines:
        assert "has removed" in laptop.start(*line).wait(CANNOT_JOIN, timeout=30).screen

    brief = desktop.invite("--expires", "1s")
    desktop.invite()
    desktop.invite("--expires", "never")
    time.sleep(1)
    assert "the invitation has expired" in laptop.run(*brief, status=CANNOT_JOIN).screen
    shown = desktop.machine.run("machines").stdout
    assert [shown.count(s) for s in ("expired on", "machines until", "machines;")] == [1, 1, 1]


@pytest.mark.nightly
def test_twins_are_reported_and_each_can_be_paired(network: Network) -> None:
    desktop = Desktop(network.add("desktop"))
    laptop, clone = network.add("laptop"), network.add("clone")
    original = pair(laptop, desktop.invite(), "--threads", 1)
    train = desktop.train(*ENDLESS, "--machines")
    desktop.until_pushed(laptop)
    shutil.copytree(laptop.home / ".config", clone.home / ".config")
    pair(clone, ["node"])
    desktop.until_pushed(clone)
    desktop.stop()
    reports = train.screen, desktop.machine.run("machines").stdout

    clone.close()
    pair(clone, desktop.invite())
    until_said(desktop.train(*ENDLESS, "--machines"), "clone is paired now")
    assert listed(desktop) == ["laptop", "clone"], (reports, original.screen)
    assert all("2 machines (clone, laptop) use the secret of laptop" in r for r in reports)
    desktop.until_pushed(laptop, clone)
    assert "once had the secret" in desktop.machine.run("machines", "remove", "clone").stdout
    assert listed(desktop) == ["laptop"]


@pytest.mark.nightly
def test_both_sides_say_why_they_wait_after_a_new_certificate(network: Network) -> None:
    desktop, laptop = Desktop(network.add("desktop")), network.add("laptop")
    node = pair(laptop, desktop.invite())
    shutil.rmtree(desktop.machine.home / ".config")
    desktop.invite()
    train = desktop.train(*SHORT, "--machines")
    until_said(node, "another certificate .* a new invitation")
    until_said(train, "waiting   for a worker to join")
    desktop.machine.cut()
    until_said(node, "waiting   for the coordinator to answer: .*10.77.0.1")


@pytest.mark.nightly
@pytest.mark.parametrize("options, said", [
    ("--set workers.await-nodes=3", "more nodes to join: the run has 2 of 3"),
    ("--set strategy=gossip --set workers.count=3", "all of its --workers 3, and has 2"),
    ("--set strategy=sync", r"the next step or push of worker-\d \(mini\) \("),
])
def test_a_run_says_for_whom_it_waits(network: Network, options: str, said: str) -> None:
    desktop = Desktop(network.add("desktop"))
    laptop, mini = network.add("laptop"), network.add("mini")
    line = desktop.invite()
    for machine in laptop, mini:
        pair(machine, line, "--threads", 1)
    train = desktop.train(*ENDLESS, "--machines", *options.split())
    if "sync" in options:
        desktop.until_pushed(laptop, mini)
        mini.sleep()
    until_said(train, said)


@pytest.mark.nightly
def test_two_runs_that_start_at_once_take_turns(network: Network) -> None:
    desktop, laptop = Desktop(network.add("desktop")), network.add("laptop")
    line = desktop.invite()
    late = desktop.train(*SHORT, "--machines")
    until_said(late, "can join at port")
    late.signal(signal.SIGSTOP)  # It has found the port free, and is seconds from taking it.
    first = desktop.train(*ENDLESS, "--machines")
    until_said(first, "dashboard")
    pair(laptop, line)
    desktop.until_pushed(laptop)
    late.signal(signal.SIGCONT)
    until_said(late, "another run or program has port 25444")
    desktop.stop()
    assert "port 25444 is free now" in late.wait().screen


@pytest.mark.nightly
def test_a_machine_joins_when_its_disk_has_room_again(network: Network) -> None:
    desktop, laptop = Desktop(network.add("desktop")), network.add("laptop")
    files = laptop.home / ".cache/estafette/files"
    files.mkdir(parents=True)
    homes.shell(laptop, f"mount -t tmpfs -o size=100k tmpfs {files}")
    node = pair(laptop, desktop.invite())
    train = desktop.train(*SHORT, "--machines")
    until_said(train, "failed to join: laptop: the disk")
    homes.shell(laptop, f"mount -o remount,size=2g {files}")
    until_said(node, "(?s)waiting   for room on this machine.*joined")
    train.wait()


@pytest.mark.nightly
def test_a_killed_coordinator_leaves_nothing_in_shared_memory(network: Network) -> None:
    desktop, laptop = Desktop(network.add("desktop")), network.add("laptop")
    node = pair(laptop, desktop.invite(), "--set", "cluster.rejoin-within=2s")
    shared = Path(f"/proc/{node.process.pid}/root/dev/shm")
    desktop.train(*ENDLESS, "--machines", "--set", "exchange.codec=1-bit")
    desktop.until_pushed(laptop)
    assert list(shared.iterdir())
    desktop.machine.signal(signal.SIGKILL)
    until_said(node, "waiting   for this run or the next")
    node.until(lambda: not list(shared.iterdir()), f"{os.listdir(shared)} are gone", timeout=30)


@pytest.mark.nightly
def test_a_resumed_run_leaves_the_steps_to_its_nodes_as_before(network: Network) -> None:
    desktop, laptop = Desktop(network.add("desktop")), network.add("laptop")
    pair(laptop, desktop.invite(), "--workers", 1)
    first = desktop.train(*ENDLESS, "--machines")
    desktop.until_pushed(laptop)
    desktop.stop()
    desktop.command = desktop.machine.start("train", "--resume", "--out", desktop.run.path)
    desktop.until_pushed(laptop)
    desktop.stop()
    assert len(desktop.run.summary()["worker_steps"]) == 1, desktop.command
    for train in first, desktop.command:
        assert f"train --resume --out {desktop.run.path} --nodes-only\n" in train.screen


@pytest.mark.nightly
def test_a_machine_with_a_new_address_is_not_taken_for_another(network: Network) -> None:
    desktop, laptop = Desktop(network.add("desktop")), network.add("laptop")
    pair(laptop, desktop.invite())
    train = desktop.train(*ENDLESS, "--machines")
    desktop.until_pushed(laptop)
    laptop.change_address()
    until_said(train, "rejoined")
    assert "another node" not in train.screen, train


@pytest.mark.nightly
def test_a_limit_without_its_unit_is_not_stored(network: Network) -> None:
    desktop, laptop = Desktop(network.add("desktop")), network.add("laptop")
    refused = laptop.start(*desktop.invite(), "--memory", 4).wait(2, timeout=30)
    assert "--memory 4 (expected a size" in refused.screen
    assert not (laptop.home / ".config").exists()


@pytest.mark.nightly
def test_a_machine_gets_no_test_split_of_plain_text(network: Network) -> None:
    desktop, laptop = Desktop(network.add("desktop")), network.add("laptop")
    pair(laptop, desktop.invite())
    (folder := desktop.machine.folder / "set").mkdir()
    samples.write_text(folder / "train.txt", seed=7)
    samples.write_text(folder / "test.txt", seed=8)
    desktop.train(*SHORT, "--machines", "--data", folder).wait()
    fetched = [file.name for file in laptop.home.glob(".cache/estafette/files/*/content/**/*")]
    assert "estafette.samples" in fetched and "test.txt" not in fetched
