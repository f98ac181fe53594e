"""What every test of the acceptance suite can ask for."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from launcher import Estafette
from machines import Network


@pytest.fixture
def estafette(tmp_path: Path) -> Iterator[Estafette]:
    """The launcher, in an empty folder."""
    launcher = Estafette(tmp_path)
    yield launcher
    launcher.close()


@pytest.fixture
def network(tmp_path: Path) -> Iterator[Network]:
    """A network to which a test adds machines."""
    machines = Network(tmp_path)
    yield machines
    machines.close()
