"""Turns data frames and data sets into Parquet, or into rows where Parquet would change them."""

from __future__ import annotations

import dataclasses
import importlib
import sys
from pathlib import Path
from typing import Any, Callable, Iterable, Iterator

from . import _rows
from ._command import Error, WrongType

GROUP_ROWS = 1000


@dataclasses.dataclass(frozen=True)
class Parquet:
    write: Callable[[Path], object]


def is_a(value: object, module: str, kind: str) -> bool:
    """It imports nothing, because the module of an existing value has been imported."""
    return isinstance(value, getattr(sys.modules.get(module), kind, ()))


def content(name: str, data: Any) -> Parquet | Any:
    """Anything that is no table is returned as it is."""
    if is_a(data, "pandas", "DataFrame"):
        return _of_frame(name, data)
    if is_a(data, "datasets", "Dataset"):
        return _of_dataset(name, data)
    if is_a(data, "datasets", "IterableDataset"):
        if data.features is None:  # The types of its columns are unknown, and may vary.
            return data
        return _of_tables(name, data.with_format("arrow").iter(GROUP_ROWS))
    if is_a(data, "pyarrow", "Table"):
        return _of_tables(name, _slices(data))
    if is_a(data, "polars", "LazyFrame"):
        raise WrongType(f"{name} is a LazyFrame (expected its rows); pass {name}.collect()")
    for method in "to_parquet", "write_parquet":
        if hasattr(data, method):
            if len(data) == 0:
                raise _rows.no_rows(name)
            return Parquet(getattr(data.rechunk() if hasattr(data, "rechunk") else data, method))
    return data


def _of_dataset(name: str, data: Any) -> Parquet | Iterable[object]:
    shown = data.format
    own_rows = type(data).__getitem__ is not sys.modules["datasets"].Dataset.__getitem__
    if shown["type"] == "custom" or own_rows:
        # A transform may treat a batch differently from a row, for example by padding it.
        return (data[i] for i in range(len(data)))
    columns = None if shown["output_all_columns"] else shown["columns"]
    wanted = [each for each in data.column_names if columns is None or each in columns]
    return _of_tables(name, data.with_format("arrow", columns=wanted).iter(GROUP_ROWS))


def _of_frame(name: str, frame: Any) -> Parquet | Iterable[object]:
    if frame.columns.nlevels > 1 or not frame.columns.is_unique:
        raise Error(
            f"{name} has the columns {list(frame.columns)!r:.200} (expected one name for each, and"
            " no name twice); rename them", 2,
        )
    # An index without a name only numbers the rows.
    levels = [each for each in frame.index.names if each is not None and each not in frame.columns]
    frame = (frame.reset_index(levels) if levels else frame).reset_index(drop=True)
    frame = frame.rename(columns=str)
    table = _as_table(frame)
    if table is not None:
        return _of_tables(name, _slices(table))
    rows = frame.astype(object).itertuples(index=False, name=None)
    return (dict(zip(frame.columns, _cells(row))) for row in rows)


def _cells(values: Iterable[object]) -> list[object]:
    return [None if _rows.is_missing(each) else each for each in values]


def _as_table(frame: Any) -> Any:
    """None if pyarrow is missing, or would refuse or change a value."""
    try:
        pyarrow = importlib.import_module("pyarrow")
    except ImportError:
        return None
    try:
        table = pyarrow.Table.from_pandas(frame, preserve_index=False)
    except (pyarrow.ArrowException, OverflowError, TypeError):
        return None
    for name, column in zip(frame.columns, table.columns):
        if frame[name].dtype == object and column.type != pyarrow.string():
            try:
                if _rows.line(_cells(frame[name])) != _rows.line(column.to_pylist()):
                    return None
            except TypeError:
                pass  # Only Parquet can hold this column.
    return table


def _slices(table: Any) -> Iterator[Any]:
    return (table.slice(start, GROUP_ROWS) for start in range(0, len(table), GROUP_ROWS))


def _of_tables(name: str, tables: Iterable[Any]) -> Parquet:
    def write(file: Path) -> None:
        groups = (_canonical(table) for table in tables if len(table))
        if (first := next(groups, None)) is None:
            raise _rows.no_rows(name)
        parquet = importlib.import_module("pyarrow.parquet")
        with parquet.ParquetWriter(file, first.schema, store_schema=False) as writer:
            writer.write_table(first)
            for group in groups:
                writer.write_table(group.cast(first.schema))

    return Parquet(write)


def _canonical(table: Any) -> Any:
    """Chunks, categories and metadata tell how a table was made, and must not reach the file."""
    pyarrow = importlib.import_module("pyarrow")
    columns = [
        column.cast(column.type.value_type) if pyarrow.types.is_dictionary(column.type) else column
        for column in table.columns
    ]
    return pyarrow.table(columns, names=table.column_names).combine_chunks()
