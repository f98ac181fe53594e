"""What every test of the acceptance suite can ask for."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

import machines
import samples
from guides import Reader
from launcher import ROOT, Estafette
from machines import Network
from model_servers import Ollama, ollama_server
from pretrained import NAME, Pretrained
from resident import Resident

#: The number of workers follows the cores.
TWO_CORES = "-XX:ActiveProcessorCount=2"
#: The optimising compiler gets only the kernels, and the quick one keeps no profiles of types.
KERNELS_ONLY = (
    "-XX:+UnlockDiagnosticVMOptions -XX:-C1ProfileCalls -XX:-C1ProfileCheckcasts"
    " -XX:TypeProfileLevel=0 -XX:-DisplayVMOutput"
    f" -XX:CompilerDirectivesFile={ROOT / 'dev/test-jit.json'}"
)


@pytest.fixture(autouse=True)
def short_lived_jvms(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """Most commands end before the work of the optimising compiler pays."""
    scalar = request.node.get_closest_marker("scalar_kernels")
    flags = "-XX:TieredStopAtLevel=1" if scalar else KERNELS_ONLY
    monkeypatch.setenv("ESTAFETTE_OPTS", f"{TWO_CORES} {flags}")


@pytest.fixture
def estafette(tmp_path: Path) -> Iterator[Estafette]:
    """The launcher, in an empty folder."""
    launcher = Estafette(tmp_path)
    yield launcher
    launcher.close()


@pytest.fixture(scope="session")
def resident(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Resident]:
    """A JVM that has run the commands of earlier tests."""
    jvm = Resident(tmp_path_factory.mktemp("resident"), f"{TWO_CORES} {KERNELS_ONLY}")
    yield jvm
    jvm.close()


@pytest.fixture(scope="session")
def ollama(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Ollama]:
    """An Ollama of the tests' own. Only the long tests have it installed."""
    with ollama_server(tmp_path_factory.mktemp("ollama")) as server:
        yield server


@pytest.fixture
def network(tmp_path: Path) -> Iterator[Network]:
    """A network to which a test adds machines."""
    if not machines.available():
        pytest.skip("network namespaces need root and the programs ip, tc and nft")
    made = Network(tmp_path)
    yield made
    made.close()


@pytest.fixture
def reader(tmp_path: Path) -> Iterator[Reader]:
    """Somebody who follows a guide."""
    someone = Reader(tmp_path)
    yield someone
    someone.close()


@pytest.fixture
def real_model(estafette: Estafette, monkeypatch: pytest.MonkeyPatch) -> Pretrained:
    """Downloaded here, since no machine of a network reaches the Hub, and run with users' flags."""
    text = samples.write_text(estafette.folder / "download.txt")
    monkeypatch.delenv("ESTAFETTE_OPTS")
    estafette.run("train", "--dry-run", "--model", NAME, "--data", text, "--lora")
    return Pretrained(real=True)


@pytest.fixture(params=["stories260K", pytest.param("SmolLM2", marks=pytest.mark.nightly)])
def pretrained(request: pytest.FixtureRequest) -> Pretrained:
    if request.param == "stories260K":
        return Pretrained(real=False)
    real: Pretrained = request.getfixturevalue("real_model")
    return real
