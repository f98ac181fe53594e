"""What every test of the acceptance suite can ask for."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

import machines
from launcher import ROOT, Estafette
from machines import Network


@pytest.fixture(autouse=True)
def short_lived_jvms(monkeypatch: pytest.MonkeyPatch) -> None:
    """Spares the optimising compiler all but the kernels, which halves the cost of a short run."""
    flags = "-XX:+UnlockDiagnosticVMOptions -XX:-DisplayVMOutput -XX:CompilerDirectivesFile="
    flags = "-XX:ActiveProcessorCount=2 " + flags  # The number of workers follows the cores.
    monkeypatch.setenv("ESTAFETTE_OPTS", flags + str(ROOT / "dev/test-jit.json"))


@pytest.fixture
def estafette(tmp_path: Path) -> Iterator[Estafette]:
    """The launcher, in an empty folder."""
    launcher = Estafette(tmp_path)
    yield launcher
    launcher.close()


@pytest.fixture
def network(tmp_path: Path) -> Iterator[Network]:
    """A network to which a test adds machines."""
    if not machines.available():
        pytest.skip("network namespaces need root and the programs ip, tc and nft")
    made = Network(tmp_path)
    yield made
    made.close()
