"""Where an answer ends and what it holds, against transformers, for each template of TRL."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import jinja2
import pytest
import transformers
import trl
from trl.chat_template_utils import add_response_schema, parse_response

from launcher import ROOT, Estafette

TEMPLATES = sorted((Path(trl.__file__).parent / "chat_templates").glob("*.jinja"))
SPECIAL = re.compile(
    r"<[|｜][\w▁\"]+[|｜]?>|<\w+\|>|<(?:start|end)_of_\w+>|</assistant>|\[/?[A-Z_]{4,}]")
QUESTION = {"role": "user", "content": "Weather?"}
TEXT = "It is <b>cold</b>."
REASONING = "Oslo is far north."
CALLS = [
    {"name": "get_weather",
     "arguments": {"city": "Oslo, (N)", "days": 100, "more": [True, {"unit": "°C"}]}},
    {"name": "now", "arguments": {}},
]


@dataclass
class Case:
    """An answer as the template writes it, and what it holds."""

    prompt: list[int]
    tokens: list[int]
    text: str
    reasoning: str
    calls: list[dict[str, Any]]


def tokenizer_with(template: Path) -> Any:
    """That of a base model: its files do not say what ends a turn."""
    tokenizer = transformers.AutoTokenizer.from_pretrained(
        ROOT / "formats/src/test/resources/chats/tokenizer")
    tokenizer.chat_template = template.read_text()
    tokenizer.add_tokens(sorted(set(SPECIAL.findall(tokenizer.chat_template))), special_tokens=True)
    return tokenizer


def rendered(tokenizer: Any, *answer: dict[str, Any]) -> str:
    with contextlib.suppress(jinja2.TemplateError, TypeError):
        return str(tokenizer.apply_chat_template(
            [QUESTION, *answer], tokenize=False, add_generation_prompt=not answer,
            enable_thinking=True))
    return ""


def written(tokenizer: Any, text: str, reasoning: str, calls: list[dict[str, Any]]) -> str:
    """Some templates need the arguments as a string."""
    message: dict[str, Any] = {"role": "assistant", "content": text}
    message |= {"reasoning_content": reasoning} if reasoning else {}
    for each in (calls, [c | {"arguments": json.dumps(c["arguments"])} for c in calls]):
        listed = [
            {"id": f"call0000{i}", "type": "function", "function": c} for i, c in enumerate(each)]
        if whole := rendered(tokenizer, message | ({"tool_calls": listed} if calls else {})):
            return whole
    return ""


def cases(tokenizer: Any) -> Iterator[Case]:
    prompt = rendered(tokenizer)
    for reasoning in ("", REASONING):
        for text, calls in ((TEXT, []), ("", CALLS[:1]), ("", CALLS[1:]), ("", CALLS)):
            whole = written(tokenizer, text, reasoning, calls)
            header = prompt.rstrip().removesuffix("<think>")
            if reasoning and reasoning not in whole and header != prompt.rstrip():
                # The template drops the reasoning that its prompt asks for.
                whole = whole.replace(header, f"{prompt}{reasoning}</think>")
            answer = whole.removeprefix(prompt)
            parts = [text, reasoning, *(str(call["name"]) for call in calls)]
            if answer != whole and all(part in answer for part in parts):
                yield Case(
                    tokenizer.encode(prompt), tokenizer.encode(answer), text, reasoning, calls)


def differences(tokenizer: Any, case: Case, ours: dict[str, Any]) -> Iterator[str]:
    expected = {"reasoning": case.reasoning, "calls": case.calls}
    expected |= {} if case.calls else {"result": case.text}
    yield from (f"{key}: {ours[key]}" for key in expected if ours[key] != expected[key])
    # GLM ends a turn only by beginning the next.
    if ours["length"] == len(case.tokens) and "[gMASK]" not in tokenizer.chat_template:
        yield "does not stop"
    if getattr(tokenizer, "response_template", None):
        theirs = parse_response(tokenizer, case.tokens[: ours["length"] + 1], prefix=case.prompt)
        reasoning = theirs.get("reasoning_content") or theirs.get("thinking") or ""
        calls = [call["function"]["name"] for call in theirs.get("tool_calls", [])]
        if (reasoning.strip(), theirs["content"].strip(), calls) != (
                ours["reasoning"], case.text, [call["name"] for call in case.calls]):
            yield f"transformers reads {theirs}"


@pytest.mark.nightly
def test_answers_are_read_back_from_every_template(
    estafette: Estafette, monkeypatch: pytest.MonkeyPatch
) -> None:
    tried = {}
    for template in TEMPLATES:
        tokenizer = tokenizer_with(template)
        if own := list(cases(tokenizer)):
            tokenizer.save_pretrained(estafette.folder / template.stem)
            (estafette.folder / template.stem / "answers.json").write_text(
                json.dumps([[case.prompt, case.tokens] for case in own]))
            with contextlib.suppress(ValueError):
                add_response_schema(tokenizer)
            tried[template.stem] = tokenizer, own
    monkeypatch.setenv("ESTAFETTE_CLASSPATH", str(estafette.compile_command("ParsedAnswers")))
    lines = estafette.run("parsed-answers", *tried).stdout.splitlines()

    faults = [
        f"{name}: {fault} in {tokenizer.decode(case.tokens)!r}"
        for (name, (tokenizer, own)), line in zip(tried.items(), lines, strict=True)
        for case, ours in zip(own, json.loads(line), strict=True)
        for fault in differences(tokenizer, case, ours)
    ]
    assert not faults, "\n".join(faults)
    compared = sum(bool(getattr(each, "response_template", None)) for each, _ in tried.values())
    print(f"{len(tried)} templates, {compared} of them with transformers' parser; left out:",
          *(each.stem for each in TEMPLATES if each.stem not in tried))
    assert len(tried) > 0.9 * len(TEMPLATES) and compared > 50
