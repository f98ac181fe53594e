"""Writes a task for learning from rewards: make.py TASK FOLDER.

FOLDER gets train.jsonl and test.jsonl, which share no problem. bench/README.md describes the
tasks, and rewards.py judges those without an expected answer.
"""

import itertools
import json
import random
import sys
from collections.abc import Iterator
from pathlib import Path

Problem = dict[str, object]

PEOPLE = """Alice Bruno Clara Daniel Emma Frank George Henry Irene Jonas Karen Louis Maria Nina
    Oscar Paula Rose Simon Tina Victor""".split()
CHILDREN = "Lily Tom Ben Sue Tim Mia Sam Anna Max Lucy Jack Amy Bob Sara Joe Molly".split()
ANIMALS = "dog cat bird fish frog duck".split()
THINGS = "ball box car tree hat toy cake boat book".split()


def chat(system: str, *turns: str) -> list[dict[str, str]]:
    roles = ["system", *(["user", "assistant"] * len(turns))]
    return [{"role": role, "content": text} for role, text in zip(roles, [system, *turns])]


def person() -> Iterator[Problem]:
    forms = ["{} is {}.", "{} is {} years old.", "{} turned {} today.", "This is {}, aged {}."]
    system = 'Reply with JSON only: {"name": ..., "age": ...}'
    for form, name, age in itertools.product(forms, PEOPLE, range(18, 90)):
        answer = json.dumps({"name": name, "age": age})
        yield {"prompt": chat(system, form.format(name, age)), "answer": answer}


def larger() -> Iterator[Problem]:
    for a, b in itertools.permutations(range(10, 100), 2):
        prompt = chat("Pick the larger number.", "3 or 8", "8", f"{a} or {b}")
        yield {"prompt": prompt, "answer": str(max(a, b))}


def reversal() -> Iterator[Problem]:
    import reasoning_gym  # type: ignore[import-not-found,import-untyped,unused-ignore]

    example, *entries = reasoning_gym.create_dataset(
        "word_sequence_reversal", size=1201, seed=1, min_words=2, max_words=2
    )
    system, _, asked = example["question"].strip().rpartition("\n\n")
    for entry in {each["question"]: each for each in entries}.values():
        question = entry["question"].removeprefix(system).strip()
        prompt = chat(system, asked, example["answer"], question)
        yield {"prompt": prompt, "answer": entry["answer"]}


def animals() -> Iterator[Problem]:
    verbs = ["saw", "found", "had", "wanted", "got"]
    for name, verb, thing in itertools.product(CHILDREN, verbs, ANIMALS + THINGS):
        yield {"prompt": f"One day, {name} {verb} a {thing}.", "animal": thing in ANIMALS}


def pronouns() -> Iterator[Problem]:
    girls, boys = "Lily Sue Mia Anna Lucy Amy".split(), "Tom Ben Tim Max Jack Bob".split()
    for girl, boy, thing in itertools.product(girls, boys, THINGS):
        yield {"prompt": f"{girl} gave a {thing} to {boy}.", "pronoun": "he"}
        yield {"prompt": f"{boy} gave a {thing} to {girl}.", "pronoun": "she"}


TASKS = {task.__name__: task for task in (person, larger, reversal, animals, pronouns)}


def main(task: str, folder: str) -> None:
    lines = [json.dumps(problem) + "\n" for problem in TASKS[task]()]
    random.Random(1).shuffle(lines)
    Path(folder).mkdir(parents=True, exist_ok=True)
    Path(folder, "test.jsonl").write_text("".join(lines[:200]), encoding="utf-8")
    Path(folder, "train.jsonl").write_text("".join(lines[200:1200]), encoding="utf-8")


if __name__ == "__main__":
    if len(sys.argv) != 3 or sys.argv[1] not in TASKS:
        sys.exit(f"usage: make.py {'|'.join(TASKS)} FOLDER")
    main(*sys.argv[1:])
