"""llama.cpp's server and Ollama, each on a free port of this machine."""

from __future__ import annotations

import contextlib
import json
import shutil
import signal
import socket
import subprocess
import urllib.error
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from launcher import Command


class ModelServer:
    def __init__(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port: int = free.getsockname()[1]
        self.address = f"127.0.0.1:{self.port}"

    def post(self, path: str, **body: Any) -> Any:
        request = urllib.request.Request(
            f"http://{self.address}/{path}", json.dumps(body).encode(),
            {"Content-Type": "application/json"})
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as got:
                return json.load(got)
        except urllib.error.HTTPError as refusal:
            raise AssertionError(refusal.read().decode()) from None


@contextlib.contextmanager
def _running(arguments: list[str], log: Path, ready: str) -> Iterator[None]:
    command = Command(arguments, log.parent, log)
    try:
        command.until(lambda: ready in command.screen, "it listens")
        yield
    finally:
        command.signal(signal.SIGKILL)
        command.process.wait()


@contextlib.contextmanager
def llama_server(model: Path) -> Iterator[ModelServer]:
    server = ModelServer()
    # A cache in f16 would add errors that are not the file's.
    options = (f"--host 127.0.0.1 --port {server.port} --offline --threads 1 --parallel 1 --fit off"
               " --no-warmup --ctx-size 512 --flash-attn off -ctk f32 -ctv f32")
    with _running(["llama-server", "--model", str(model), *options.split()],
                  model.with_name("llama-server"), "is listening on"):
        yield server


class Ollama(ModelServer):
    def create(self, name: str, modelfile: Path) -> None:
        done = subprocess.run(
            ["env", f"OLLAMA_HOST={self.address}", "ollama", "create", name, "-f", modelfile],
            capture_output=True, text=True)
        assert done.returncode == 0, done.stderr


@contextlib.contextmanager
def ollama_server(home: Path) -> Iterator[Ollama]:
    """It has only the models that a test creates."""
    assert shutil.which("ollama"), "Ollama is missing; dev/peers --ollama installs it"
    server = Ollama()
    settings = [f"HOME={home}", f"OLLAMA_MODELS={home / 'models'}", f"OLLAMA_HOST={server.address}",
                "OLLAMA_NO_CLOUD=1", "OLLAMA_FLASH_ATTENTION=0", "OLLAMA_MAX_LOADED_MODELS=1"]
    with _running(["env", *settings, "ollama", "serve"], home / "ollama", "Listening on"):
        yield server
