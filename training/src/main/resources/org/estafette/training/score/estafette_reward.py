"""Calls reward functions as TRL does, until its input ends.

Each line of the input is a request in JSON. The replies stand between what the functions print.
"""

import asyncio
import datetime
import decimal
import faulthandler
import inspect
import io
import json
import math
import os
import queue
import signal
import sys
import threading
import time
import traceback
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any

sys.path.append(os.path.dirname(__file__))  # With PYTHONSAFEPATH, Python does not look here.
import estafette_signature  # noqa: E402
import estafette_sources  # noqa: E402

MARK = "estafette-reply:"
# A pipe keeps a write of up to 512 bytes whole, whatever other threads print.
PIECE = 480
# The rest of transformers' TrainerState that functions read.
STATE = {"is_world_process_zero": True, "is_local_process_zero": True, "log_history": ()}

# How the values of columns arrive that JSON lacks.
SPELLED: dict[str, Callable[[str], Any]] = {
    "estafette:float": float,
    "estafette:decimal": decimal.Decimal,
    "estafette:bytes": bytes.fromhex,
    "estafette:date": datetime.date.fromisoformat,
    "estafette:time": datetime.time.fromisoformat,
    "estafette:datetime": datetime.datetime.fromisoformat,
}

sources: dict[Path, estafette_sources.Source] = {}
failed: set[Path] = set()
# One for all calls, since a function's clients are bound to the loop of their first use.
loop = asyncio.new_event_loop()
# The results and logs of calls that were begun early, by their function and rows.
begun: dict[str, tuple[Any, "Logs"]] = {}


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


def imported(file: Path) -> estafette_sources.Source:
    """Imports a file once, and again if it was corrected after a failure."""
    if file in failed and file in sources and sources[file].has_changed():
        sources.pop(file).forget()
    if file not in sources:
        sources[file] = estafette_sources.Source(file)
        failed.discard(file)
    return sources[file]


def load(file: Path, name: str) -> Any:
    module = imported(file).module
    if not callable(getattr(module, name, None)):
        found = [key for key, value in vars(module).items() if inspect.isfunction(value)]
        sys.exit(f"{file} has no function {name} (expected one of: {', '.join(found)})")
    return getattr(module, name)


def restored(fields: dict[str, Any]) -> Any:
    key = next(iter(fields), "")
    return SPELLED[key](fields[key]) if key in SPELLED else fields


def completion(row: dict[str, Any]) -> Any:
    if isinstance(row["prompt"], str):
        return row["completion"]
    message = {"role": "assistant", "content": row["completion"]}
    if row["reasoning"]:
        message["reasoning_content"] = row["reasoning"]
    if row["calls"]:
        message["tool_calls"] = [{"type": "function", "function": call} for call in row["calls"]]
    return [message]


def arguments(rows: list[dict[str, Any]], state: dict[str, Any], logs: Logs) -> dict[str, Any]:
    columns = {name for row in rows for name in row["columns"]}
    return {
        "expected": [row["expected"] for row in rows],
        "trainer_state": SimpleNamespace(**STATE, **state),
        "log_metric": logs.log_metric,
        "log_extra": logs.log_extra,
        **{name: [row["columns"].get(name) for row in rows] for name in columns},
        "prompts": [row["prompt"] for row in rows],
        "completions": [completion(row) for row in rows],
        "completion_ids": [row["ids"] for row in rows],
    }


def begin(function: Any, rows: list[dict[str, Any]], state: dict[str, Any]) -> tuple[Any, Logs]:
    """An asynchronous function becomes a task, which runs whenever any task is awaited."""
    logs = Logs()
    given = arguments(rows, state, logs)
    taken = inspect.signature(function).parameters
    if not any(each.kind is each.VAR_KEYWORD for each in taken.values()):
        given = {key: value for key, value in given.items() if key in taken}
    result = function(**given)
    return loop.create_task(result) if inspect.iscoroutine(result) else result, logs


def judge(result: Any, logs: Logs, rows: list[dict[str, Any]]) -> dict[str, Any]:
    if isinstance(result, asyncio.Task):
        result = loop.run_until_complete(result)
    try:
        rewards = [math.nan if each is None else float(each) for each in result]
    except (TypeError, ValueError):
        rewards = []
    if len(rewards) != len(rows) or isinstance(result, (str, bytes, dict)):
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


def reply_to(request: dict[str, Any]) -> str:
    file, rows = Path(request["file"]).resolve(), request["rows"]
    try:
        function = load(file, request["name"])
        key = repr((file, request["name"], rows))
        reply: dict[str, Any] = {}
        if request["op"] == "begin":
            begun[key] = begin(function, rows, request["state"])
        elif rows:
            reply = judge(*(begun.pop(key, None) or begin(function, rows, request["state"])), rows)
        else:
            offered = [*arguments([], {}, Logs()), *request["columns"]]
            reply = {"refusal": estafette_signature.refusal(function, request["name"], offered)}
            calls = function, function.__call__
            reply["asynchronous"] = any(map(inspect.iscoroutinefunction, calls))
        return as_json({**reply, "fingerprint": sources[file].fingerprint})
    except SystemExit as end:
        failed.add(file)
        reason = end.code if isinstance(end.code, str) else f"it called exit({end.code})"
        return as_json({"error": reason})
    except Exception as error:
        failed.add(file)
        frames = error.__traceback__
        ours = (__name__, estafette_sources.__name__, "importlib")
        while frames and frames.tb_frame.f_globals.get("__name__", "").split(".")[0] in ours:
            frames = frames.tb_next
        lines = traceback.format_exception(type(error), error, frames)
        return as_json({"error": "".join(lines), "raised": bool(rows)})


def listen(source: int, requests: "queue.Queue[bytes]") -> None:
    """Ends the process when the run is gone, even if a function hangs."""
    with os.fdopen(source, "rb") as lines:
        for line in lines:
            requests.put(line)
    requests.put(b"")
    time.sleep(2)
    os._exit(1)


def end_after(seconds: float) -> None:
    """For a function that hangs with the GIL, which stops `listen` too. 0 cancels it."""
    if sys.platform != "win32":
        signal.alarm(min(math.ceil(seconds), 10**8))


def leave_signals_to_node() -> None:
    """A scheduler signals every process of a job, but the node still has to hand in its round."""
    if sys.platform != "win32" and os.environ.pop("ESTAFETTE_JOB", ""):
        for number in (signal.SIGTERM, signal.SIGUSR1):
            if signal.getsignal(number) == signal.SIG_DFL:
                # Children would inherit SIG_IGN, and could not be terminated.
                signal.signal(number, lambda *_: None)
                os.register_at_fork(after_in_child=partial(signal.signal, number, signal.SIG_DFL))


def main() -> None:
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # After Ctrl+C, the run finishes its step.
    leave_signals_to_node()
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(encoding="utf-8", errors="backslashreplace")
    source, sink = os.dup(0), os.dup(1)
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    requests: queue.Queue[bytes] = queue.Queue()
    threading.Thread(target=listen, args=(source, requests), daemon=True).start()
    for line in iter(requests.get, b""):
        request = json.loads(line, object_hook=restored)
        faulthandler.dump_traceback_later(request["seconds"], file=sink)
        end_after(request["seconds"] + 10)  # A run that is still there acts first.
        reply = reply_to(request)
        end_after(0)
        faulthandler.cancel_dump_traceback_later()
        for start in [*range(0, len(reply), PIECE), len(reply)]:
            os.write(sink, f"\n{MARK}{reply[start : start + PIECE]}\n".encode())


if __name__ == "__main__":
    main()
