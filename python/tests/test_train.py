"""The parts of estafette.train that need no run."""

from __future__ import annotations

import asyncio
import functools
import inspect
import re
import runpy
from pathlib import Path
from typing import Any

import numpy as np
import pytest

from estafette import _display, _options, _suggestions
from estafette._functions import Functions

HELP = Path(__file__).parents[2] / "conf/help.txt"


@pytest.mark.parametrize("command, keywords, others", [
    ("train", _options.TrainOptions, {"plain", "json"}),
    ("sweep", _options.SweepOptions, {"plain", "json"}),
    ("generate", _options.GenerateOptions, {"prompt"}),
    ("checkpoint export", _options.ExportOptions, set()),
])
def test_the_keywords_are_the_options(command: str, keywords: Any, others: set[str]) -> None:
    text = HELP.read_text(encoding="utf-8").split(f"# estafette {command}\n")[1].split("\n# ")[0]
    options = re.findall(r"^ {6}--([\w-]+)(\[?=)?", text, re.MULTILINE)
    flags = {name.replace("-", "_"): not value for name, value in options if name not in others}
    assert {k: t.__forward_arg__ == "bool" for k, t in keywords.__annotations__.items()} == flags


def test_values_become_words() -> None:
    given = dict(
        lora=True, nodes_only=False, seed=0, out=None, reward=["a", "b"], prompt="--x y",
        fields={"a": "b", "c": "d"}, set={"a.b": [1, 2], "c": True})
    assert list(_options.words(given)) == [
        "--lora", "--nodes-only=false", "--seed=0", "--reward=a", "--reward=b", "--prompt=--x y",
        "--fields=a=b,c=d", "--set=a.b=[1, 2]", "--set=c=true"]


def test_the_numbers_of_numpy_become_words() -> None:
    given = dict(
        lora=np.True_, lr=np.float32(0.1), reward_weights=np.array([1, 0.3], np.float32),
        set={"a": [np.int64(2)], "b": np.False_})
    assert list(_options.words(given)) == [
        "--lora", "--lr=0.1", "--reward-weights=1.0", "--reward-weights=0.3", "--set=a=[2]",
        "--set=b=false"]


def test_any_callable_is_reached_through_its_file(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def slow(completions: list[int], factor: int, log_metric: Any) -> Any:
        log_metric("factor", value=factor)
        return factor * np.array(completions)

    functions, logged = Functions(), {}
    given = [functools.partial(slow, factor=2), lambda **_: 1 / 0, lambda x: x]
    names = [each.rsplit(":", 1) for each in functions.as_option(given, tmp_path)]
    with pytest.raises(SystemExit, match="reward=slow"):
        runpy.run_path(names[0][0])
    functions.start()
    monkeypatch.setenv(*functions.environment.popitem())
    first, second, third = (runpy.run_path(file)[name] for file, name in names)
    call = first(completions=[1, 2], log_metric=lambda name, value: logged.update({name: value}))
    assert asyncio.run(call) == [2, 4] and logged == {"factor": 2}
    with pytest.raises(RuntimeError, match="ZeroDivisionError"):
        second()
    assert third(x=[None]) == [None] and str(inspect.signature(third)) == "(x)"
    functions.close()


def test_a_notebook_keeps_text_as_text_and_no_invitation() -> None:
    shown: dict[str, Any] = {}
    page = _display.Page(shown)
    page.line("  dashboard http://127.0.0.1:8558/estafette/?token=secret")
    for line in "  join  node --join est1secret", "<script>", "1 min 05 s   17.9 %  steps 5  ":
        page.line(line)
    page.refresh(None, False)
    assert all(part in shown["text/html"] for part in ("est1secret", "&lt;script", 'value="18"'))
    page.refresh(None, True)
    assert "secret" not in shown["text/html"]


@pytest.mark.parametrize(("line", "call"), [
    ('  sample    ./estafette generate runs/a/best --prompt "public class "',
     "  sample    estafette.Run({}).generate('public class ')"),
    ("  export    estafette checkpoint export runs/a/best my-model.gguf --dtype q8_0 --path 0",
     "  export    estafette.Run({}).export('my-model.gguf', dtype='q8_0', path=0)"),
    ("  resume    estafette train --resume --out runs/a --plain",
     "  resume    estafette.train(resume=True, out={}, reward=...)"),
    ("  warning   The loss rose. Next time, lower --lr or raise --batch.",
     "  warning   The loss rose. Next time, lower lr= or raise batch=."),
    ("  chat      the model's own template", "  chat      the model's own template"),
])
def test_a_run_suggests_calls_and_no_commands(line: str, call: str) -> None:
    folder = Path("runs/a")
    shown = _suggestions.in_python(line, folder.absolute(), ["reward=..."])
    assert shown == call.format(repr(str(folder)))


def test_a_notebook_draws_each_loss_at_the_tokens_of_its_model() -> None:
    page = _display.Page()
    page.row({"type": "progress", "tokens": 1000, "unpushed_tokens": 500, "train_loss": 3.0,
              "validated_tokens": 800, "validation_loss": 4.0})
    assert all(f">{tokens} tokens<" in page.html(None) for tokens in ("1,500", "800"))


def test_a_notebook_keeps_a_caution_above_its_log() -> None:
    page = _display.Page()
    for line in ["  caution   no GPU is used", *["more"] * 500]:
        page.line(line)
    assert "no GPU is used" in page.html(None).split("<div")[0]


def test_a_notebook_says_that_the_recommended_model_was_not_validated() -> None:
    findings = [{"kind": "stopped", "text": "Stopped."}, {"kind": "not-validated", "text": "No."}]
    verdict = {"recommended": "last", "findings": findings}
    page = _display.Page().html({"tokens": 1, "planned_tokens": 4, "verdict": verdict})
    assert all(part in page for part in ("model: last (not validated)", "Stopped.", 'value="25"'))
