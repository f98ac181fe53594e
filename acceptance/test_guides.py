"""Each guide prints what it shows; guides.py has the rules."""

from __future__ import annotations

from pathlib import Path

import pytest

from guides import CHAT_GUIDE, Reader, difference
from launcher import ROOT

#: test_real_model.py follows the chat guide.
PAGES = [ROOT / "docs/getting-started.md", *sorted({*ROOT.glob("docs/guides/*.md")} - {CHAT_GUIDE})]
#: Guides that only the long tests follow, because other tests in CI cover their features.
NIGHTLY = {
    "add-a-machine", "divide-a-model", "fine-tune-a-model", "study-stale-updates",
    "train-on-your-gpu", "train-on-your-text", "train-over-a-slow-link", "train-with-pytorch",
}


@pytest.mark.parametrize("page", [
    pytest.param(page, id=page.stem, marks=[pytest.mark.nightly] if page.stem in NIGHTLY else [])
    for page in PAGES
])
def test_a_guide_prints_what_it_shows(reader: Reader, page: Path) -> None:
    reader.follow(page.read_text())
    assert reader.commands, "a guide needs a console block"


@pytest.mark.parametrize(
    ("shown", "exact", "fits"),
    [
        ("start\nloss 9.99 after 3 s\nend", False, True),
        ("…\nloss … s\n…", False, True),
        ("…\nloss 2.45 after 1,200 s\n…", True, True),
        ("…\nloss 2.2 after 1,200 s\n…", True, False),
        ("…\ngain 2.5 after 1,200 s\n…", False, False),
        ("start\nend", False, False),
        ("start\nloss 2.5 after 1,200 s", False, False),
        ("…\nend\n…\nstart\n…", False, False),
    ],
)
def test_only_numbers_and_what_is_left_out_may_differ(shown: str, exact: bool, fits: bool) -> None:
    output = "start\n\n  loss   2.5 after 1,200 s\nend\n"
    assert (difference(shown.splitlines(), output, exact) is None) == fits
