"""Builds a whole checkout for pip (PEP 517): the client, the jars and the command `estafette`.

The wheel holds no Java runtime, since the machine that builds it has a JDK.
"""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
import sysconfig
import tempfile
from pathlib import Path
from typing import Any, Optional

from build_wheel import HERE, build_platform_wheel

ADVICE = (
    "Building needs a JDK 25, Maven 3.10 and bash (on Windows, run pip in Git Bash). A release's"
    " wheel needs none of them, and neither does the client alone, which is in the folder python."
)


class UnsupportedOperation(Exception):
    """PEP 517's signal to build the wheel directly."""


def build_wheel(folder: str, settings: Any = None, metadata: Optional[str] = None) -> str:
    bash = shutil.which("bash")
    if bash is None:
        sys.exit(f"estafette: there is no bash on the PATH. {ADVICE}")
    with tempfile.TemporaryDirectory() as work:
        release = Path(work, "release")
        command = [bash, "dev/release", "--unpacked", release.as_posix()]
        if subprocess.call(command, cwd=HERE.parent) != 0:
            sys.exit(f"estafette: the build has failed, for the reason above. {ADVICE}")
        return build_platform_wheel(folder, release, _platform_tag(), level=1)


def build_sdist(folder: str, settings: Any = None) -> str:
    raise UnsupportedOperation("only the client, in the folder python, has a source distribution")


def _platform_tag() -> str:
    # Python's own tag there may claim Intel too, or name a minor version that pip refuses.
    if sys.platform == "darwin":
        return "macosx_11_0_arm64"
    return re.sub(r"[-.]", "_", sysconfig.get_platform())
