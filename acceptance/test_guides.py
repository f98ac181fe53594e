"""Each guide prints what it shows; guides.py has the rules."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from guides import CHAT_GUIDE, Reader, difference
from launcher import ROOT
from model_servers import Ollama, llama_server

TOOLS_GUIDE = ROOT / "docs/guides/teach-a-model-to-call-tools.md"
#: test_real_model.py follows the chat guide, and test_pairing.py those that need two machines.
ELSEWHERE = {CHAT_GUIDE.stem, TOOLS_GUIDE.stem, "keep-machines-waiting", "train-with-a-friend"}
PAGES = [ROOT / "docs/getting-started.md",
         *sorted(page for page in ROOT.glob("docs/guides/*.md") if page.stem not in ELSEWHERE)]
#: Guides that only the long tests follow, because other tests in CI cover their features.
NIGHTLY = {
    "add-a-machine", "divide-a-model", "fine-tune-a-model", "study-stale-updates",
    "train-a-mixture-of-paths", "train-on-tables", "train-on-your-gpu", "train-on-your-text",
    "train-over-a-slow-link", "train-with-a-reward", "train-with-pytorch",
}


@pytest.mark.parametrize("page", [
    pytest.param(page, id=page.stem, marks=[pytest.mark.nightly] if page.stem in NIGHTLY else [])
    for page in PAGES
])
def test_a_guide_prints_what_it_shows(reader: Reader, page: Path) -> None:
    reader.follow(page.read_text())
    assert reader.commands, "a guide needs a console block"


@pytest.mark.nightly
def test_a_model_that_learned_to_call_tools_does_so_in_both_servers(
    reader: Reader, ollama: Ollama, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("ESTAFETTE_OPTS")  # The optimising compiler pays here.
    monkeypatch.setenv("OLLAMA_HOST", ollama.address)
    reader.follow(TOOLS_GUIDE.read_text())
    request = json.loads((reader.checkout / "my/request.json").read_text())
    with llama_server(reader.checkout / "my/calls.gguf") as llama_cpp:
        for server in (llama_cpp, ollama):
            answer = server.post("v1/chat/completions", **request)["choices"][0]["message"]
            (call,) = answer["tool_calls"]
            assert call["function"]["name"] == "get_weather"
            assert json.loads(call["function"]["arguments"]) == {"city": "Vienna"}
            result = {"role": "tool", "tool_call_id": call["id"], "content": "7 C"}
            later = request | {"messages": [*request["messages"], answer, result]}
            answer = server.post("v1/chat/completions", **later)["choices"][0]["message"]
            assert answer["content"] == "It is 7 degrees in Vienna."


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
