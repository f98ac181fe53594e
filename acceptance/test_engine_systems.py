"""What the PyTorch engine does about the limits of systems and builds that no test machine has."""

from __future__ import annotations

import importlib.util
import os
import platform
import socket
from pathlib import Path
from typing import Any

import pytest

import engine_node  # noqa: F401  Puts the engine on the path.
from estafette_engine import environment, link

LINUX, WSL = ("Linux", "6.8.0-generic"), ("Linux", "6.6.87.2-microsoft-standard-WSL2")


def test_a_tensor_arrives_through_a_socket_that_refuses_long_reads(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    class Limited(socket.socket):
        def recv_into(self, buffer: Any, *more: Any) -> int:
            if len(buffer) > link.PIECE_BYTES:
                raise OSError("Invalid argument")
            return super().recv_into(buffer, *more)

    monkeypatch.setattr(link, "PIECE_BYTES", 8192)
    sent, received = bytes(range(251)) * 200, bytearray(251 * 200)
    node, other = socket.socketpair()
    with node, Limited(fileno=other.detach()) as connection:
        node.sendall(b'{"bytes": %d}\n%b{"op": "next"}\n' % (len(sent), sent))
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


def test_a_users_high_watermark_gets_no_low_one_above_it(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "environ", {"PYTORCH_MPS_HIGH_WATERMARK_RATIO": "0.5"})
    environment.prepare()
    assert [value for key, value in os.environ.items() if "WATERMARK" in key] == ["0.5"]
