"""Machines for tests: network namespaces on one bridge, each with its own disk and /dev/shm."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from launcher import Estafette


class Machine(Estafette):
    """Runs the launcher on a machine that sees no other machine's files."""

    def __init__(self, address: str, disk: Path, holder: int) -> None:
        super().__init__(disk, ["nsenter", f"--target={holder}", "--mount", "--net", "--wd"])
        self.address = address


class Network:
    """Makes machines. Nothing outside their namespaces is changed."""

    def __init__(self, folder: Path) -> None:
        if os.geteuid() != 0 or not shutil.which("ip"):
            pytest.skip("network namespaces need root and the program ip")
        self._disks = folder / "disks"
        self._hub = f"estafette-{os.getpid()}"
        self._namespaces: list[str] = []
        self._holders: list[subprocess.Popen[bytes]] = []
        self._machines: list[Machine] = []
        self._add_namespace(self._hub)
        _ip(self._hub, "link add bridge type bridge")
        _ip(self._hub, "link set bridge up")

    def add(self, name: str) -> Machine:
        namespace = f"{self._hub}-{name}"
        address = f"10.77.0.{len(self._machines) + 1}"
        self._add_namespace(namespace)
        _ip(namespace, f"link add eth0 type veth peer name port-{name} netns {self._hub}")
        _ip(self._hub, f"link set port-{name} master bridge up")
        _ip(namespace, f"addr add {address}/24 dev eth0")
        _ip(namespace, "link set lo up")
        _ip(namespace, "link set eth0 up")
        disk = self._disks / name
        disk.mkdir(parents=True)
        # An empty file system hides all disks; the machine's own is put back from the shell's
        # working directory. The process keeps these mounts alive.
        mounts = (
            'mount -t tmpfs tmpfs /dev/shm && mount -t tmpfs tmpfs "${1%/*}" && mkdir "$1"'
            ' && mount --no-canonicalize --bind . "$1" && cd "$1" && echo up && exec cat'
        )
        holder = subprocess.Popen(
            ["ip", "netns", "exec", namespace, "unshare", "--mount", "sh", "-c", mounts, "sh",
             str(disk)],
            cwd=disk, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
        )
        self._holders.append(holder)
        assert holder.stdout and holder.stdout.readline() == b"up\n", f"no disk for {name}"
        self._machines.append(Machine(address, disk, holder.pid))
        return self._machines[-1]

    def _add_namespace(self, name: str) -> None:
        subprocess.run(["ip", "netns", "add", name], check=True)
        self._namespaces.append(name)

    def close(self) -> None:
        for machine in self._machines:
            machine.close()
        for holder in self._holders:
            holder.communicate()
        for name in self._namespaces:
            subprocess.run(["ip", "netns", "del", name], check=True)


def _ip(namespace: str, command: str) -> None:
    subprocess.run(["ip", "-n", namespace, *command.split()], check=True)
