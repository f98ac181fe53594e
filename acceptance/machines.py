"""Machines for tests: network namespaces with their own name, disk, home and /dev/shm.

All are plugged into one bridge, directly or through a masquerading router of their own:

    a 10.77.0.1 ---- bridge ---- 10.77.0.2 router 192.168.2.1 ---- 192.168.2.2 b
"""

from __future__ import annotations

import itertools
import json
import os
import shutil
import signal
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

import delay_line
from launcher import Estafette
from memory_limit import MemoryLimit

LAN = "10.77.0"
#: The bridge's own address. As the default route it swallows what is meant for other networks.
NOWHERE = f"{LAN}.254"
#: Bytes of Ethernet, IP and TCP with timestamps in each packet.
HEADERS = 66
_NETWORKS = itertools.count()

# An empty file system hides all disks; the machine's own is put back from the shell's working
# directory. The process keeps these mounts alive.
_BOOT = """
set -e
[ "$2" = shared ] || mount -t tmpfs tmpfs /dev/shm
mount -t tmpfs tmpfs "${1%/*}"
mkdir "$1"
mount --no-canonicalize --bind . "$1"
hostname "${1##*/}"
printf '127.0.0.1 localhost\\n127.0.1.1 %s\\n' "${1##*/}" >"${1%/*}/.hosts"
echo nameserver 127.0.0.1 >"${1%/*}/.resolv.conf"
mount --bind "${1%/*}/.hosts" /etc/hosts
[ ! -e /etc/resolv.conf ] || mount --bind "${1%/*}/.resolv.conf" /etc/resolv.conf
cd "$1"
echo up
exec cat
"""


def available() -> bool:
    return os.geteuid() == 0 and all(map(shutil.which, ["ip", "tc", "nft"]))


@dataclass(frozen=True)
class Link:
    """A machine's line to the bridge. The rate holds in each direction, and includes headers."""

    megabits: float
    round_trip_ms: float
    #: A packet that would have to wait longer is dropped.
    queue_ms: float = 100
    #: The share of packets that vanish at random, in each direction.
    loss: float = 0


@dataclass(frozen=True)
class Namespace:
    name: str

    def run(self, command: str, stdin: str | None = None) -> str:
        return subprocess.run(
            [*self.prefix(), *command.split()],
            input=stdin, stdout=subprocess.PIPE, text=True, check=True,
        ).stdout

    def prefix(self) -> list[str]:
        return ["ip", "netns", "exec", self.name]

    def set_address(self, address: str, router: str) -> None:
        commands = ["addr flush dev eth0", f"addr add {address}/24 dev eth0", "link set eth0 up",
                    f"route replace default via {router}"]
        self.run("ip -batch -", "\n".join(commands) + "\n")

    def forward(self, on: bool) -> None:
        self.run("tee /proc/sys/net/ipv4/ip_forward", str(int(on)))


@dataclass(frozen=True)
class _Wiring:
    """Where a machine is plugged in."""

    number: int
    own: Namespace
    router: Namespace | None
    hub: Namespace
    port: str
    #: A process on the machine.
    holder: int


class Machine(Estafette):
    """Runs the launcher on a machine that sees no other machine's files."""

    def __init__(self, disk: Path, prefix: list[str], wiring: _Wiring) -> None:
        super().__init__(disk, prefix)
        self.name = disk.name
        self.home = disk / "home"
        self._wiring = wiring
        self._take_address(wiring.number)

    def _take_address(self, number: int) -> None:
        #: The address that the machine itself has, and the one that others see.
        self.address = self.outer_address = f"{LAN}.{number}"
        if router := self._wiring.router:
            inside = f"192.168.{self._wiring.number}"
            self.address = f"{inside}.{number + 1}"
            router.set_address(self.outer_address, NOWHERE)
            self._wiring.own.set_address(self.address, f"{inside}.1")
        else:
            self._wiring.own.set_address(self.address, NOWHERE)

    def change_address(self) -> None:
        """Gives the machine, and its router, another address. Connections hang without a word."""
        self._take_address(int(self.outer_address.rpartition(".")[2]) + 50)

    def drop_udp(self) -> None:
        self._drop("udp", "ip protocol udp")

    def limit_packets(self, mtu: int = 1280) -> None:
        """As in a VPN: larger packets and all fragments vanish, and no sender is told."""
        self._wiring.own.run(f"ip link set eth0 mtu {mtu}")
        self._drop("mtu", "ip frag-off & 0x3fff != 0", f"ip protocol udp ip length > {mtu}")

    def cut(self) -> None:
        self._drop("cut", "")

    def mend(self) -> None:
        self._wiring.hub.run(f"nft delete table bridge cut_{self._wiring.port}")

    def sleep(self) -> None:
        """Closes the lid. Unlike a laptop's, the monotonic clock goes on."""
        self.signal(signal.SIGSTOP)
        self.cut()

    def wake(self) -> None:
        self.mend()
        self.signal(signal.SIGCONT)

    def traffic(self) -> tuple[int, int]:
        """The bytes that the machine has received and sent, less the headers of TCP packets."""
        lines = Path(f"/proc/{self._wiring.holder}/net/dev").read_text().splitlines()
        row = next(line for line in lines if "eth0:" in line).partition(":")[2]
        counts = list(map(int, row.split()))
        return counts[0] - HEADERS * counts[1], counts[8] - HEADERS * counts[9]

    def dropped(self) -> int:
        """The packets for this machine that met a full queue, or a full UDP socket."""
        queues = json.loads(self._wiring.hub.run(f"tc -s -j qdisc show dev {self._wiring.port}"))
        lines = Path(f"/proc/{self._wiring.holder}/net/snmp").read_text().splitlines()
        udp = dict(zip(*(line.split() for line in lines if line.startswith("Udp:"))))
        return int(queues[0]["drops"]) + int(udp["RcvbufErrors"])

    def send_single_packets(self) -> None:
        """Otherwise TCP hands over many packets as one, which a queue or a loss takes together."""
        self._wiring.own.run("ip link set eth0 gso_max_segs 1")

    def open_program(self, *arguments: object) -> subprocess.Popen[bytes]:
        """Starts a program with pipes for its input and output. The caller ends it."""
        return subprocess.Popen(
            [*self._prefix, *map(str, arguments)], bufsize=0,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE,
        )

    def _drop(self, name: str, *matches: str) -> None:
        _drop(self._wiring.hub, self._wiring.port, name, *matches)


class Network:
    """Makes machines. Nothing outside their namespaces is changed."""

    def __init__(self, folder: Path) -> None:
        self._disks = folder / "disks"
        self._name = f"estafette-{os.getpid()}-{next(_NETWORKS)}"
        self._namespaces: list[Namespace] = []
        self._helpers: list[subprocess.Popen[bytes]] = []
        self._machines: list[Machine] = []
        self._limits: list[MemoryLimit] = []
        self._hub = self._add_namespace("hub")
        self._hub.forward(False)
        self._hub.run("ip link add bridge up type bridge")
        self._hub.run(f"ip addr add {NOWHERE}/24 dev bridge")

    def add(
        self, name: str, *, behind_router: bool = False, link: Link | None = None,
        models: bool = False, core: int | None = None, memory: int | None = None,
        shared_shm: bool = False,
    ) -> Machine:
        """The n-th machine, or its router, has the address 10.77.0.n.

        models: whether it has this computer's Hugging Face cache. No machine reaches the hub.
        core: the only core that it computes on.
        memory: the bytes that all its processes may use together.
        shared_shm: whether it has this computer's /dev/shm, like a container with --ipc=host.
        """
        number = len(self._machines) + 1
        router = self._add_namespace(f"{number}-router") if behind_router else None
        own, port = self._add_namespace(str(number)), f"port{number}"
        self._plug_in(router or own, port, link)
        if router:
            _masquerade(router, own, f"192.168.{number}.1")
        disk = self._disks / name
        (disk / "home").mkdir(parents=True)
        for jdks in filter(Path.exists, [Path.home() / ".sdkman", Path.home() / ".jdks"]):
            (disk / "home" / jdks.name).symlink_to(jdks)
        boot = ["unshare", "--mount", "--uts", "sh", "-c", _BOOT, "sh", str(disk),
                "shared" if shared_shm else "own"]
        # `ip netns exec` hides the control groups, from which a program learns its limit.
        enter = ["nsenter", f"--net=/run/netns/{own.name}"] if memory else own.prefix()
        holder = self._start_helper([*enter, *boot], disk)
        if memory:
            self._limits.append(MemoryLimit(memory))
        prefix = [
            *(self._limits[-1].prefix() if memory else []),
            *([] if core is None else ["taskset", "--cpu-list", str(core)]),
            "nsenter", f"--target={holder}", "--mount", "--net", "--uts", "--wd",
            "env", *_environment(disk / "home", models),
        ]
        wiring = _Wiring(number, own, router, self._hub, port, holder)
        self._machines.append(Machine(disk, prefix, wiring))
        return self._machines[-1]

    def _plug_in(self, namespace: Namespace, port: str, link: Link | None) -> None:
        if link is None:
            namespace.run(f"ip link add eth0 type veth peer name {port} netns {self._hub.name}")
        else:
            line = [delay_line.__file__, port, "eth0", str(link.round_trip_ms / 2000)]
            self._start_helper([*self._hub.prefix(), sys.executable, *line])
            self._hub.run(f"ip link set eth0 netns {namespace.name}")
            for side, device in (self._hub, port), (namespace, "eth0"):
                side.run(f"tc qdisc add dev {device} root tbf rate {link.megabits}mbit"
                         f" burst {max(4000, round(link.megabits * 500))}"
                         f" latency {link.queue_ms}ms")
            if link.loss:
                _drop(self._hub, port, "loss", f"numgen random mod 10000 < {link.loss * 10000:.0f}")
        self._hub.run(f"ip link set {port} master bridge up")

    def _start_helper(self, command: list[str], folder: Path | None = None) -> int:
        """Starts a process that says "up", and lives until its input is closed."""
        helper = subprocess.Popen(
            command, cwd=folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE
        )
        self._helpers.append(helper)
        assert helper.stdout and helper.stdout.readline() == b"up\n", f"failed: {command}"
        return helper.pid

    def _add_namespace(self, name: str) -> Namespace:
        namespace = Namespace(f"{self._name}-{name}")
        subprocess.run(["ip", "netns", "add", namespace.name], check=True)
        self._namespaces.append(namespace)
        namespace.run("ip link set lo up")
        return namespace

    def close(self) -> None:
        for machine in self._machines:
            machine.close()
        for limit in self._limits:
            limit.close()
        for helper in self._helpers:
            helper.communicate()
        for namespace in self._namespaces:
            subprocess.run(["ip", "netns", "del", namespace.name], check=True)


def _drop(hub: Namespace, port: str, name: str, *matches: str) -> None:
    rules = [f"{way} {port} {m} drop;" for way in ("iifname", "oifname") for m in matches]
    chain = f"chain filter_ {{ type filter hook forward priority 0; {' '.join(rules)} }}"
    hub.run("nft -f -", f"table bridge {name}_{port} {{\n{chain}\n}}\n")


def _masquerade(router: Namespace, inside: Namespace, address: str) -> None:
    """A home router: it changes ports at random, and lets in only answers."""
    router.run(f"ip link add lan up type veth peer name eth0 netns {inside.name}")
    router.run(f"ip addr add {address}/24 dev lan")
    router.forward(True)
    router.run("nft -f -", """
        table ip router {
          chain out { type nat hook postrouting priority 100; oifname eth0 masquerade fully-random
          }
          chain unasked { type filter hook prerouting priority 0
            iifname eth0 ct state != { established, related } drop
          }
        }
    """)


def _environment(home: Path, models: bool) -> list[str]:
    """The arguments of env."""
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    hub = Path(os.environ.get("HF_HOME") or cache / "huggingface") / "hub"
    shared = [f"HF_HUB_CACHE={os.environ.get('HF_HUB_CACHE') or hub}", "HF_HUB_OFFLINE=1"]
    return [
        *(f"--unset={name}" for name in os.environ if name.startswith("HF_")),
        "--unset=XDG_CONFIG_HOME", f"PATH={home / 'bin'}:{os.environ['PATH']}",
        f"HOME={home}", f"XDG_CACHE_HOME={home / '.cache'}", *(shared if models else []),
    ]
