"""The table of crossed runs: its factors, which of their values go together, and its rows.

The planner's choices and refusals come from combinations.json, which dev/docs writes. A new choice
needs its keys in scenario.py and a place in a row of IN_CI, or a reason in LEFT_OUT.
"""

from __future__ import annotations

import itertools
import json
from collections.abc import Iterable
from pathlib import Path

import pairwise
from pairwise import Row

_PLANNER = json.loads(Path(__file__).with_name("combinations.json").read_text())
#: The question that each choice of the planner answers.
QUESTIONS: dict[str, str] = _PLANNER["choices"]
LEFT_OUT = {
    "PyTorch engine": "each of its processes imports for seconds, so it has tests of its own",
    "rewards": "the rows are judged by a falling loss, so rewards have tests of their own",
    "other losses": "they are for classifiers, and the table's models are language models",
    "partial pushes": "no setting asks for them; the rows with weak workers have them",
    "your own strategy": "it is a class of the user's, so a row would test only an example",
    "several exchanges": "only some research optimizers have them, each with a rate of its own",
    "personal tensors": "they stay with the workers, so no saved model has what was learned",
}
#: The planner's name for a value, where it is not the value's own.
_CHOICES = {
    "pytorch": "your own program",
    "core": "core model",
    "gossip": "gossip or relay",
    "relay": "gossip or relay",
    "8-bit": "compression",
    "fragments": "compression",
}
#: The factors about which the planner has no question.
_OTHERS = {
    "model": ["own", "pretrained", "lora-on-chats", "pytorch"],
    "place": ["jvm", "processes", "namespaces", "guests"],
    "codec": ["none", "8-bit", "fragments"],
    "ending": ["finish", "interrupt", "kill-worker", "kill-server"],
}
#: The answer of a run that does not ask for a choice.
USUAL = ""


def choice_of(value: str) -> str:
    return _CHOICES.get(value, value.replace("-", " "))


def values_of(choice: str) -> list[str]:
    return [v for v in _CHOICES if _CHOICES[v] == choice] or [choice.replace(" ", "-")]


def _factors() -> dict[str, list[str]]:
    factors = dict(_OTHERS)
    taken = {*LEFT_OUT, *map(choice_of, itertools.chain(*_OTHERS.values()))}
    for choice, question in QUESTIONS.items():
        if choice not in taken:
            # Every row names its exchange.
            usual = [] if question == "exchange" else [USUAL]
            factors.setdefault(question, usual).extend(values_of(choice))
    return factors


FACTORS = _factors()
#: No factor: a row has a standby if its server has a process to itself and is killed.
STANDBY = "standby"
VALUES = {STANDBY, *itertools.chain(*FACTORS.values())} - {USUAL}
#: The pairs of these values that the planner refuses, with its reason.
REFUSED: dict[tuple[str, str], str] = {
    (a, b): reason
    for one, other, reason in _PLANNER["refused"]
    for a, b in itertools.product(values_of(one), values_of(other))
    if {a, b} <= VALUES
}


def refused(values: Iterable[str]) -> bool:
    return not REFUSED.keys().isdisjoint(itertools.permutations(filter(None, values), 2))


def possible(row: Row) -> bool:
    # In the coordinator's JVM only a PyTorch worker has a process that could be killed alone.
    if (row["place"], row["ending"]) == ("jvm", "kill-worker") and row["model"] != "pytorch":
        return False
    # PyTorch cannot know the random weights that would be the reference.
    if (row["model"], row["objective"]) == ("own", "preferences"):
        return False
    return not refused(row.values())


def jvms(row: Row) -> float:
    """Starting JVMs takes most of a row's time."""
    at_once = 1 if row["place"] == "jvm" else 5 if row["engine"] == "stages" else 3
    return at_once * (1 if row["ending"] == "finish" else 2)


def name(row: Row) -> str:
    return " ".join(filter(None, row.values()))


def row_of(words: str) -> Row:
    row = {
        factor: next((word for word in words.split() if word in values), USUAL)
        for factor, values in FACTORS.items()
    }
    assert sorted(name(row).split()) == sorted(words.split()), f"{words} (expected {FACTORS})"
    return row


#: CI has no row with guests, which is slow, because test_second_machine.py trains with one there.
ONLY_AT_NIGHT = {"guests"}
#: Every other value is in one of these rows.
IN_CI = [
    row_of(words)
    for words in [
        "own jvm none kill-server core gossip",
        "own processes 8-bit kill-server paths async",
        "own namespaces none kill-worker relay",
        "pretrained jvm 8-bit finish preferences regions",
        "pretrained jvm fragments interrupt sync differential-privacy",
        "pretrained jvm none finish weak-workers async",
        "lora-on-chats jvm 8-bit finish stages epochs async",
        "pytorch jvm none finish sync secure-aggregation",
    ]
]


def nightly() -> list[Row]:
    """Rows for the pairs that those of CI lack."""
    return pairwise.cover(FACTORS, possible, jvms, IN_CI)
