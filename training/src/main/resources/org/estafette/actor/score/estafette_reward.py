"""Calls a reward function as TRL does.

Usage: estafette_reward.py FILE NAME ANSWERS.json, whose rows are replaced by their rewards.
"""

import asyncio
import importlib.util
import inspect
import json
import math
import sys
from pathlib import Path
from typing import Any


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


def arguments(rows: list[dict[str, Any]]) -> dict[str, Any]:
    columns = {name for row in rows for name in row["columns"]}
    return {
        "expected": [row["expected"] for row in rows],
        "trainer_state": None,
        **{name: [row["columns"].get(name) for row in rows] for name in columns},
        "prompts": [row["prompt"] for row in rows],
        "completions": [
            row["completion"]
            if isinstance(row["prompt"], str)
            else [{"role": "assistant", "content": row["completion"]}]
            for row in rows
        ],
        "completion_ids": [row["ids"] for row in rows],
    }


def main(file: str, name: str, exchange: str) -> None:
    function = load(Path(file), name)
    rows = json.loads(Path(exchange).read_text(encoding="utf-8"))
    given = arguments(rows)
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
    Path(exchange).write_text(json.dumps([r if math.isfinite(r) else None for r in rewards]))


if __name__ == "__main__":
    main(*sys.argv[1:])
