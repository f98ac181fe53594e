"""A Slurm cluster of three nodes in a network namespace of its own, on loopback. It needs root."""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import psutil

from launcher import LAUNCHER, Estafette

NODES = 3

_CONFIG = """
ClusterName=test
SlurmctldHost=localhost(127.0.0.1)
SlurmUser=root
AuthInfo=socket={home}/munge.socket,cred_expire=10
CommunicationParameters=NoInAddrAny,NoCtldInAddrAny
StateSaveLocation={home}/state
SlurmctldPidFile={home}/slurmctld.pid
SlurmdSpoolDir={home}/%n
SlurmdPidFile={home}/%n.pid
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
JobAcctGatherType=jobacct_gather/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU_Memory
SchedulerParameters=sched_interval=2
SlurmdParameters=config_overrides
MpiDefault=none
{nodes}
PartitionName=main Nodes=n[1-2] Default=YES
PartitionName=spare Nodes=n3
"""

# Slurm resolves no name on a machine whose only address is 127.0.0.1.
_BOOT = """
ip link set lo up && ip addr add 127.0.0.2/8 dev lo && hostname localhost && echo up && cat; true
"""


def available() -> bool:
    return os.geteuid() == 0 and all(map(shutil.which, ["slurmctld", "slurmd", "munged", "ip"]))


class Slurm(Estafette):
    """Starts commands on the cluster's login node."""

    def __init__(self, folder: Path) -> None:
        self._home = home = Path(tempfile.mkdtemp(prefix="slurm-"))  # Sockets need short paths.
        # The end of this process ends all others, also those that Slurm has started.
        self._init = subprocess.Popen(
            ["unshare", "--net", "--uts", "--pid", "--fork", "--mount-proc", "sh", "-c", _BOOT],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, cwd=folder,
        )
        assert self._init.stdout and self._init.stdout.readline() == b"up\n"
        (inside,) = psutil.Process(self._init.pid).children()
        super().__init__(folder, [
            "nsenter", f"--target={inside.pid}", "--net", "--uts", "--pid", "--mount", "--wd",
            "env", f"SLURM_CONF={home}/slurm.conf", f"ESTAFETTE={LAUNCHER}", "HF_HUB_OFFLINE=1",
        ])
        nodes = "\n".join(
            f"NodeName=n{n} NodeHostname=localhost NodeAddr=127.0.0.1 Port={17000 + n} CPUs=1"
            " RealMemory=4096" for n in range(1, NODES + 1)
        )
        (home / "slurm.conf").write_text(_CONFIG.format(home=home, nodes=nodes))
        (home / "munge.key").write_bytes(os.urandom(128))
        (home / "munge.key").chmod(0o600)
        home.chmod(0o755)
        files = [f"--{kind}-file={home}/munge.{kind}" for kind in ("key", "pid", "seed", "log")]
        munge = self.start_program("munged", "-F", f"--socket={home}/munge.socket", *files)
        munge.until((home / "munge.socket").exists, "its socket")
        self.controller = self.start_program("slurmctld", "-D")
        for n in range(1, NODES + 1):
            (home / f"n{n}").mkdir()
            self.start_program("slurmd", "-D", "-N", f"n{n}")

    def ask(self, *command: object) -> str:
        return self.start_program(*command).wait().stdout.strip()

    def close(self) -> None:
        self._init.communicate()
        super().close()
        shutil.rmtree(self._home)
