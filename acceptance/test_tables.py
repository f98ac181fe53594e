"""Sites with different columns train one model, and their rows stay where they are."""

from __future__ import annotations

import csv
import io
import math
import random
from pathlib import Path

import pyarrow
import pyarrow.parquet
import pytest

from joining import join_line
from launcher import Estafette
from machines import Network

pytestmark = [pytest.mark.nightly, pytest.mark.scalar_kernels]

USAGE = 2
COLUMNS = ["x0", "x1", "x2", "x3", "x4", "x5"]

Row = dict[str, object]


def patients(count: int, columns: list[str], seed: int) -> list[Row]:
    """The outcome depends on all six columns, and a tenth of the cells are empty."""
    rng = random.Random(seed)
    rows: list[Row] = []
    for number in range(count):
        x = {name: rng.gauss(0, 1) for name in COLUMNS}
        ill = rng.random() < 1 / (1 + math.exp(-3 * sum(x.values())))
        cells = {c: round(50 + 10 * x[c], 2) if rng.random() > 0.1 else None for c in columns}
        outcome = "ill" if ill else "well"
        rows.append({"name": f"patient-{seed}-{number}", **cells, "outcome": outcome})
    return rows


def save(file: Path, rows: list[Row], german: bool = False) -> None:
    with file.open("w", newline="", encoding="utf-8-sig" if german else "utf-8") as out:
        writer = csv.writer(out, delimiter=";" if german else ",")
        writer.writerows([["Station 4"], []] if german else [])
        writer.writerow(rows[0])
        for row in rows:
            cells = ["" if cell is None else str(cell) for cell in row.values()]
            writer.writerow(cell.replace(".", ",") if german else cell for cell in cells)


def accuracy(machine: Estafette, run: str) -> float:
    rows = list(csv.DictReader(io.StringIO(machine.run("predict", run, "test.parquet").stdout)))
    return sum(row["predicted_outcome"] == row["outcome"] for row in rows) / len(rows)


def test_the_joint_model_of_two_sites_is_ahead_of_the_model_of_each(network: Network) -> None:
    a, b = network.add("a"), network.add("b", behind_router=True)
    save(a.folder / "site.csv", patients(800, COLUMNS[:4], 1))
    save(b.folder / "site.csv", patients(800, COLUMNS[2:], 2), german=True)
    test = pyarrow.Table.from_pylist(patients(2000, COLUMNS[::-1], 3))
    table = ["--data", "site.csv", "--label", "outcome"]
    alone = []
    for site in (a, b):
        pyarrow.parquet.write_table(test, site.folder / "test.parquet")
        site.run("train", *table, "--out", "own")
        alone.append(accuracy(site, "own"))

    (a.folder / "b.json").write_text(b.run("data", "columns", *table).stdout)
    train = a.start("train", *table, "--site", "b.json", "--invite", "--out", "joint")
    join = join_line(train)
    assert "keeps its data to itself" in b.run(*join, status=USAGE).screen
    save(b.folder / "more.csv", [{**row, "pulse": 60} for row in patients(50, COLUMNS, 4)])
    assert 'no column "pulse"' in b.run(*join, "--data", "more.csv", status=USAGE).screen
    b.run(*join, "--data", "site.csv")
    train.wait()

    joint = accuracy(a, "joint")
    print(f"alone {alone}, joint {joint}")
    assert min(alone) > 0.7 and joint > max(alone) + 0.04
    evaluated = a.run("evaluate", "joint", "--data", "test.parquet", "--json").json()
    assert math.isclose(evaluated["validation_accuracy"], joint, abs_tol=1e-3)
    for site, foreign in ((a, b"patient-2-"), (b, b"patient-1-")):
        files = (file for file in site.folder.rglob("*") if file.is_file())
        assert not [file for file in files if foreign in file.read_bytes()]
