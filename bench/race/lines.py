"""Machines on shaped lines: network namespaces around a bridge that leads nowhere else."""

from __future__ import annotations

import contextlib
import os
import subprocess
from collections.abc import Iterator

INTERFACE = "race"
"""The name of each machine's interface, and the start of those of the others."""
_NUMBER = "ESTAFETTE_RACE_MACHINE"
_MACHINE = "mount -t tmpfs tmpfs /dev/shm && echo && exec sleep infinity"


def address(machine: int) -> str:
    return f"10.78.0.{machine + 1}"


def own_number() -> int:
    """Returns the number of the machine on which this process runs."""
    return int(os.environ.get(_NUMBER, 0))


@contextlib.contextmanager
def machines(count: int, bytes_per_second: float) -> Iterator[list[list[str]]]:
    """Gives the words that run a command on each machine.

    The first machine is this process's namespace, and has no limit. Each other one has a line with
    that speed in both directions.
    """
    # A fast line needs a burst that lasts from one tick of the kernel's clock to the next.
    burst = max(2048, round(bytes_per_second / 250))
    shaping = f"root tbf rate {round(8 * bytes_per_second)}bit burst {burst} latency 400ms"
    with contextlib.ExitStack() as stack:
        _run(f"ip link add {INTERFACE} type bridge")
        stack.callback(_run, f"ip link delete {INTERFACE}")
        _connect(0, "")
        prefixes: list[list[str]] = [[]]
        for machine in range(1, count):
            words = ["unshare", "--net", "--mount", "sh", "-c", _MACHINE]
            holder = stack.enter_context(subprocess.Popen(words, stdout=subprocess.PIPE))
            stack.callback(holder.kill)
            if not (holder.stdout and holder.stdout.readline()):
                raise RuntimeError("no namespace can be made for a machine")
            port, there = f"{INTERFACE}-{machine}", f"nsenter --target {holder.pid} --net"
            _run(f"ip link add {port} type veth peer name {INTERFACE} netns {holder.pid}")
            stack.callback(_run, f"ip link delete {port}")
            _run(f"ip link set {port} master {INTERFACE} up")
            _connect(machine, there)
            _run(f"tc qdisc add dev {port} {shaping}")
            _run(f"{there} tc qdisc add dev {INTERFACE} {shaping}")
            prefixes.append([*there.split(), "--mount", "--wd=.", "env", f"{_NUMBER}={machine}"])
        yield prefixes


def _connect(machine: int, there: str) -> None:
    _run(f"{there} ip address add {address(machine)}/24 dev {INTERFACE}")
    _run(f"{there} ip link set {INTERFACE} up")
    _run(f"{there} ip link set lo up")


def _run(command: str) -> None:
    subprocess.run(command.split(), check=True)
