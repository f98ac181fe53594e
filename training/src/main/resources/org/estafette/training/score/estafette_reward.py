"""Calls a reward function as TRL does.

Usage: estafette_reward.py FILE NAME ANSWERS.json MARKS.json, of which the last is written.
"""

import asyncio
import importlib.util
import inspect
import io
import json
import math
import sys
import traceback
from collections.abc import Iterable
from pathlib import Path
from typing import Any


class Logs:
    """What a function reports beside its rewards."""

    def __init__(self) -> None:
        self.metrics: dict[str, list[float]] = {}
        self.extras: dict[str, list[Any]] = {}

    def log_metric(self, name: str, value: float) -> None:
        self.metrics.setdefault(str(name), []).append(float(value))

    def log_extra(self, column: str, values: Iterable[Any]) -> None:
        self.extras.setdefault(str(column), []).extend(values)

    def columns(self, rows: int) -> dict[str, list[Any]]:
        """The extras that have a value for each answer."""
        for name, values in self.extras.items():
            if len(values) != rows:
                print(f"log_extra: {name} is left out: {len(values)} values (expected {rows})")
        return {name: values for name, values in self.extras.items() if len(values) == rows}


def load(file: Path, name: str) -> Any:
    sys.dont_write_bytecode = True
    sys.path.insert(0, str(file.resolve().parent))
    spec = importlib.util.spec_from_file_location("user_rewards", file)
    assert spec is not None and spec.loader is not None
    module = sys.modules[spec.name] = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    if not callable(getattr(module, name, None)):
        found = [key for key, value in vars(module).items() if inspect.isfunction(value)]
        sys.exit(f"{file} has no function {name} (expected one of: {', '.join(found)})")
    return getattr(module, name)


def completion(row: dict[str, Any]) -> Any:
    if isinstance(row["prompt"], str):
        return row["completion"]
    message = {"role": "assistant", "content": row["completion"]}
    if row["reasoning"]:
        message["reasoning_content"] = row["reasoning"]
    if row["calls"]:
        message["tool_calls"] = [{"type": "function", "function": call} for call in row["calls"]]
    return [message]


def arguments(rows: list[dict[str, Any]], logs: Logs) -> dict[str, Any]:
    columns = {name for row in rows for name in row["columns"]}
    return {
        "expected": [row["expected"] for row in rows],
        "trainer_state": None,
        "log_metric": logs.log_metric,
        "log_extra": logs.log_extra,
        **{name: [row["columns"].get(name) for row in rows] for name in columns},
        "prompts": [row["prompt"] for row in rows],
        "completions": [completion(row) for row in rows],
        "completion_ids": [row["ids"] for row in rows],
    }


def judge(function: Any, rows: list[dict[str, Any]]) -> dict[str, Any]:
    logs = Logs()
    given = arguments(rows, logs)
    taken = inspect.signature(function).parameters
    if not any(each.kind is each.VAR_KEYWORD for each in taken.values()):
        given = {key: value for key, value in given.items() if key in taken}
    result = function(**given)
    if inspect.iscoroutine(result):
        result = asyncio.run(result)
    try:
        rewards = [math.nan if each is None else float(each) for each in result]
    except (TypeError, ValueError):
        rewards = []
    if len(rewards) != len(rows):
        sys.exit(f"it returned {result!r:.200} (expected a list of {len(rows)} numbers or None)")
    return {
        "marks": [math.nan if reward == math.inf else reward for reward in rewards],
        "metrics": {name: sum(values) / len(values) for name, values in logs.metrics.items()},
        "extras": logs.columns(len(rows)),
    }


def as_json(reply: dict[str, Any]) -> str:
    """With texts in place of what JSON lacks, such as NaN and objects of other libraries."""
    text = json.dumps(reply, default=lambda x: x.tolist() if hasattr(x, "tolist") else str(x))
    return json.dumps(json.loads(text, parse_constant=str))


def main(file: str, name: str, answers: str, marks: str) -> None:
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(encoding="utf-8", errors="backslashreplace")
    rows = json.loads(Path(answers).read_text(encoding="utf-8"))
    try:
        reply = as_json(judge(load(Path(file), name), rows))
    except SystemExit as end:
        reason = end.code if isinstance(end.code, str) else f"it called exit({end.code})"
        reply = as_json({"error": reason})
    except Exception as error:
        frames = error.__traceback__
        while frames and frames.tb_frame.f_globals is globals():
            frames = frames.tb_next
        reply = as_json({"error": "".join(traceback.format_exception(type(error), error, frames))})
    Path(marks).write_text(reply)


if __name__ == "__main__":
    main(*sys.argv[1:])
