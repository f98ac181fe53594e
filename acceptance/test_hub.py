"""Models by name, with a Hub behind a company's proxy and a cache that Python uses too."""

from __future__ import annotations

import base64
import hashlib
import json
import ssl
import subprocess
import sys
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import filelock
import huggingface_hub
import peft
import pytest

import samples
from launcher import Estafette, settings
from runs import RunFolder

NAME = "org/stories"
COMMIT = "c0ffee" + "0" * 34
FILES = {file.name: file.read_bytes() for file in samples.STORIES.iterdir() if file.is_file()}


def tag(name: str) -> str:
    content = FILES[name]
    if name.endswith(".safetensors"):
        return hashlib.sha256(content).hexdigest()
    return hashlib.sha1(b"blob %d\0" % len(content) + content).hexdigest()


class ProxiedHub(BaseHTTPRequestHandler):
    """A proxy that wants a password, and that is itself the Hub at the end of each tunnel."""

    protocol_version = "HTTP/1.1"
    tls: ssl.SSLContext
    downloads: list[str]

    def do_CONNECT(self) -> None:
        if self.headers["Proxy-Authorization"] != "Basic " + base64.b64encode(b"me:p@ss").decode():
            return self.send_error(407)
        self.send_response(200)
        self.end_headers()
        self.request = self.tls.wrap_socket(self.request, server_side=True)
        self.setup()
        self.close_connection = False

    def do_GET(self) -> None:
        if self.headers["Authorization"] != "Bearer hf_x" or "Proxy-Authorization" in self.headers:
            return self.send_error(401)
        name = self.path.rsplit("/", 1)[1]
        if self.path.startswith(f"/api/models/{NAME}/revision/"):
            files = [{"rfilename": file} for file in FILES]
            body = json.dumps({"id": NAME, "sha": COMMIT, "siblings": files}).encode()
        elif name in FILES:
            body = FILES[name]
        else:
            return self.send_error(404)
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        if name in FILES:
            self.send_header("ETag", f'"{tag(name)}"')
            self.send_header("X-Repo-Commit", COMMIT)
        self.end_headers()
        if self.command == "GET":
            self.downloads.append(name)
            self.wfile.write(body)

    do_HEAD = do_GET


@pytest.fixture
def downloads(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[list[str]]:
    """Points commands at that Hub, and lists what they download."""
    key, certificate = tmp_path / "key.pem", tmp_path / "hub.pem"
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=hub.test",
         "-addext", "subjectAltName=DNS:hub.test", "-keyout", key, "-out", certificate],
        check=True, capture_output=True,
    )
    certificate.write_text("# Bundles have comments.\n" + certificate.read_text())
    ProxiedHub.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    ProxiedHub.tls.load_cert_chain(certificate, key)
    ProxiedHub.downloads = []
    with ThreadingHTTPServer(("127.0.0.1", 0), ProxiedHub) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        variables = {
            "HF_ENDPOINT": "https://hub.test", "HF_TOKEN": "hf_x", "HF_HUB_OFFLINE": "0",
            "HF_HOME": tmp_path, "HF_HUB_CACHE": tmp_path / "hub", "SSL_CERT_FILE": certificate,
            "https_proxy": f"http://me:p%40ss@127.0.0.1:{server.server_port}",
            "no_proxy": "127.0.0.1", "HF_HUB_ETAG_TIMEOUT": 60,
        }
        for variable, value in variables.items():
            monkeypatch.setenv(variable, str(value))
        yield ProxiedHub.downloads
        server.shutdown()


@pytest.mark.scalar_kernels
def test_python_and_estafette_share_files_and_locks_and_peft_finds_the_base(
    estafette: Estafette, tmp_path: Path, downloads: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    script = f"import huggingface_hub as hub; hub.hf_hub_download('{NAME}', 'tokenizer.json')"
    subprocess.run([sys.executable, "-c", script], check=True)

    cache = tmp_path / "hub"
    run = RunFolder(tmp_path / "run")
    keys: dict[str, object] = {
        "model.lora.rank": 2, "model.batch": 1, "model.context": 16,
        "evaluation.batches": 1, "evaluation.sample": 0,
    }
    with filelock.FileLock(cache / f".locks/models--org--stories/{tag('model.safetensors')}.lock"):
        command = estafette.start(
            "simulate", "--model", NAME, "--data", samples.write_text(tmp_path / "text.txt", 20),
            "--workers", 1, "--tokens", 100, "--out", run.path, *settings(keys),
        )
        command.until(lambda: "waiting for another program" in command.screen, "it waits")
        assert "model.safetensors" not in downloads
    command.wait()
    assert downloads.count("tokenizer.json") == downloads.count("model.safetensors") == 1

    scan = huggingface_hub.scan_cache_dir(cache)
    assert not scan.warnings
    assert [repo.refs["main"].commit_hash for repo in scan.repos] == [COMMIT]
    (cache / "models--org--stories/refs/main").unlink()  # Only the adapter knows the commit now.
    # PEFT asks the Hub despite local_files_only, and tries again for half a minute.
    monkeypatch.setattr(huggingface_hub.constants, "HF_HUB_OFFLINE", True)
    model = peft.AutoPeftModelForCausalLM.from_pretrained(
        str(run.model()), cache_dir=cache, local_files_only=True
    )
    assert model.get_base_model().name_or_path == NAME
