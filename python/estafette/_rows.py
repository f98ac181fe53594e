"""Writes Python's rows as JSON lines, which the class PythonRows reads with the same types."""

from __future__ import annotations

import dataclasses
import datetime
import decimal
import json
import sys
from pathlib import Path
from typing import Any, Iterable, Mapping

from ._command import Error, WrongType

ENDING = ".python.jsonl"


def write(name: str, rows: Iterable[object], file: Path) -> None:
    """`name` is the keyword that the rows were given as."""
    count = missing = 0
    with file.open("w", encoding="utf-8", newline="\n") as out:
        for row in rows:
            record = _record(f"{name}[{count}]", row)
            try:
                out.write(line(record) + "\n")
            except TypeError as error:
                raise WrongType(
                    f"{name}[{count}]{_place(record)} cannot be stored: {error}; convert it, or"
                    " leave it out"
                ) from None
            count, missing = count + 1, missing + (not record)
    if count == 0:
        raise no_rows(name)
    if missing == count:
        raise Error(f"all rows of {name} are empty (expected texts or records)", 3)


def no_rows(name: str) -> Error:
    return Error(
        f"{name} has no rows (expected at least one); a filter may have removed them all, or a"
        " generator may be used up", 3,
    )


def line(value: object) -> str:
    return json.dumps(value, default=_spelled)


def is_missing(value: object) -> bool:
    """Whether it is one of the values that stand for an empty cell."""
    if type(value).__name__ in ("NAType", "NaTType"):
        return True
    numpy = sys.modules.get("numpy")
    floats = (float, numpy.floating) if numpy else float
    return value is None or (isinstance(value, floats) and value != value)


def _record(place: str, row: Any) -> object:
    if isinstance(row, str):
        return {"text": row}
    if is_missing(row):
        return {}
    if (fields := _fields(row)) is not None:
        return fields
    items = row.tolist() if hasattr(row, "tolist") else row
    if isinstance(items, (list, tuple)) and all(isinstance(each, Mapping) for each in items):
        return items  # These are the messages of one chat.
    raise WrongType(
        f"{place} is of the type {type(row).__name__} (expected a text, a list of messages, or a"
        ' dict that names its fields, such as {"prompt": ..., "completion": ...} or'
        ' {"input_ids": ...})'
    )


def _fields(value: Any) -> dict[Any, Any] | None:
    if isinstance(value, Mapping):
        return dict(value)
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return dataclasses.asdict(value)
    for method in "_asdict", "to_dict":  # A named tuple has the first, a frame's row the second.
        if hasattr(value, method):
            return dict(getattr(value, method)())
    return None


def _place(record: object) -> str:
    """The field that cannot be stored, as a subscript."""
    for key, value in record.items() if isinstance(record, dict) else ():
        try:
            line({key: value})
        except TypeError:
            return f"[{key!r}]"
    return ""


def _spelled(value: Any) -> object:
    """Values that JSON lacks get the tags from which a reward function's values are restored."""
    if is_missing(value):
        return None
    if isinstance(value, datetime.datetime):
        return {"estafette:datetime": datetime.datetime.isoformat(value)}
    if isinstance(value, datetime.date):
        return {"estafette:date": value.isoformat()}
    if isinstance(value, datetime.time):
        return {"estafette:time": value.isoformat()}
    if isinstance(value, decimal.Decimal):
        return {"estafette:decimal": str(value)}
    if isinstance(value, bytes):
        return {"estafette:bytes": value.hex()}
    if isinstance(value, Mapping):
        return dict(value)
    if str(getattr(value, "dtype", "")) == "datetime64[ns]" and not hasattr(value, "index"):
        value = value.astype("datetime64[us]")  # NumPy would give nanoseconds as a number.
    for method in "tolist", "isoformat":
        if hasattr(value, method):
            return getattr(value, method)()
    raise TypeError(
        f"it holds a value of the type {type(value).__name__} (expected texts, numbers, dates,"
        " bytes, lists or dicts)"
    )
