"""The version of the release or checkout around this file. In a package, it is a constant."""

import re
from pathlib import Path


def _version_of(root: Path) -> str:
    for name, pattern in (("lib/version", r"(\S+)"), ("pom.xml", r"<revision>(.+)</revision>")):
        if (root / name).is_file():
            found = re.search(pattern, (root / name).read_text(encoding="utf-8"))
            if found:
                return found[1]
    return "0+unknown"


__version__ = _version_of(Path(__file__).resolve().parent.parent.parent)
