"""Builds the package for pip (PEP 517) with the standard library alone: no network, no tools."""

from __future__ import annotations

import base64
import hashlib
import io
import re
import tarfile
import zipfile
from pathlib import Path
from typing import Any, Optional

HERE = Path(__file__).parent
MODULE = (HERE / "estafette" / "__init__.py").read_text()
VERSION = re.findall(r'^__version__ = "(.+)"$', MODULE, re.MULTILINE)[0]
METADATA = f"""Metadata-Version: 2.1
Name: estafette
Version: {VERSION}
Summary: Makes any training loop a worker of an Estafette run
License: Apache-2.0
Requires-Python: >=3.9
Requires-Dist: numpy
"""
WHEEL = "Wheel-Version: 1.0\nGenerator: estafette\nRoot-Is-Purelib: true\nTag: py3-none-any\n"


def _wheel(folder: str, files: dict[str, bytes]) -> str:
    info = f"estafette-{VERSION}.dist-info"
    files = {**files, f"{info}/METADATA": METADATA.encode(), f"{info}/WHEEL": WHEEL.encode()}
    record = ""
    name = f"estafette-{VERSION}-py3-none-any.whl"
    with zipfile.ZipFile(Path(folder) / name, "w", zipfile.ZIP_DEFLATED) as wheel:
        for path, content in files.items():
            wheel.writestr(path, content)
            digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=")
            record += f"{path},sha256={digest.decode()},{len(content)}\n"
        wheel.writestr(f"{info}/RECORD", record + f"{info}/RECORD,,\n")
    return name


def build_wheel(folder: str, settings: Any = None, metadata: Optional[str] = None) -> str:
    package = [*sorted((HERE / "estafette").glob("*.py")), HERE / "estafette" / "py.typed"]
    return _wheel(folder, {f"estafette/{f.name}": f.read_bytes() for f in package})


def build_editable(folder: str, settings: Any = None, metadata: Optional[str] = None) -> str:
    return _wheel(folder, {"estafette.pth": f"{HERE}\n".encode()})


def build_sdist(folder: str, settings: Any = None) -> str:
    name = f"estafette-{VERSION}"
    with tarfile.open(Path(folder) / f"{name}.tar.gz", "w:gz") as archive:
        for file in ("pyproject.toml", "build_wheel.py", "estafette"):
            archive.add(HERE / file, f"{name}/{file}", filter=_source)
        info = tarfile.TarInfo(f"{name}/PKG-INFO")
        info.size = len(METADATA)
        archive.addfile(info, io.BytesIO(METADATA.encode()))
    return f"{name}.tar.gz"


def _source(file: tarfile.TarInfo) -> Optional[tarfile.TarInfo]:
    return None if "__pycache__" in file.name else file
