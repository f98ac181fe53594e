"""Values of the crossed table that do not go together are refused before the first step."""

from __future__ import annotations

from pathlib import Path

import pytest

from crossed import FACTORS, REFUSED, STANDBY
from joining import join_line
from machines import Network
from resident import Resident
from runs import RunFolder
from scenario import Options, write_files

USAGE = 2
#: Stands for the words of a codec, which says itself with which strategies it works.
BY_THE_METHOD = "these methods work only with other values of `strategy`"


@pytest.fixture(scope="module")
def files(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("files")
    write_files(folder)
    return folder


def options_for(pair: tuple[str, str], files: Path) -> Options:
    """With a model and an exchange that go with everything else, unless the pair has its own."""
    usual = {"model": "pretrained", "exchange": "sync"}
    others = [value for factor, value in usual.items() if set(pair).isdisjoint(FACTORS[factor])]
    return Options([*pair, *others], files)


@pytest.mark.parametrize("pair", [pair for pair in REFUSED if "guests" not in pair], ids=" ".join)
def test_train_refuses(
    pair: tuple[str, str], files: Path, resident: Resident, tmp_path: Path
) -> None:
    options, run = options_for(pair, files), tmp_path / "run"
    refusal = resident.run(
        "train", "--plain", "--out", run, *options.length(6400), *options.description(),
        *(["--processes", "--standby"] if STANDBY in pair else []), *options.program(),
        status=USAGE,
    )
    reason = REFUSED[pair]
    if reason == BY_THE_METHOD:
        working = "auto, none" if pair[1] in FACTORS["codec"] else "none"
        reason = f"one that works with strategy = {pair[0]}: {working}"
    assert reason in refusal.screen
    assert not run.exists()


@pytest.mark.nightly
@pytest.mark.scalar_kernels
@pytest.mark.parametrize("pair", [pair for pair in REFUSED if "guests" in pair], ids=" ".join)
def test_a_guest_is_refused(pair: tuple[str, str], network: Network) -> None:
    """Only a node finds out that it would be a guest, so the run has begun and waits for others."""
    a, guest = network.add("a"), network.add("b", behind_router=True)
    write_files(a.folder)
    options, run = options_for(pair, a.folder), RunFolder(a.folder / "run")
    train = a.start(
        "train", "--out", run.path, "--nodes-only", "--invite",
        *options.length(6400), *options.description(),
    )
    region = ["--region-server", "us"] if "regions" in pair else []
    assert REFUSED[pair] in guest.run(*join_line(train), *region, status=USAGE).screen
    assert not run.pushes()
