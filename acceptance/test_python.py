"""estafette.train with real runs, and from the installed wheel in a real kernel."""

from __future__ import annotations

import datetime
import json
import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import psutil
import pytest

from launcher import ROOT

sys.path.insert(0, str(ROOT / "python"))
import estafette  # noqa: E402
from estafette import _launcher  # noqa: E402

nightly = pytest.mark.nightly

TINY = dict(
    model=str(ROOT / "docs/data/stories260K"), lora=True, answer_tokens=8, workers=1,
    set={"management.port": 0})
PROBLEMS = [{"prompt": f"Tom saw {n} cats.", "word": "Tom"} for n in range(40)]
CLIENTS = """nbclient==0.11.0 ipykernel==7.4.0 wandb==0.32.0 mlflow-skinny==3.19.0
    sqlalchemy==2.1.10 alembic==1.20.1""".split()


@pytest.fixture(autouse=True)
def in_empty_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def stays(completions: list[str], word: list[str]) -> list[bool]:
    return [wanted in text for text, wanted in zip(completions, word)]


def test_a_list_and_a_closure_train_a_model() -> None:
    rows: list[Any] = []
    words = ["Tom"] * 1000
    run = estafette.train(
        **TINY, data=PROBLEMS, reward=lambda completions: stays(completions, words),
        callback=rows.append)
    assert run.summary["fine_tune"]["score"]["after"]["value"] == 1
    assert run.summary["fine_tune"]["rewards"]["figures"]["reward"] > 0.5
    assert rows == estafette.Run(run.folder).metrics
    assert "Tom" in run.generate("Tom saw 3 cats.", temperature=0, tokens=8).split("cats.")[-1]
    with pytest.raises(estafette.Error, match="^Unknown option: '--epoch=1'") as refused:
        estafette.train(epoch=1)
    assert refused.value.status == 2


def test_an_experiment_is_stopped_resumed_and_read_as_rows() -> None:
    Path("my.conf").write_text("""
        estafette { device = cpu, workers.count = 2, evaluation.batches = 1 }
        estafette.model { batch = 2, context = 8, gpt { layers = 1, heads = 1, width = 8 } }
        experiment { variants { "=1, 2" {} }, grid { tokens = [64, 1600] }, seeds = 2 }""")
    texts = [f"Tom saw {n} cats, and then {n + 1} dogs." for n in range(400)]
    begun = estafette.sweep("my.conf", data=texts, wait=False)
    assert len(begun.stop().trials) < 4
    result = estafette.sweep(resume=True)
    assert result.folder == begun.folder
    assert [(row["rank"], row["variant"], row["tokens"]) for row in result.table] == [
        (1, "=1, 2", 1600), (2, "=1, 2", 64)]
    assert {row["planned_tokens"] for row in result.curves} == {64, 1600}
    last = {row["trial"]: row["validation_loss"] for row in estafette.Sweep(result.folder).curves}
    assert last == {row["trial"]: row["validation_loss"] for row in result.trials}
    assert result.table[0]["loss"] == pytest.approx((last[2] + last[4]) / 2)
    with pytest.raises(estafette.Error, match="--trials"):
        estafette.sweep("my.conf", trials=3)


@nightly
@pytest.mark.parametrize("form", ["list", "frame", "json", "transform"])
def test_a_reward_function_gets_what_python_shows(form: str) -> None:
    import datasets
    import pandas

    rows = [
        {"prompt": f"Tom saw {n} cats.", "answer": ["Paris", 7, {"a": [None]}][n % 3],
         "day": "2020-01-02", "date": datetime.date(2020, 1, 2)} for n in range(12)]
    table = datasets.Dataset.from_list(rows, on_mixed_types="use_json")
    data = {
        "list": rows, "frame": pandas.DataFrame(rows).set_index("prompt"), "json": table,
        "transform": table.with_transform(lambda some: {**some, "day": [1.5] * len(some["day"])}),
    }[form]
    shown = {row["prompt"]: row for row in (rows if form == "frame" else data)}
    got: list[dict[str, Any]] = []

    def record(prompts: list[str], **columns: Any) -> list[int]:
        got.extend({name: columns[name][i] for name in rows[0]} for i in range(len(prompts)))
        return [1] * len(prompts)

    estafette.train(**TINY, data=data, reward=record, epochs=1, group=2)
    assert {row["prompt"]: row for row in got} == shown


@nightly
def test_a_plan_names_the_default_data_and_a_refusal_the_keyword(
    capsys: pytest.CaptureFixture[str],
) -> None:
    tiny = dict(model=TINY["model"], lora=True, dry_run=True)
    estafette.train(**tiny, set={"data.max-bytes": "200kB"})
    assert "the JDK's Java sources" in capsys.readouterr().err
    with pytest.raises(estafette.Error, match="^cannot read data=.*completion is empty in 40 "):
        estafette.train(**tiny, data=[{"prompt": "Q", "completion": float("nan")}] * 40)


@nightly
def test_a_resume_of_another_process_is_waited_for_and_stopped() -> None:
    first = estafette.train(
        **TINY, data=PROBLEMS, reward="regex:.*Tom.*", epochs=10_000, out="run", wait=False)
    while not any(row["type"] == "push" for row in first.metrics):
        first.status()
    before = first.stop().summary
    command = [_launcher.program(), "train", "--resume", "run", "--set=management.writes=true"]
    with subprocess.Popen(command) as resume:
        run = estafette.Run("run")
        with pytest.raises(estafette.Error, match="still active"):
            while resume.poll() is None:
                assert run.summary == before
                time.sleep(0.05)
        assert run.stop().summary != before


@nightly
def test_a_run_is_steered_interrupted_and_resumed_with_its_function() -> None:
    import datasets
    import pandas

    run = estafette.train(
        **TINY, data=datasets.Dataset.from_list(PROBLEMS[4:]), reward=stays, epochs=10_000,
        validation=pandas.DataFrame(PROBLEMS[:4]), out="my run", wait=False)
    while not any(row["type"] == "push" for row in run.metrics):
        run.status()
    run.pause()
    assert run.status()["state"] == "paused"
    run.resume()
    run.stop()
    saved = max((run.folder / "checkpoints").glob("version-*"))
    with pytest.raises(estafette.Error, match="reward=stays"):
        estafette.train(resume=True, out=run.folder)

    interrupts = [signal.SIGINT]
    earlier = len(run.metrics)
    rows: list[dict[str, Any]] = []

    def interrupt(row: dict[str, Any]) -> None:
        rows.append(row)
        if row["type"] == "push" and interrupts:
            signal.default_int_handler(interrupts.pop(), None)

    with pytest.raises(KeyboardInterrupt):
        estafette.train(run.folder, resume=True, reward=stays, callback=interrupt)
    assert rows == run.metrics[earlier:]
    assert max((run.folder / "checkpoints").glob("version-*")) > saved


@nightly
def test_a_python_that_is_killed_leaves_a_checkpoint_and_no_process() -> None:
    script = (
        f"import estafette; estafette.train(**{TINY}, data={PROBLEMS}, epochs=10_000, out='run',"
        " reward=lambda completions: map(len, completions),"
        " callback=lambda row: row['type'] == 'push' and print(flush=True))")
    environment = {**os.environ, "PYTHONPATH": str(ROOT / "python")}
    with psutil.Popen([sys.executable, "-c", script], env=environment, stdout=subprocess.PIPE) as p:
        assert p.stdout.readline()
        children = p.children(recursive=True)
        p.kill()
    assert len(children) >= 3 and not psutil.wait_procs(children, 100)[1]
    assert list(Path("run/checkpoints").glob("version-*"))


@nightly
def test_the_notebook_and_the_trackers_work_from_the_wheel(tmp_path: Path) -> None:
    programs = tmp_path / "venv/bin"
    environment = os.environ | dict(
        PATH=f"{programs}:{os.defpath}", WANDB_MODE="offline", WANDB_ERROR_REPORTING="false",
        MLFLOW_TRACKING_URI="sqlite:///mlflow.db", MLFLOW_DISABLE_TELEMETRY="true")
    release = ["--platform", "this", "--quick", "--untried", "--to", tmp_path / "release"]
    subprocess.check_call([ROOT / "dev/release", *release])
    subprocess.check_call([sys.executable, "-m", "venv", "--without-pip", "venv"])
    subprocess.check_call([
        "uv", "pip", "install", "--system-certs", "--python", programs / "python",
        *tmp_path.glob("release/*.whl"), *CLIENTS])

    notebook = Path("rewards.ipynb")
    notebook.write_bytes((ROOT / "python/examples" / notebook).read_bytes())
    subprocess.check_call(["jupyter", "execute", "--inplace", notebook], env=environment)
    cells = json.loads(notebook.read_text())["cells"]
    shown = str([cell.get("outputs") for cell in cells])
    assert "<polyline" in shown and "Recommended model" in shown
    assert '{"name": "Rose", "age": 26}' in shown
    assert Path("my-model.gguf").read_bytes()[:4] == b"GGUF"

    manual = (ROOT / "docs/python.md").read_text()
    *_, wandb, mlflow = re.findall(r"```python\n(.*?)```", manual, re.DOTALL)
    script = f"""import estafette
options = dict({TINY}, data={PROBLEMS}, reward="regex:.*Tom.*")
{wandb}
{mlflow}
assert mlflow.get_run(tracked.info.run_id).data.metrics["reward"] > 0"""
    subprocess.check_call(["python", "-c", script], env=environment)
    assert b"equal_groups" in next(tmp_path.glob("wandb/offline-*/*.wandb")).read_bytes()
