"""Runs Estafette as users do: through its launcher, in processes of its own."""

from __future__ import annotations

import contextlib
import json
import os
import signal
import subprocess
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parent.parent
#: The launcher under test; ESTAFETTE names another, such as that of an unpacked release.
LAUNCHER = os.environ.get("ESTAFETTE", str(ROOT / "estafette"))
#: Seconds after which a command counts as hanging.
TIMEOUT = 300


class Output:
    """What a command prints, in two files."""

    def __init__(self, log: Path) -> None:
        self.out = log.with_suffix(".out")
        self.err = log.with_suffix(".err")
        self.out.touch()
        self.err.touch()

    @property
    def stdout(self) -> str:
        return self.out.read_text(errors="replace")

    @property
    def screen(self) -> str:
        """All that a user would have seen so far."""
        return self.stdout + self.err.read_text(errors="replace")

    def json(self) -> Any:
        """What a command with --json printed."""
        return json.loads(self.stdout)


class Command(Output):
    """A command that has been started, in a process group of its own as in a terminal."""

    def __init__(self, arguments: Sequence[str], folder: Path, log: Path) -> None:
        super().__init__(log)
        self.arguments = list(arguments)
        with self.out.open("w") as out, self.err.open("w") as err:
            self.process = subprocess.Popen(
                arguments, cwd=folder, stdin=subprocess.DEVNULL, stdout=out, stderr=err,
                # Linux divides the cores among sessions, so in a session of its own a run of five
                # JVMs would get no more time than any other command.
                process_group=0,
                # A shell's background job ignores Ctrl+C, and its children would inherit that.
                preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
            )

    def until(self, condition: Callable[[], Any], what: str, timeout: float = TIMEOUT) -> Any:
        """Waits for a true value while the command runs, and returns it."""
        deadline = time.monotonic() + timeout
        while True:
            running, asked = self.process.poll() is None, time.thread_time()
            if value := condition():
                return value
            assert running, f"ended before {what}: {self}"
            assert time.monotonic() < deadline, f"timed out before {what}: {self}"
            # A condition that reads long metrics must not take the cores from the run.
            time.sleep(max(0.05, 20 * (time.thread_time() - asked)))

    def wait(self, status: int | None = 0, timeout: float = TIMEOUT) -> Command:
        """Waits for the end, which must have that exit status unless it is None."""
        self.until(lambda: self.process.poll() is not None, "its end", timeout)
        assert status in (None, self.process.returncode), f"expected status {status}: {self}"
        return self

    def peak_memory(self) -> int:
        """The most bytes that were resident in it so far, with pages of files."""
        status = Path(f"/proc/{self.process.pid}/status").read_text()
        return 1024 * int(status.split("VmHWM:")[1].split()[0])

    def signal(self, number: int) -> None:
        """Signals the command and its children, as a terminal does on Ctrl+C."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, number)

    def __str__(self) -> str:
        return f"{' '.join(self.arguments)}\nstatus {self.process.poll()}\n{self.screen}"


class Estafette:
    """Starts commands in a folder, and ends those that a test leaves behind."""

    def __init__(self, folder: Path, prefix: Sequence[str] = ()) -> None:
        """prefix: a command that runs the launcher, for example on another machine."""
        self.folder = folder
        self._prefix = list(prefix)
        self._commands: list[Command] = []

    def start(self, *arguments: object) -> Command:
        return self.start_program(LAUNCHER, *arguments)

    def start_program(self, *arguments: object) -> Command:
        """Starts any other program in the same place."""
        log = self.folder / f"command-{id(self):x}-{len(self._commands)}"
        command = Command([*self._prefix, *map(str, arguments)], self.folder, log)
        self._commands.append(command)
        return command

    def run(self, *arguments: object, status: int | None = 0) -> Command:
        return self.start(*arguments).wait(status)

    def compile_command(self, name: str) -> Path:
        """Compiles a command of this suite, and returns the folder for ESTAFETTE_CLASSPATH."""
        self.run("compile", Path(__file__).with_name(f"{name}.java"), "--to", "classes")
        services = self.folder / "classes/META-INF/services"
        services.mkdir(parents=True)
        (services / "org.estafette.actor.cli.CommandProvider").write_text(name)
        return self.folder / "classes"

    def signal(self, number: int) -> None:
        """Signals all commands that were started here."""
        for command in self._commands:
            command.signal(number)

    def close(self) -> None:
        self.signal(signal.SIGKILL)
        for command in self._commands:
            command.process.wait()


def settings(values: dict[str, object]) -> list[str]:
    """The --set options for these keys."""
    return [word for key, value in values.items() for word in ("--set", f"{key}={value}")]
