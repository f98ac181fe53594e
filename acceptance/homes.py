"""What lies between two homes: a rented machine with a real SSH server, or WireGuard."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest

from launcher import Command
from machines import Machine

#: Debian keeps sshd out of the PATH.
SSHD = shutil.which("sshd") or shutil.which("sshd", path="/usr/sbin")
NAME = "vps.example.org"
PORT = 25444


def require(*programs: str | None) -> None:
    if not all(program and shutil.which(program) for program in programs):
        pytest.fail("this needs Debian's openssh-server, wireguard-tools and wireguard-go")


def shell(machine: Machine, script: str) -> str:
    return machine.start_program("sh", "-ec", script).wait().stdout.strip()


def serve_ssh(vps: Machine, client: Machine, *others: Machine) -> None:
    """Starts sshd, at which `ssh` logs in from the client. All know the server's name."""
    require(SSHD)
    shell(client, "ssh-keygen -q -t ed25519 -N '' -f key")
    shutil.copy(client.folder / "key.pub", vps.folder / "authorized_keys")
    (vps.folder / "sshd_config").write_text(
        f"HostKey {vps.folder}/key\nAuthorizedKeysFile {vps.folder}/authorized_keys\n"
        "StrictModes no\nPidFile none\nGatewayPorts clientspecified\nClientAliveInterval 3\n"
    )
    shell(vps, "ssh-keygen -q -t ed25519 -N '' -f key; mount -t tmpfs run /run; mkdir /run/sshd")
    sshd = vps.start_program(SSHD, "-D", "-e", "-f", vps.folder / "sshd_config")
    sshd.until(lambda: "listening" in sshd.screen, "it listens")
    # ssh finds its own folder without asking HOME, and that is the developer's.
    (client.folder / "ssh_config").write_text(
        f"IdentityFile {client.folder}/key\nUserKnownHostsFile {client.folder}/known_hosts\n"
        "StrictHostKeyChecking accept-new\nBatchMode yes\nLogLevel error\n"
    )
    wrapper = client.home / "bin/ssh"
    wrapper.parent.mkdir()
    wrapper.write_text(
        f'#!/bin/sh\nexec {shutil.which("ssh")} -F {client.folder}/ssh_config "$@"\n'
    )
    wrapper.chmod(0o755)
    for machine in (client, *others):
        shell(machine, f"echo {vps.address} {NAME} >>/etc/hosts")


def open_tunnel(client: Machine) -> Command:
    """As the guide does: ssh is started again whenever it ends."""
    return client.start_program("sh", "-c", (
        f"while :; do ssh -N -R '*:{PORT}:localhost:{PORT}' -o ExitOnForwardFailure=yes"
        f" -o ServerAliveInterval=3 {NAME}; sleep 1; done"
    ))


def join_by_wireguard(hub: Machine, *members: Machine) -> None:
    """The n-th member gets 10.99.0.n. They reach each other only through the hub."""
    require("wg", "wireguard-go")
    keys = {machine: _wg("genkey") for machine in (hub, *members)}
    for number, machine in [(254, hub), *enumerate(members, 1)]:
        (machine.folder / "wg.key").write_text(keys[machine])
        shell(machine, "mount -t tmpfs run /run")
        daemon = machine.start_program("wireguard-go", "--foreground", "wg0")
        daemon.until(
            lambda: machine.start_program("wg", "show", "wg0").wait(None).process.returncode == 0,
            "it has its interface",
        )
        shell(machine, "wg set wg0 private-key wg.key listen-port 51820;"
                       f" ip addr add 10.99.0.{number}/24 dev wg0; ip link set wg0 up")
    shell(hub, "echo 1 >/proc/sys/net/ipv4/ip_forward")
    for number, machine in enumerate(members, 1):
        shell(hub, f"wg set wg0 peer {_wg('pubkey', keys[machine])} allowed-ips 10.99.0.{number}")
        shell(machine, f"wg set wg0 peer {_wg('pubkey', keys[hub])} allowed-ips 10.99.0.0/24"
                       f" endpoint {hub.address}:51820 persistent-keepalive 5")


def _wg(command: str, given: str = "") -> str:
    return subprocess.run(
        ["wg", command], input=given, stdout=subprocess.PIPE, text=True, check=True
    ).stdout.strip()


def capture(machine: Machine, file: Path) -> Command:
    """Writes all packets that pass the machine to a file."""
    script = (
        "import socket, sys\n"
        "wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))\n"
        "wire.setsockopt(socket.SOL_SOCKET, 33, 1 << 26)  # SO_RCVBUFFORCE\n"
        "print('capturing', flush=True)\n"
        "with open(sys.argv[1], 'wb', buffering=0) as out:\n"
        "    while True: out.write(wire.recv(1 << 17))\n"
    )
    command = machine.start_program("python3", "-c", script, file)
    command.until(lambda: "capturing" in command.stdout, "it captures")
    return command
