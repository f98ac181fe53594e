"""Builds the package for pip (PEP 517) with the standard library alone: no network, no tools.

pip gets the client alone. dev/release and build_checkout make wheels that hold a release too.
"""

from __future__ import annotations

import base64
import hashlib
import io
import re
import runpy
import sys
import tarfile
import zipfile
from pathlib import Path
from typing import Any, Optional

HERE = Path(__file__).resolve().parent
VERSION = runpy.run_path(str(HERE / "estafette" / "_version.py"))["__version__"]
METADATA = f"""Metadata-Version: 2.1
Name: estafette
Version: {VERSION}
Summary: Trains one model on machines of unequal speed
License: Apache-2.0
Requires-Python: >=3.9
Requires-Dist: numpy
Provides-Extra: torch
Requires-Dist: torch>=2.14; extra == "torch"
Requires-Dist: transformers>=5.27,<6; extra == "torch"
Requires-Dist: peft>=0.22; extra == "torch"
"""
BUNDLED_LICENSE = (
    "License: Apache-2.0 for Estafette. The bundled libraries and any bundled Java runtime (GPL-2.0"
    " with the Classpath Exception) have their own licenses; see estafette/_app/NOTICE."
)
INFO = f"estafette-{VERSION}.dist-info"
COMMAND = b"[console_scripts]\nestafette = estafette._launcher:main\n"
PROGRAMS = re.compile(r"estafette/_app/(estafette|runtime/(bin/.*|lib/(jspawnhelper|jexec)))")


def _wheel(folder: str, files: dict[str, bytes], platform: str = "any", level: int = 6) -> str:
    tag = f"py3-none-{platform}"
    pure = str(platform == "any").lower()
    about = f"Wheel-Version: 1.0\nGenerator: estafette\nRoot-Is-Purelib: {pure}\nTag: {tag}\n"
    metadata = METADATA
    if platform != "any":
        metadata = metadata.replace("License: Apache-2.0", BUNDLED_LICENSE)
    files = {**files, f"{INFO}/METADATA": metadata.encode(), f"{INFO}/WHEEL": about.encode()}
    files.update({f"{INFO}/licenses/{name}": text for name, text in _legal().items()})
    record = ""
    for path, content in files.items():
        digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=")
        record += f"{path},sha256={digest.decode()},{len(content)}\n"
    files[f"{INFO}/RECORD"] = f"{record}{INFO}/RECORD,,\n".encode()
    name = f"estafette-{VERSION}-{tag}.whl"
    with zipfile.ZipFile(Path(folder) / name, "w") as wheel:
        for path, content in files.items():
            entry = zipfile.ZipInfo(path)
            entry.external_attr = (0o100755 if PROGRAMS.fullmatch(path) else 0o100644) << 16
            wheel.writestr(entry, content, zipfile.ZIP_DEFLATED, level)
    return name


def _client() -> dict[str, bytes]:
    package = [*sorted((HERE / "estafette").glob("*.py")), HERE / "estafette" / "py.typed"]
    files = {f"estafette/{f.name}": f.read_bytes() for f in package}
    return {**files, "estafette/_version.py": f'__version__ = "{VERSION}"\n'.encode()}


def _legal() -> dict[str, bytes]:
    """A source distribution has these files in this folder, a checkout or a release above it."""
    files = (folder / name for folder in (HERE.parent, HERE) for name in ("LICENSE", "NOTICE"))
    return {file.name: file.read_bytes() for file in files if file.is_file()}


def build_wheel(folder: str, settings: Any = None, metadata: Optional[str] = None) -> str:
    return _wheel(folder, _client())


def build_platform_wheel(folder: str, release: Path, platform: str, level: int) -> str:
    """The client, an unpacked release, and the command that starts it."""
    files = _client()
    for file in sorted(release.rglob("*")):
        if file.is_file():
            files[f"estafette/_app/{file.relative_to(release).as_posix()}"] = file.read_bytes()
    return _wheel(folder, {**files, f"{INFO}/entry_points.txt": COMMAND}, platform, level)


def build_editable(folder: str, settings: Any = None, metadata: Optional[str] = None) -> str:
    return _wheel(folder, {"estafette.pth": f"{HERE}\n".encode()})


def build_sdist(folder: str, settings: Any = None) -> str:
    name = f"estafette-{VERSION}"
    files = {file: (HERE / file).read_bytes() for file in ("pyproject.toml", "build_wheel.py")}
    files.update({**_client(), **_legal(), "PKG-INFO": METADATA.encode()})
    with tarfile.open(Path(folder) / f"{name}.tar.gz", "w:gz") as archive:
        for path, content in files.items():
            info = tarfile.TarInfo(f"{name}/{path}")
            info.size = len(content)
            archive.addfile(info, io.BytesIO(content))
    return f"{name}.tar.gz"


if __name__ == "__main__":
    if len(sys.argv) != 5:
        sys.exit("usage: build_wheel.py RELEASE PLATFORM_TAG COMPRESSION_LEVEL FOLDER")
    print(build_platform_wheel(sys.argv[4], Path(sys.argv[1]), sys.argv[2], int(sys.argv[3])))
