"""Keeps a benchmark off the network, since its processes listen without a password."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from typing import NoReturn

from lines import INTERFACE

_ENTERED = "ESTAFETTE_RACE_NAMESPACE"


def enter() -> None:
    """Starts this program again in a new network namespace, unless it has done so already."""
    if _ENTERED in os.environ:
        return require()
    user = [] if os.geteuid() == 0 else ["--user", "--map-current-user", "--keep-caps"]
    prefix = ["unshare", *user, "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
    try:
        subprocess.run([*prefix, "true"], check=True, capture_output=True, text=True)
    except subprocess.CalledProcessError as error:
        _refuse(f"no network namespace can be made: {error.stderr.strip()}")
    except OSError as error:
        _refuse(f"no network namespace can be made: {error}")
    environment = {**os.environ, _ENTERED: "1", "GLOO_SOCKET_IFNAME": "lo"}
    os.execvpe("unshare", [*prefix, sys.executable, *sys.argv], environment)


def require() -> None:
    """Ends the program if an interface is up that could lead out of the race."""
    links = json.loads(subprocess.check_output(["ip", "-json", "link", "show", "up"]))
    names = [link["ifname"] for link in links if link]
    if any(name != "lo" and name.partition("-")[0] != INTERFACE for name in names):
        _refuse(f"the network interfaces are {names} (expected only lo)")


def _refuse(reason: str) -> NoReturn:
    sys.exit(
        f"dev/bench: {reason}. This benchmark listens without a password, so it runs only in a"
        " namespace. Use Linux with unshare and ip, as root or with user namespaces allowed."
    )
