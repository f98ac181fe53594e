"""An imitation of the Hub on the loopback interface. It serves folders as data sets, and fails.

    with FaultyHub(fail_one_in=20) as hub:
        hub.publish("org/web", folder)
        os.environ.update(hub.environment(home))
        ...
        hub.go_down(60)
        print(hub.sent, hub.requests, hub.faults)
"""

from __future__ import annotations

import hashlib
import json
import random
import socket
import struct
import threading
import time
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from types import TracebackType
from typing import Any
from urllib.parse import parse_qs, quote, unquote, urlsplit

# "reset" sends nothing, "silent" keeps the client waiting, "cut" sends half of the body, and
# "expired" is the storage host's answer to an old signature.
FAULTS = ("503", "500", "502", "504", "408", "429", "reset", "cut", "expired", "silent")
PAGE = 1000


@dataclass(frozen=True)
class _DataSet:
    commit: str
    files: dict[str, Path]


class FaultyHub:
    """The Hub lists files and redirects to a second server, which wants a signature."""

    def __init__(
        self, fail_one_in: int = 0, kinds: Sequence[str] = FAULTS, seed: int = 0,
        signature_seconds: int = 3600,
    ) -> None:
        """fail_one_in: 0 for no faults. It may be changed at any time, like the other fields."""
        self.fail_one_in = fail_one_in
        self.kinds = kinds
        self.signature_seconds = signature_seconds
        self.refused_tokens: set[str] = set()
        self.sent = 0  # The bytes of all bodies.
        self.requests: Counter[str] = Counter()  # By "api", "resolve" and "storage".
        self.faults: Counter[str] = Counter()  # By their kinds, and "down".
        self._sets: dict[str, _DataSet] = {}
        self._random = random.Random(seed)
        self._lock = threading.Lock()
        self._down_until = 0.0
        self._closed = threading.Event()
        self._hub, self._storage = _Server(self), _Server(self)
        self.address = self._hub.address

    def publish(self, name: str, folder: Path) -> str:
        """Serves a folder as the data set "owner/name", and returns its commit."""
        files = {
            file.relative_to(folder).as_posix(): file
            for file in sorted(folder.rglob("*")) if file.is_file()
        }
        described = [name, *(f"{path} {file.stat().st_size}" for path, file in files.items())]
        self._sets[name] = _DataSet(hashlib.sha1(str(described).encode()).hexdigest(), files)
        return self._sets[name].commit

    def environment(self, home: Path) -> dict[str, str]:
        """The variables that point a command at this Hub, with a cache in that folder."""
        return {
            "HF_ENDPOINT": self.address, "HF_HOME": str(home), "HF_HUB_CACHE": str(home / "hub"),
            "HF_HUB_OFFLINE": "0", "HF_TOKEN": "", "no_proxy": "127.0.0.1",
        }

    def go_down(self, seconds: float) -> None:
        """Returns at once. Every request fails for so long, with 503 or without an answer."""
        self._down_until = time.monotonic() + seconds

    def _fault(self, route: str) -> str:
        """Counts a request, and draws its fault; empty for none."""
        with self._lock:
            self.requests[route] += 1
            if time.monotonic() < self._down_until:
                self.faults["down"] += 1
                return self._random.choice(("503", "reset"))
            if not self.fail_one_in or self._random.randrange(self.fail_one_in):
                return ""
            kind = self._random.choice(self.kinds)
            kind = "503" if kind == "expired" and route != "storage" else kind
            self.faults[kind] += 1
            return kind

    def __enter__(self) -> FaultyHub:
        for server in self._hub, self._storage:
            threading.Thread(target=server.serve_forever, daemon=True).start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self._closed.set()
        for server in self._hub, self._storage:
            server.shutdown()
            server.server_close()


class _Server(ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self, hub: FaultyHub) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.hub = hub
        self.address = f"http://127.0.0.1:{self.server_port}"


@cache
def _sha256(file: Path) -> str:
    with file.open("rb") as content:
        return hashlib.file_digest(content, "sha256").hexdigest()


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: _Server

    def handle(self) -> None:
        try:
            super().handle()
        except ConnectionError:
            pass  # Tests kill their commands.

    def log_message(self, format: str, *args: Any) -> None:
        pass

    def do_GET(self) -> None:
        hub, address = self.server.hub, urlsplit(self.path)
        self.query = {key: values[0] for key, values in parse_qs(address.query).items()}
        route = "api" if address.path.startswith("/api/") else "resolve"
        route = "storage" if self.server is hub._storage else route
        self.fault = hub._fault(route)
        if self.fault and self.fault != "cut":
            return self.fail()
        if self.headers.get("Authorization", "").removeprefix("Bearer ") in hub.refused_tokens:
            return self.answer(401, {"X-Error-Message": "Invalid credentials"})
        words = unquote(address.path).removeprefix("/api").split("/", 6)[1:] + [""] * 6
        kind, owner, name, action, revision, path = words[:6]
        data = hub._sets.get(f"{owner}/{name}") if kind == "datasets" else None
        asked = self.headers.get("Range", "")
        if data is None:
            self.answer(401, {"X-Error-Code": "RepoNotFound"})
        elif revision not in ("", "main", data.commit):
            self.answer(404, {"X-Error-Code": "RevisionNotFound"})
        elif action == "tree":
            self.tree(data, path)
        elif route == "api":
            siblings = [{"rfilename": file} for file in list(data.files)[:PAGE]]
            about = {"id": f"{owner}/{name}", "sha": data.commit, "siblings": siblings}
            self.answer(200, {}, json.dumps(about).encode())
        elif path not in data.files:
            self.answer(404, {"X-Error-Code": "EntryNotFound"})
        elif route == "resolve":
            # As on the Hub, an address that is asked for with a range holds for that range alone.
            query = f"Expires={int(time.time()) + hub.signature_seconds}&Range={quote(asked)}"
            self.answer(302, {
                "Location": f"{hub._storage.address}{address.path}?{query}",
                "X-Repo-Commit": data.commit, "X-Linked-Etag": f'"{_sha256(data.files[path])}"',
                "X-Linked-Size": str(data.files[path].stat().st_size),
            })
        elif int(self.query["Expires"]) < time.time() or self.query.get("Range", asked) != asked:
            self.answer(403, {})
        else:
            self.content(data.files[path])

    do_HEAD = do_GET

    def tree(self, data: _DataSet, folder: str) -> None:
        prefix = folder + "/" if folder else ""
        entries: dict[str, dict[str, object]] = {}
        for path, file in data.files.items():
            if path.startswith(prefix):
                first, deeper, _ = path.removeprefix(prefix).partition("/")
                if deeper:
                    entries[prefix + first] = {"type": "directory", "size": 0}
                if not deeper or self.query.get("recursive", "").lower() == "true":
                    entries[path] = {"type": "file", "size": file.stat().st_size}
        if not entries:
            return self.answer(404, {"X-Error-Code": "EntryNotFound"})
        start, headers = int(self.query.get("cursor", 0)), {}
        if start + PAGE < len(entries):
            query = self.query | {"cursor": str(start + PAGE)}
            link = urlsplit(self.path).path + "?" + "&".join(
                f"{key}={quote(value)}" for key, value in query.items())
            headers["Link"] = f'<{self.server.address}{link}>; rel="next"'
        page = [{"path": path, "oid": "0" * 40, **entry} for path, entry in entries.items()]
        self.answer(200, headers, json.dumps(page[start:start + PAGE]).encode())

    def content(self, file: Path) -> None:
        size = file.stat().st_size
        first, _, last = self.headers.get("Range", "bytes=0-").removeprefix("bytes=").partition("-")
        start, end = int(first), min(size, int(last or size) + 1)
        with file.open("rb") as source:
            source.seek(start)
            body = source.read(end - start)
        if "Range" in self.headers:
            self.answer(206, {"Content-Range": f"bytes {start}-{end - 1}/{size}"}, body)
        else:
            self.answer(200, {}, body)

    def fail(self) -> None:
        if self.fault in ("reset", "silent"):
            if self.fault == "silent":
                self.server.hub._closed.wait(30)
            self.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            self.close_connection = True
        elif self.fault == "429":
            self.answer(429, {"RateLimit": '"resolvers";r=0;t=1'})
        else:
            self.answer(403 if self.fault == "expired" else int(self.fault), {})

    def answer(self, status: int, headers: dict[str, str], body: bytes = b"") -> None:
        self.send_response(status)
        for name, value in (headers | {"Content-Length": str(len(body))}).items():
            self.send_header(name, value)
        if self.fault == "cut":
            body, self.close_connection = body[:len(body) // 2], True
            self.send_header("Connection", "close")
        self.end_headers()
        if self.command == "GET":
            with self.server.hub._lock:
                self.server.hub.sent += len(body)
            self.wfile.write(body)
