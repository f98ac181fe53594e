"""What the PyTorch engine does about the limits of systems and builds that no test machine has."""

from __future__ import annotations

import importlib.util
import io
import os
import platform
import socket
import threading
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import torch

import engine_node  # noqa: F401  Puts the engine on the path.
from estafette_engine import devices, environment, link

LINUX, WSL = ("Linux", "6.8.0-generic"), ("Linux", "6.6.87.2-microsoft-standard-WSL2")


@pytest.fixture(autouse=True)
def no_options(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(environment, "options", [])


def test_a_tensor_arrives_through_a_socket_that_refuses_long_reads(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    class Limited(socket.socket):
        def recv_into(self, buffer: Any, *more: Any) -> int:
            if len(buffer) > link.PIECE_BYTES:
                raise OSError("Invalid argument")
            return super().recv_into(buffer, *more)

    # The link's buffer is filled with one read.
    monkeypatch.setattr(link, "PIECE_BYTES", io.DEFAULT_BUFFER_SIZE)
    sent = bytes(range(251)) * (io.DEFAULT_BUFFER_SIZE // 32)
    received = bytearray(len(sent))
    node, other = socket.socketpair()
    with node, Limited(fileno=other.detach()) as connection:
        message = b'{"bytes": %d}\n%b{"op": "next"}\n' % (len(sent), sent)
        threading.Thread(target=node.sendall, args=[message], daemon=True).start()
        engine = link.Link(connection)
        engine.receive()
        engine.read(memoryview(received).cast("i", [2, len(sent) // 8]))
        engine.send({})
        assert received == sent and engine.receive() == {"op": "next"}


@pytest.mark.parametrize("cuda, system, expands", [
    ("13.2", LINUX, True), (None, LINUX, False), ("13.2", WSL, False),
    ("13.2", ("Windows", "11"), False),
])
def test_segments_expand_only_with_cuda_on_linux_itself(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, cuda: str | None, system: tuple[str, str],
    expands: bool,
) -> None:
    (tmp_path / "version.py").write_text(f"cuda = {cuda!r}\nhip = {None if cuda else '7.2'!r}\n")
    spec = importlib.util.spec_from_file_location("torch", tmp_path / "__init__.py")
    monkeypatch.setattr(importlib.util, "find_spec", lambda _: spec)
    monkeypatch.setattr(platform, "system", lambda: system[0])
    monkeypatch.setattr(platform, "release", lambda: system[1])
    monkeypatch.setattr(os, "environ", {})
    environment.prepare()
    assert ("PYTORCH_ALLOC_CONF" in os.environ) == expands
    assert ("TORCH_ROCM_AOTRITON_ENABLE_EXPERIMENTAL" in os.environ) == (not cuda)
    assert ("TORCH_CUDNN_SDPA_DEPRIORITIZED" in os.environ) == bool(cuda)
    assert (environment.GRAPHS in environment.options) == bool(cuda)
    assert len(environment.options) == 1 + expands

    environment.options.clear()
    environment.prepare()
    assert not environment.options, "what was set before is the user's"


def test_a_users_high_watermark_gets_no_low_one_above_it(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "environ", {"PYTORCH_MPS_HIGH_WATERMARK_RATIO": "0.5"})
    environment.prepare()
    assert [value for key, value in os.environ.items() if "WATERMARK" in key] == ["0.5"]


def test_options_are_switched_after_the_import() -> None:
    environment.options.extend([environment.FUSED_ATTENTION, environment.EXPANDABLE_SEGMENTS])
    for on in False, True:
        devices.Device.open("meta", "float32", environment.options if on else [])
        assert torch.backends.cuda.mem_efficient_sdp_enabled() == on
        assert torch._C._accelerator_getAllocatorSettings() == f"expandable_segments:{on}"


@pytest.mark.parametrize("hip, system, vram, free", [
    ("7.2", LINUX, 8, 6), ("7.2", LINUX, 4, 7), ("7.2", LINUX, None, 7),
    ("7.2", ("Windows", "11"), None, 6), (None, WSL, None, 6.5), (None, LINUX, 8, 7),
])
def test_free_memory_leaves_out_what_the_driver_does_not_count(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, hip: str | None, system: tuple[str, str],
    vram: int | None, free: float,
) -> None:
    card = SimpleNamespace(pci_domain_id=0, pci_bus_id=12, pci_device_id=0, total_memory=8 << 30)
    if vram:
        (folder := tmp_path / "0000:0c:00.0").mkdir()
        (folder / "mem_info_vram_total").write_text(f"{vram << 30}\n")
        (folder / "mem_info_vram_used").write_text(f"{2 << 30}\n")
    limits: list[float] = []
    monkeypatch.setattr(devices, "PCI_DEVICES", tmp_path)
    monkeypatch.setattr(platform, "system", lambda: system[0])
    monkeypatch.setattr(platform, "release", lambda: system[1])
    monkeypatch.setattr(torch.version, "hip", hip)
    monkeypatch.setattr(torch.accelerator, "get_memory_info", lambda _: (7 << 30, 8 << 30))
    monkeypatch.setattr(torch.cuda, "get_device_properties", lambda _: card)
    monkeypatch.setattr(
        torch.cuda, "set_per_process_memory_fraction", lambda f, _: limits.append(f))
    assert devices.Device.open("cuda", "float32").free_bytes() == free * 2**30
    assert limits == ([] if system == LINUX else [free / 8])
    not_ready = RuntimeError("CUDA driver error: device not ready")
    assert devices.is_out_of_memory(not_ready) == (system == WSL)
