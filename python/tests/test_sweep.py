"""What a Sweep makes of its folder. The command is played."""

from __future__ import annotations

import fcntl
import sys
from pathlib import Path

import pandas
import pytest

import estafette
from estafette import _launcher

CURVES = """trial,state,variant,a.rate,a.flag,a.list,seed,seconds,validation_loss
1,finished,7,1,true,"[1,2]",1,0.0,
1,finished,7,1,true,"[1,2]",1,1.0E-4,2.5
2,diverged,"'=<b>, ""x""!",0.5,,-3,2,3.0,Infinity
"""


def opened(folder: Path, **files: str) -> estafette.Sweep:
    (folder / "sweep.json").touch()
    for name, text in files.items():
        (folder / f"{name}.csv").write_text(text)
    return estafette.Sweep(folder)


def test_each_column_has_one_type(tmp_path: Path) -> None:
    rows = opened(tmp_path, curves=CURVES).curves
    assert [repr(list(row.values())) for row in (rows[0], rows[2])] == [
        "[1, 'finished', '7', 1.0, True, '[1,2]', 1, 0.0, None]",
        """[2, 'diverged', '=<b>, "x"!', 0.5, None, '-3', 2, 3.0, inf]"""]
    frame = pandas.DataFrame(rows)
    assert [frame[name].dtype.kind for name in ("seed", "a.rate", "validation_loss")] == list("iff")


def test_a_sweep_without_results_has_no_rows_and_another_folder_is_refused(tmp_path: Path) -> None:
    with pytest.raises(estafette.Error, match="no sweep.json"):
        estafette.Sweep(tmp_path)
    sweep = opened(tmp_path, table="rank,variant\n")
    assert sweep.table == sweep.curves == []


def test_a_notebook_shows_names_as_text(tmp_path: Path) -> None:
    (tmp_path / "figure.svg").write_text("<svg/>")
    page = opened(tmp_path, table=CURVES)._repr_html_()
    assert "=&lt;b&gt;" in page and page.endswith("<svg/>")


def test_a_sweep_of_another_process_is_not_stopped(tmp_path: Path) -> None:
    with (tmp_path / ".lock").open("w") as lock, pytest.raises(estafette.Error, match="another"):
        fcntl.flock(lock, fcntl.LOCK_EX)
        opened(tmp_path).stop()


def test_a_stopped_sweep_suggests_the_call_that_resumes_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    program = tmp_path / "program"
    program.write_text(f"""#!{sys.executable}
import signal, sys
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
print(*sys.argv[1:], "\\n  folder    runs/a (b) (trials/N.log has it)", flush=True)
signal.sigwait([signal.SIGTERM])
print("  resume    estafette sweep --resume --out x")
raise SystemExit(130)
""")
    program.chmod(0o700)
    monkeypatch.setattr(_launcher, "program", lambda: program)
    monkeypatch.chdir(tmp_path)
    folder = estafette.sweep(range={"a": "1..3"}, score=lambda **_: 1, wait=False).stop().folder
    shown = capsys.readouterr().err
    assert folder == tmp_path / "runs/a (b)" and "sweep --plain --range=a=1..3 " in shown
    assert f"estafette.sweep(resume=True, out={str(folder)!r}, score=...)" in shown
