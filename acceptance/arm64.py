"""Estafette on an emulated arm64 processor, alone and together with this x86-64 machine.

dev/arm64 runs this file, and sets ARM64_JAVA_HOME and ARM64_LIBRARIES. It takes minutes, so its
name keeps it out of the acceptance suite.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path

import pytest

import samples
from joining import join_line
from launcher import ROOT, Estafette, settings
from learning import losses
from runs import RunFolder

#: Seconds after which an emulated command counts as hanging.
TIMEOUT = 1800
#: Without the optimising compiler a JVM starts sooner, but its kernels are scalar.
SCALAR = "-XX:TieredStopAtLevel=1"
VECTORS = ("-XX:+UnlockDiagnosticVMOptions -XX:-DisplayVMOutput"
           f" -XX:CompilerDirectivesFile={ROOT / 'dev/test-jit.json'}")
COMMON = {
    "schedule.warmup": 0, "evaluation.every": 1, "evaluation.batches": 1, "evaluation.sample": 0,
    "local-steps.schedule": "fixed", "local-steps.count": 2, "management.port": 0,
}
#: An emulated JVM takes long to answer while it loads classes.
PATIENT = {
    "cluster.timeout": "30m", "akka.cluster.failure-detector.acceptable-heartbeat-pause": "5m",
    "akka.remote.artery.advanced.tcp.connection-timeout": "2m",
    "akka.remote.artery.advanced.handshake-timeout": "2m",
}


def emulated(folder: Path, options: str) -> Estafette:
    return Estafette(folder, [
        "env", f"ESTAFETTE_JAVA_HOME={os.environ['ARM64_JAVA_HOME']}",
        f"ESTAFETTE_CLASSPATH={os.environ['ARM64_LIBRARIES']}",
        # With -Xshare the launcher writes no class archive, which would take minutes.
        f"ESTAFETTE_OPTS=-XX:ActiveProcessorCount=2 -Xshare:auto {options}",
    ])


@pytest.fixture
def arm(tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Estafette]:
    """The launcher with an arm64 JVM."""
    launcher = emulated(tmp_path, getattr(request, "param", SCALAR))
    yield launcher
    launcher.close()


def test_an_arm64_node_and_an_x86_coordinator_finish_a_lora_run(
    estafette: Estafette, arm: Estafette
) -> None:
    run = RunFolder(estafette.folder / "run")
    chats = samples.write_chats(estafette.folder / "chats.jsonl")
    # In synchronous rounds the slow node cannot be left behind.
    train = estafette.start(
        "train", "--plain", "--out", run.path, "--model", samples.STORIES, "--data", chats,
        "--lora", "--workers", 1, "--port", 0, "--tokens", 16 * 96,
        *settings(COMMON | PATIENT | {
            "strategy": "sync", "workers.await-nodes": 2, "workers.timeout": "10m",
            "model.batch": 1, "model.context": 96, "exchange.codec": "8-bit",
        }),
    )
    node = arm.start(*join_line(train), "--plain", "--workers", 1, *settings(PATIENT))
    node.wait(timeout=TIMEOUT)
    train.wait()
    print(train.screen, node.screen)

    assert {push["worker"] for push in run.pushes()} == {"worker-0", "worker-1"}
    assert run.summary()["worker_restarts"] == 0
    before, after = losses("lora-on-chats", run.model())
    assert after < before - 0.1
    # A worker whose kernels computed something else would stand out.
    assert max(push["loss"] for push in run.pushes()) < before + 1.5


def architecture(run: RunFolder) -> str:
    return str(run.summary()["machine"]["architecture"])


@pytest.mark.parametrize("arm", [VECTORS], indirect=True, ids=["vectors"])
def test_each_resumes_the_checkpoint_of_the_other(estafette: Estafette, arm: Estafette) -> None:
    text = samples.write_text(estafette.folder / "text.txt")
    tokens = 10 * 32

    def begin(machine: Estafette, name: str) -> RunFolder:
        command = machine.start(
            "train", "--plain", "--out", name, "--data", text, "--workers", 1, "--tokens", tokens,
            *settings(COMMON | {
                "workers.timeout": "10m", "model.batch": 1, "model.context": 32,
                "model.gpt.layers": 1, "model.gpt.width": 16, "model.gpt.heads": 2,
            }),
        )
        print(command.wait(timeout=TIMEOUT).screen)
        return RunFolder(machine.folder / name)

    def resume(machine: Estafette, run: RunFolder) -> None:
        saved = run.model()
        command = machine.start(
            "train", "--plain", "--resume", "--out", run.path, "--tokens", 2 * tokens)
        print(command.wait(timeout=TIMEOUT).screen)
        assert f"resumed from {saved}" in command.screen
        assert run.summary()["tokens"] >= 2 * tokens

    from_arm, from_x86 = begin(arm, "from-arm"), begin(estafette, "from-x86")
    assert (architecture(from_arm), architecture(from_x86)) == ("aarch64", "amd64")
    resume(estafette, from_arm)
    resume(arm, from_x86)
    assert (architecture(from_arm), architecture(from_x86)) == ("amd64", "aarch64")

    # One worker takes the same steps on both, so only rounding tells the two runs apart.
    one, other = ([push["loss"] for push in run.pushes()] for run in (from_arm, from_x86))
    assert one == pytest.approx(other, abs=1e-3)
    before, after = losses("own", from_x86.model())
    assert after < before - 0.1
    assert losses("own", from_arm.model())[1] == pytest.approx(after, abs=1e-3)
