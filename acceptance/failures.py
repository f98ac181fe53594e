"""Prints the tests that have failed, which a long log buries: failures.py JUNIT-XML..."""

from __future__ import annotations

import sys
import textwrap
from xml.etree import ElementTree

#: Characters of each failure's message.
SHOWN = 600


def main(reports: list[str]) -> None:
    for report in reports:
        for case in ElementTree.parse(report).iter("testcase"):
            for failure in [*case.iter("failure"), *case.iter("error")]:
                print(f"\nFAILED {case.get('classname')}.{case.get('name')}")
                print(textwrap.shorten(failure.get("message", ""), SHOWN))


if __name__ == "__main__":
    main(sys.argv[1:])
