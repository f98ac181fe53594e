"""A reward function gets the columns that `datasets` would give it, in every format."""

from __future__ import annotations

import json
import pickle
from datetime import date, datetime, timezone
from decimal import Decimal
from pathlib import Path

import datasets
import pytest

from launcher import ROOT
from resident import Resident

pytestmark = pytest.mark.nightly

MODEL = ROOT / "docs/data/stories260K"
RECORDER = """
import pickle
def record(completions, log_metric, log_extra, **columns):
    with open(__file__ + ".pickle", "wb") as out:
        pickle.dump(columns, out)
    return [1] * len(completions)
"""
CSV = """prompt,whole,gap,real,truth,maybe,text,mixed,nothing,day,spaced,comma
a,007,1,1e3,True,true,NA,1,,2020-01-02, 1,"1,5"
b,-2,,.5,FALSE,,x,x,,2020-01-03,2,"1,200"
c,+3,3,-inf,false,False,,2.5,,2020-01-04,3 ,2
"""
COLUMNS = {
    "prompt": ["a", "b", "c"],
    **{f"wide{n}": [n, None, 2] for n in range(22)},
    "nothing": [None] * 3,
    "real": [1, 2.5, None],
    "digits": ["1", "", "03"],
    "lists": [[1, 2.5], [], [3, None]],
    "same": [{"a": 1, "b": None}, {"a": 0.5, "b": "x"}, None],
    "unlike": [{"a": 1}, {"b": [{"c": True}]}, {"a": 2}],
    "day": ["2020-01-02", "2020-01-02T03:04:05Z", None],
}
TYPED = {
    "date": [date(2020, 1, 2)] * 3,
    "time": [datetime(2020, 1, 2, 3, 4, 5, 6)] * 3,
    "utc": [datetime(2020, 1, 2, tzinfo=timezone.utc)] * 3,
    "decimal": [Decimal("-1.50")] * 3,
    "bytes": [b"\xff\x00"] * 3,
    "odd": [float("nan"), float("inf"), 0.1],
}


def write(file: Path) -> None:
    if file.suffix == ".csv":
        file.write_text(CSV)
    elif file.suffix == ".jsonl":
        rows = [dict(zip(COLUMNS, row)) for row in zip(*COLUMNS.values())]
        rows[-1]["late"] = 1
        file.write_text("".join(json.dumps(row) + "\n" for row in rows))
    else:
        table = datasets.Dataset.from_dict({**COLUMNS, **TYPED})
        table = table.cast_column("odd", datasets.Value("float32"))
        if file.suffix == ".parquet":
            table.to_parquet(file)
        else:
            table.save_to_disk(file.parent / "saved")
            next(file.parent.glob("saved/*.arrow")).rename(file)


@pytest.mark.parametrize("kind", ["csv", "jsonl", "parquet", "arrow"])
def test_columns_arrive_as_from_datasets(tmp_path: Path, resident: Resident, kind: str) -> None:
    file = tmp_path / f"problems.{kind}"
    write(file)
    (tmp_path / "my.py").write_text(RECORDER)
    resident.run(
        "evaluate", MODEL, "--data", file, "--score", tmp_path / "my.py:record", "--tokens", 1,
        "--answers", tmp_path / "answers.jsonl")
    ours = pickle.loads((tmp_path / "my.py.pickle").read_bytes())
    theirs = datasets.load_dataset(
        kind.rstrip("l"), data_files=str(file), split="train", cache_dir=tmp_path / "cache")[:]
    assert ours.pop("utc", None) == theirs.pop("utc", None)  # UTC has several spellings.
    assert {name: repr(ours[name]) for name in theirs} == {
        name: repr(values) for name, values in theirs.items()}


@pytest.mark.parametrize("kind", ["json", "parquet"])
def test_the_ground_truth_of_verl_is_found(tmp_path: Path, resident: Resident, kind: str) -> None:
    file, answers = tmp_path / f"test.{kind}", tmp_path / "answers.jsonl"
    table = datasets.Dataset.from_list([{
        "data_source": "openai/gsm8k",
        "prompt": [{"role": "user", "content": "3 + 4?"}],
        "ability": "math",
        "reward_model": {"style": "rule", "ground_truth": "7"},
        "extra_info": {"split": "test", "index": 0, "answer": "#### 7", "question": "3 + 4?"},
    }])
    getattr(table, f"to_{kind}")(file)
    resident.run(
        "evaluate", MODEL, "--data", file, "--score", "number", "--tokens", 1, "--answers", answers)
    assert json.loads(answers.read_text())["expected"].strip() == "7"
