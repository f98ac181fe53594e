"""Follows a guide as a reader would, and holds what the page shows against what is printed.

A page is followed from top to bottom, in the folder that docs/guides/README.md describes: it holds
only a link to the launcher, and $RELEASE is the launcher's own folder.

- A block after a sentence that ends with "as `FILE`:" is saved in that file, on the first
  machine if there are several.
- In a `console` block, a line that begins with "$ " is a command for bash, and a backslash at its
  end continues it. The lines below it must be all that it prints.
- "…" stands for any part of a line, or alone for any number of lines. Figures must be equal, or
  within the margins of figures.py.
- After `<!-- test: background -->`, the command keeps running once it has printed what is shown.
  A later `console` block without a command shows what it has printed when it ends, and after
  `<!-- test: interrupt -->` it is ended with Ctrl+C first.
- A prompt such as "laptop$ " names the machine. An "est1…" in a command stands for the invitation
  that was printed last.
"""

from __future__ import annotations

import re
import shlex
import signal
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from figures import NUMBER, REAL, SIMULATED, Margins, margin_of
from launcher import LAUNCHER, ROOT, Command
from machines import Machine

CHAT_GUIDE = ROOT / "docs/guides/fine-tune-a-chat-model.md"
#: An unpacked archive in `dev/nightly guides`, and otherwise the checkout.
RELEASE = Path(LAUNCHER).resolve().parent

BLOCK = re.compile(r"^(.*)\n+```(\w*)\n((?s:.*?))^```$", re.MULTILINE)
#: Whether a wait is long enough to be reported depends on the machine.
WAIT = re.compile(r" +waiting +for .* so far\)$")
#: In seconds. Some guides train a real model for minutes, and share the cores with another test.
TIMEOUT = 900


@dataclass(frozen=True)
class Call:
    """A command of a page, which is empty for the one in the background, and the lines below it."""

    command: str
    shown: list[str]
    machine: str = ""


def calls(block: str) -> Iterator[Call]:
    for part in filter(None, re.split(r"(?m)^(?=\w*\$ )", block.replace("\\\n", ""))):
        lines = part.splitlines()
        typed = re.fullmatch(r"(\w*)\$ (.*)", lines[0])
        yield Call(typed[2], lines[1:], typed[1]) if typed else Call("", lines)


def same_line(shown: str, printed: str, margins: Margins) -> bool:
    """Columns move with the numbers in them, so all runs of spaces count as one."""
    shown = " ".join(shown.split())
    pattern = ".*".join(
        f"({NUMBER.pattern})".join(map(re.escape, NUMBER.split(piece)))
        for piece in shown.split("…")
    )
    match = re.fullmatch(pattern, " ".join(printed.split()))
    return match is not None and all(
        margin_of(figure, margins).allows(figure[0], seen)
        for figure, seen in zip(NUMBER.finditer(shown), match.groups())
    )


def difference(shown: list[str], output: str, margins: Margins = REAL) -> str | None:
    """Where the output first differs from the lines shown; None if it fits them."""
    printed = [line for line in output.splitlines() if line.strip() and not WAIT.match(line)]
    positions = {0}  # How many printed lines the shown lines so far can stand for.
    for line in filter(str.strip, shown):
        if line.strip() == "…":
            positions = set(range(min(positions), len(printed) + 1))
        else:
            positions = {
                i + 1 for i in positions
                if i < len(printed) and same_line(line, printed[i], margins)
            }
        if not positions:
            return f"not printed there, or with a figure beyond its margin: {line}"
    return None if len(printed) in positions else f"not shown: {printed[max(positions)]}"


def _furnish(folder: Path) -> None:
    (folder / "estafette").symlink_to(LAUNCHER)


class Reader:
    """Does what a page says, in a folder of its own."""

    def __init__(self, folder: Path) -> None:
        self._logs = folder
        self.folder = folder / "empty"
        self.folder.mkdir()
        _furnish(self.folder)
        self._machines: dict[str, Machine] = {}
        self.commands: list[Command] = []
        self._background: list[Command] = []
        self._differences: list[str] = []

    def sit_at(self, *machines: Machine) -> None:
        """Gives each machine the launcher, for the commands whose prompt has its name."""
        for machine in machines:
            _furnish(machine.folder)
            self._machines[machine.name] = machine

    def follow(self, page: str) -> None:
        """Goes on after a difference, so that one run shows all that the page must change."""
        for before, language, text in BLOCK.findall(page):
            if name := re.search(r" as `(\S+)`:$", before):
                first = next(iter(self._machines.values()), self)
                file = first.folder / name[1]
                file.parent.mkdir(parents=True, exist_ok=True)
                file.write_text(text)
            elif before == "<!-- test: background -->":
                (call,) = calls(text)
                self._leave_running(call)
            elif before == "<!-- test: interrupt -->":
                (call,) = calls(text)
                self._background[-1].signal(signal.SIGINT)
                self._finish(call, None)
            elif language == "console":
                for call in calls(text):
                    self._finish(call)
        assert not self._differences, "\n".join(self._differences)
        assert not self._background, "the page does not show how its background command ends"

    def _start(self, call: Call) -> Command:
        # One pipe for both streams keeps their lines in the order in which a terminal shows them.
        printed = re.findall(r"\best1\w{80,}", "".join(c.stdout for c in self.commands))
        typed = call.command.replace("est1…", printed[-1]) if printed else call.command
        arguments = ["bash", "-c", f"exec 2>&1; RELEASE={shlex.quote(str(RELEASE))}; {typed}"]
        log = self._logs / f"command-{len(self.commands)}"
        self.commands.append(
            self._machines[call.machine].start_program(*arguments) if call.machine
            else Command(arguments, self.folder, log)
        )
        return self.commands[-1]

    def _leave_running(self, call: Call) -> None:
        command = self._start(call)
        command.until(lambda: not difference([*call.shown, "…"], command.stdout), "its first lines")
        self._background.append(command)

    def _finish(self, call: Call, status: int | None = 0) -> None:
        command = self._start(call) if call.command else self._background.pop()
        command.wait(status, TIMEOUT)
        margins = SIMULATED if "./estafette simulate " in call.command else REAL
        if wrong := difference(call.shown, command.stdout, margins):
            self._differences.append(f"{wrong}\n{command}")

    def close(self) -> None:
        for command in self.commands:
            command.signal(signal.SIGKILL)
            command.process.wait()
