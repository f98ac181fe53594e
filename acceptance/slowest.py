"""Prints the slowest tests, each with the time of all its cases: slowest.py JUNIT-XML..."""

from __future__ import annotations

import re
import sys
from collections import Counter
from xml.etree import ElementTree

SHOWN = 30


def main(reports: list[str]) -> None:
    milliseconds: Counter[str] = Counter()
    for report in reports:
        for case in ElementTree.parse(report).iter("testcase"):
            # The tier follows a class's name in brackets, and the case a test's.
            owner, name = (re.split(r"[(\[]", case.get(k, ""))[0] for k in ("classname", "name"))
            test = f"{owner.rpartition('.')[2]}.{name}"
            milliseconds[test] += round(1000 * float(case.get("time", 0)))
    print("\nThe slowest tests; several run at a time:")
    for test, spent in milliseconds.most_common(SHOWN):
        print(f"{spent / 1000:6.0f} s  {test}")


if __name__ == "__main__":
    main(sys.argv[1:])
