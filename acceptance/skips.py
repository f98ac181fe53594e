"""Fails if a test was skipped for a reason that is not listed here: skips.py JUNIT-XML..."""

from __future__ import annotations

import sys
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

#: A test's class, a part of its message, and why CI may do without it.
ALLOWED = [
    ("RealGpuTest", "", "needs an NVIDIA GPU; its kernels are compiled and run emulated"),
    ("", "there is a GPU here", "tests what happens without a GPU"),
    ("TiledProductTest", "needs AVX-512", "needs a processor with AVX-512"),
    ("", "no IPv6 here", "needs IPv6 on the loopback interface"),
    ("", "root may read everything", "needs a file that cannot be read, and root reads all"),
    ("test_stages", "control group", "needs the right to limit the memory of its processes"),
    ("CifarReaderTest", "CIFAR-10 is not there", "needs a data set of 160 MB"),
]


def skipped(report: Path) -> list[tuple[str, str]]:
    """The name and message of each skipped test."""
    return [
        (f"{case.get('classname')}.{case.get('name')}", f"{skip.get('message')} {skip.text}")
        for case in ElementTree.parse(report).iter("testcase")
        for skip in case.iter("skipped")
    ]


def excuse(test: str, message: str) -> str | None:
    return next((why for name, part, why in ALLOWED if name in test and part in message), None)


def main(reports: list[str]) -> int:
    skips = [skip for report in reports for skip in skipped(Path(report))]
    for why, count in Counter(filter(None, (excuse(*skip) for skip in skips))).items():
        print(f"{count:3} skipped: {why}")
    unexpected = [skip for skip in skips if not excuse(*skip)]
    for test, message in unexpected:
        print(f"{test} was skipped (expected it to run): {message.strip().splitlines()[0]}")
    return 1 if unexpected else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
