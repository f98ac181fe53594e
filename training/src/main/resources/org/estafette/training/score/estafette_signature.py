"""Finds out before the first answer whether a function can be called as TRL calls it."""

from __future__ import annotations

import inspect
from typing import Any

# What verl passes for one answer, as the wrapper spells it. Its batches have these in the plural.
VERL = {
    "data_source": 'row.get("data_source")',
    "solution_str": "text",
    "ground_truth": "truth",
    "extra_info": 'row.get("extra_info") or {}',
}
# Other names of the answer among verl's own functions.
ANSWERS = {"predict_str": "text", "model_output": "text"}
WRAPPER = """has the signature of verl (expected that of TRL, which takes lists). \
Add this function to its file, and name {name}_trl instead:

{define} {name}_trl(completions, expected, **columns):
    rewards = []
    for i, completion in enumerate(completions):
        row = {{key: values[i] for key, values in columns.items() if isinstance(values, list)}}
        text = completion if isinstance(completion, str) else completion[-1]["content"]
        truth = (row.get("reward_model") or {{}}).get("ground_truth", expected[i])
        score = {call}
        rewards.append(score["score"] if isinstance(score, dict) else score)
    return rewards"""


def wrapper(function: Any, name: str) -> str:
    taken = inspect.signature(function).parameters
    batched = "solution_strs" in taken
    known = {f"{key}s": f"[{value}]" for key, value in VERL.items()} if batched else VERL
    if any(each.kind is each.VAR_KEYWORD for each in taken.values()):
        passed = dict(known)
    else:
        passed = {key: value for key, value in known.items() if key in taken}
    passed.update({key: value for key, value in ANSWERS.items() if key in taken})
    lines = "".join(f"\n            {key}={value}," for key, value in passed.items())
    call = f"{name}({lines}\n        )"
    waits = inspect.iscoroutinefunction(function)
    call = (f"(await {call})" if waits else call) + ("[0]" if batched else "")
    return WRAPPER.format(define="async def" if waits else "def", name=name, call=call)


def refusal(function: Any, name: str, offered: list[str]) -> str | None:
    """Says what to change, in words that continue the function's name."""
    taken = set(inspect.signature(function).parameters)
    of_verl = {"solution_str", "solution_strs", *ANSWERS}.difference(offered)
    if "completions" not in taken and taken & of_verl:
        return wrapper(function, name)
    # A decorator may supply arguments of its own.
    missing = [
        each.name
        for each in inspect.signature(function, follow_wrapped=False).parameters.values()
        if each.default is each.empty
        and each.kind not in (each.VAR_KEYWORD, each.VAR_POSITIONAL)
        and each.name not in offered
    ]
    if not missing:
        return None
    return (
        f"takes {', '.join(missing)}, which the data has no column for (expected parameters among"
        f" {', '.join(sorted(set(offered)))}); rename the parameter, or give it a default"
    )
