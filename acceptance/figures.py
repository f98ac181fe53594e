"""How far a printed figure may be from a guide's. dev/README.md tells readers the same."""

from __future__ import annotations

import math
import re
from dataclasses import dataclass

#: Digits within a word, such as those of an invitation, are no figure.
NUMBER = re.compile(r"(?<!\w)\d+(?:,\d{3}(?!\d))*(?:\.\d+)?")


@dataclass(frozen=True)
class Margin:
    """A share of the page's figure or a fixed amount, whichever is more."""

    share: float = 0
    amount: float = 0

    def allows(self, shown: str, printed: str) -> bool:
        promised, seen = (float(figure.replace(",", "")) for figure in (shown, printed))
        return round(abs(seen - promised), 9) <= max(self.share * promised, self.amount)


EXACT = Margin()
ANY = Margin(amount=math.inf)

#: A figure has the margin of the first pattern whose match contains it, and otherwise none.
Margins = dict[str, Margin]

#: A simulation is repeatable, but processors differ in their rounding, and JDKs in their text.
SIMULATED: Margins = {".+": Margin(share=0.05)}
REAL: Margins = {
    # The machine decides times, speeds, memory, addresses, dates and the versions of its packages.
    r"[\d.,]+ (s|min|\w+/s|GB|cores?|threads?)\b": ANY,
    r"\d+(\.\d+){3}(:\d+)?|\d{4}-\d\d-\d\d \d\d:\d\d": ANY,
    r"(PyTorch|torch|transformers|peft) [\d.]+": ANY,
    # Its speed decides the length of a round, and so the number of pushes.
    r"^pushes .*|version-\d+|\d+ (rounds|local steps)": ANY,
    # The training loss is that of whichever steps came last.
    r"/s\), loss [\d.]+": ANY,
    # The default text is the JDK's sources.
    r"\d+(,\d{3}){2} (training|validation) tokens": ANY,
    # Workers finish the steps that they have begun.
    r"(:|trained) +[\d,]+ tokens in [\d.]+ s ": Margin(share=0.1),
    r"(loss|validation) [\d.]+( before, [\d.]+)?|\d\.\d+ bits": Margin(share=0.1, amount=0.05),
    # A confidence interval follows from its score, which may be off by one answer in seven.
    r"\([\d.]+ % to [\d.]+ %\)": ANY,
    r"^score .* after": Margin(amount=15),
    r"\d+\.\d ?%": Margin(amount=5),
    # The probabilities at the end of a row of predictions.
    r"(,[01]\.\d{4})+$": Margin(amount=0.15),
}


def margin_of(figure: re.Match[str], margins: Margins) -> Margin:
    """The margin of a match of NUMBER in a page's line."""
    for pattern, margin in margins.items():
        if any(m.start() <= figure.start() < m.end() for m in re.finditer(pattern, figure.string)):
            return margin
    return EXACT
