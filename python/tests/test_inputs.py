"""The files that are written for data in memory hold what Python shows."""

from __future__ import annotations

import collections
import json
import sys
from pathlib import Path
from typing import Any

import datasets
import numpy as np
import pandas as pd
import pyarrow.parquet
import pytest

import estafette
from estafette import _inputs

ROWS = [{"prompt": f"Q{n}", "completion": "dog", "input_ids": [n, 2]} for n in range(2100)]


@pytest.fixture(autouse=True)
def in_empty_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def option(data: Any, name: str = "data") -> Any:
    return _inputs.as_option(name, data, Path("inputs"))


def written(data: Any) -> Any:
    file = option(data)
    if file.suffix == ".parquet":
        return pyarrow.parquet.read_table(file).to_pylist()
    return [json.loads(line) for line in file.read_text().splitlines()]


def test_a_dataset_keeps_its_transform_its_order_and_its_chosen_columns() -> None:
    plain = datasets.Dataset.from_list(ROWS[:9]).shuffle(seed=1).select(range(5))
    cats = plain.with_transform(lambda batch: {"text": [f"{len(batch['prompt'])} cat"]})
    assert written(cats) == [{"text": "1 cat"}] * 5
    assert written(plain) == written(plain.with_format("pandas")) == list(plain)
    assert written(plain.with_format("numpy", ["prompt"])) == list(plain.select_columns("prompt"))
    assert written(plain.with_format("numpy", ["prompt"], output_all_columns=True)) == list(plain)
    stream = plain.to_iterable_dataset().map(lambda row: {"completion": "cat"})
    assert written(stream) == [{**row, "completion": "cat"} for row in plain]


def test_the_same_rows_get_the_same_file_however_they_were_made() -> None:
    table = datasets.Dataset.from_list(ROWS)
    halves = [datasets.Dataset.from_list(part) for part in (ROWS[:7], ROWS[7:])]
    backwards = datasets.Dataset.from_list(ROWS[::-1]).select(list(range(len(ROWS)))[::-1])
    frame = pd.DataFrame(ROWS)
    categories = frame.astype({"completion": pd.CategoricalDtype(["cat", "dog"])})
    same = [
        backwards, datasets.concatenate_datasets(halves), table.filter(lambda row: True),
        table.to_iterable_dataset(num_shards=4), table.with_format("numpy")]
    assert [option(each) for each in same] == [option(table)] * len(same)
    assert option(categories) == option(frame) == option(frame[::-1].sort_index())
    assert written(table) == written(frame) == ROWS
    assert option(["é", {"n": np.int64(3)}]) == option(iter(["é", {"n": 3}]))
    assert written({"b", "c", "a"}) == [{"text": each} for each in "abc"]


@pytest.mark.parametrize("has_pyarrow", [True, False])
def test_a_named_index_is_a_column(has_pyarrow: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    frame = pd.DataFrame(ROWS[:3])
    if not has_pyarrow:
        monkeypatch.setitem(sys.modules, "pyarrow", None)
    assert written(frame.set_index("prompt")) == ROWS[:3]
    assert written(frame.set_index(["prompt", "completion"], append=True)) == ROWS[:3]
    assert written(frame.set_index("prompt", drop=False)[1:]) == ROWS[1:3]


@pytest.mark.parametrize("values", [[1, "x"], [{"a": 1}, {"b": 2}], [[1], [2.5]], [2**70, 1]])
def test_a_frame_of_mixed_types_is_read_like_its_records(values: list[Any]) -> None:
    records = [{"n": n, "answer": value} for n, value in enumerate(values)]
    assert option(pd.DataFrame(records)) == option(records)


def test_a_missing_value_is_missing() -> None:
    assert written([{"a": pd.NA, "b": [pd.NaT]}]) == [{"a": None, "b": [None]}]
    for kind in object, "str", "string":
        assert written(pd.Series(["a", None], dtype=kind)) == [{"text": "a"}, {}]
    assert written(pd.DataFrame({"a": [1, "x", np.nan, pd.NA]}))[2:] == [{"a": None}] * 2


def test_any_sequence_gives_its_rows() -> None:
    class Endless:
        def __len__(self) -> int:
            return 2

        def __getitem__(self, i: int) -> Any:
            assert i < 2
            return collections.UserDict(input_ids=np.array([i, 5]))

    assert written(Endless()) == [{"input_ids": [0, 5]}, {"input_ids": [1, 5]}]
    assert written(pd.DataFrame(ROWS[:2]).itertuples(index=False)) == ROWS[:2]


def test_names_of_files_are_read_as_files() -> None:
    names = ["a.txt", "b", "c"]
    for name in names:
        Path(name).write_text("text")
    assert option(names) == option(pd.Series(names)) == option(iter(names)) == names
    assert option(Path().glob("*.txt")) == [Path("a.txt")]
    assert written(["b", "Open a.txt", "no"])[0] == {"text": "b"}
    with pytest.raises(estafette.Error, match=r"data\[3\] = 'd' does not exist"):
        option([*names, "d"])
    with pytest.raises(estafette.Error, match="data lists 99 files .* pass a folder"):
        option(names * 33)


def test_a_number_is_a_share_and_none_is_a_slip() -> None:
    assert option(np.float32(0.5), "validation") == 0.5
    with pytest.warns(UserWarning, match="validation is None"):
        assert option(None, "validation") is None
    with pytest.raises(estafette.Error, match="data is None"):
        estafette.train(data=None)
    with pytest.raises(TypeError, match="type float"):
        option(0.5)


@pytest.mark.parametrize("name", ["data", "validation"])
def test_a_slip_is_refused_in_the_terms_of_python(name: str) -> None:
    table = datasets.Dataset.from_list(ROWS[:2])
    nothing = table.filter(lambda row: False)
    empty = [[], iter([]), pd.DataFrame(ROWS)[:0], nothing, nothing.with_transform(dict),
             table.to_iterable_dataset().filter(lambda row: False)]
    slips = [(each, " has no rows") for each in empty] + [
        (datasets.DatasetDict(train=table), " is a DatasetDict .* one split"),
        ("", " is ''"),
        ([None], " are empty"),
        (["x.txt", "y.txt"], " seems to list files"),
        (["a", ("Q", "A")], r"\[1\] is of the type tuple"),
        ([{"a": 1, "b": {1}}], r"\[0\]\['b'\] cannot be stored: .* type set"),
        (pd.DataFrame([[1, 2]], columns=["a", "a"]), " has the columns"),
    ]
    for data, message in slips:
        with pytest.raises(estafette.Error, match=name + message):
            option(data, name)
