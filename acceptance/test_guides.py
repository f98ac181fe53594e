"""Each guide prints what it shows; guides.py has the rules."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

import homes
from figures import SIMULATED
from guides import CHAT_GUIDE, Reader, difference
from launcher import ROOT
from machines import Network
from model_servers import Ollama, llama_server

TOOLS_GUIDE = ROOT / "docs/guides/teach-a-model-to-call-tools.md"
#: The README is no guide. The others have tests here, in test_real_model.py, test_slurm.py or
#: test_pretraining.py.
ELSEWHERE = {
    "README", CHAT_GUIDE.stem, TOOLS_GUIDE.stem, "keep-machines-waiting", "train-with-a-friend",
    "train-on-a-slurm-cluster", "pre-train-a-model",
}
PAGES = [ROOT / "docs/getting-started.md", ROOT / "docs/will-it-help.md",
         *sorted(page for page in ROOT.glob("docs/guides/*.md") if page.stem not in ELSEWHERE)]
#: Guides that only the long tests follow, because other tests in CI cover their features.
NIGHTLY = {
    "add-a-machine", "divide-a-model", "fine-tune-a-model", "study-stale-updates",
    "train-a-mixture-of-paths", "train-on-tables", "train-on-your-gpu", "train-on-your-text",
    "train-over-a-slow-link", "train-with-a-reward", "train-with-pytorch", "write-a-codec",
    "write-a-mailbox", "will-it-help", "train-an-nd4j-graph", "write-a-fault-test",
    "compare-your-mailbox",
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
    request = json.loads((reader.folder / "my/request.json").read_text())
    with llama_server(reader.folder / "my/calls.gguf") as llama_cpp:
        for server in (llama_cpp, ollama):
            answer = server.post("v1/chat/completions", **request)["choices"][0]["message"]
            (call,) = answer["tool_calls"]
            assert call["function"]["name"] == "get_weather"
            assert json.loads(call["function"]["arguments"]) == {"city": "Vienna"}
            result = {"role": "tool", "tool_call_id": call["id"], "content": "7 C"}
            later = request | {"messages": [*request["messages"], answer, result]}
            answer = server.post("v1/chat/completions", **later)["choices"][0]["message"]
            assert answer["content"] == "It is 7 degrees in Vienna."


@pytest.mark.nightly
def test_the_guide_on_waiting_machines(network: Network, reader: Reader) -> None:
    reader.sit_at(network.add("desktop"), network.add("laptop"))
    reader.follow((ROOT / "docs/guides/keep-machines-waiting.md").read_text())


@pytest.mark.nightly
def test_the_guide_on_a_friend(network: Network, reader: Reader) -> None:
    you, friend = (network.add(name, behind_router=True) for name in ("you", "friend"))
    homes.serve_ssh(network.add("vps"), you, friend)
    reader.sit_at(you, friend)
    reader.follow((ROOT / "docs/guides/train-with-a-friend.md").read_text())


@pytest.mark.parametrize(("shown", "fits"), [
    ("start\nloss 2.5 after 3 s\nend", True),
    ("…\nloss … s\n…", True),
    ("…\ngain 2.5 after 1,200 s\n…", False),
    ("start\nend", False),
    ("start\nloss 2.5 after 1,200 s", False),
    ("…\nend\n…\nstart\n…", False),
])
def test_a_page_marks_what_it_leaves_out(shown: str, fits: bool) -> None:
    output = "start\n\n  loss   2.5 after 1,200 s\nend\n"
    assert (difference(shown.splitlines(), output) is None) == fits


@pytest.mark.parametrize(("line", "shown", "near", "far"), [
    ("length 1 pass over the data: {} tokens in 17 steps", "3,976", "3,976", "3,977"),
    ('…"count": {}', "3", "3", "4"),
    ("--join {}", "est1…", "est11nsV", "est21nsV"),
    ("adamw at rate {}", "0.00061", "0.00061", "0.00062"),
    ("async sgd: {} tokens in 16 s (1,966 tokens/s)", "30,720", "31,744", "15,360"),
    ("validation loss {} before, 0.002 after", "1.859", "2.000", "2.100"),
    ("validation loss 1.859 before, {} after", "0.002", "0.050", "0.060"),
    ("score 0.0 % before, {} % (64.6 % to 100.0 %) after", "100.0", "85.7", "71.4"),
    ("{} % correct", "82.0", "79.0", "75.0"),
    ("9001,94.7,admitted,{},0.2352", "0.7648", "0.7000", "0.5000"),
    ("join 127.0.0.1:{}", "46675 as worker-0", "80 as worker-0", "80 as worker-1"),
])
def test_a_figure_must_be_within_its_margin(line: str, shown: str, near: str, far: str) -> None:
    assert not difference([line.format(shown)], line.format(near))
    assert difference([line.format(shown)], line.format(far))


def test_virtual_time_is_a_promised_figure() -> None:
    assert not difference(["in 300 s"], "in 310 s", SIMULATED)
    assert difference(["in 300 s"], "in 320 s", SIMULATED)
