"""The wheel's command `estafette`, which starts the release that the wheel holds in _app."""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path
from typing import Mapping, NoReturn, Sequence

APP = Path(__file__).resolve().parent / "_app"


def script_in(folder: Path) -> Path:
    """The launcher of the release or checkout in that folder."""
    return folder / ("estafette.cmd" if sys.platform == "win32" else "estafette")


def program() -> Path:
    """The wheel's launcher, that of the release or checkout around this package, or any other."""
    wheel, around = script_in(APP), script_in(Path(__file__).resolve().parents[2])
    if wheel.is_file():
        make_executable(wheel)
        return wheel
    found = str(around) if around.is_file() else shutil.which("estafette")
    if found is None:
        raise RuntimeError(f"the command estafette is neither on PATH nor at {around}")
    return Path(found)


def main() -> NoReturn:
    script = script_in(APP)
    if not script.is_file():
        sys.exit(
            f"estafette: {script} is missing, so this package is the Python client alone (expected"
            " the wheel for this platform). Install that wheel, or unpack a release and use its"
            " estafette"
        )
    start(script, sys.argv[1:], {**environment(), "ESTAFETTE_COMMAND": _own_name()})


def start(script: Path, arguments: Sequence[str], environment: Mapping[str, str]) -> NoReturn:
    """Runs a launcher in place of this process."""
    try:
        if sys.platform == "win32":
            sys.exit(_run_batch(script, _with_interpreter(arguments), environment))
        else:
            make_executable(script)
            # Python ignores these, and the program would inherit that.
            for number in (signal.SIGPIPE, signal.SIGXFSZ):
                signal.signal(number, signal.SIG_DFL)
            os.execve(script, [str(script), *arguments], environment)
    except OSError as error:
        sys.exit(f"estafette: cannot start {script}: {error}")


def _own_name() -> str:
    """For the commands that Estafette suggests."""
    found = shutil.which("estafette")
    same = found is not None and Path(found).with_suffix("") == Path(sys.argv[0]).with_suffix("")
    return "estafette" if same else sys.argv[0]


def environment() -> dict[str, str]:
    """After --, python3 is this interpreter, even if its environment was not activated."""
    own = os.path.dirname(sys.executable)
    found = shutil.which(os.path.basename(sys.executable))
    variables = {**os.environ, "ESTAFETTE_LAUNCHER_PYTHON": sys.executable}
    if found is not None and os.path.dirname(found) == own:
        return variables
    return {**variables, "PATH": own + os.pathsep + os.environ.get("PATH", os.defpath)}


def make_executable(script: Path) -> None:
    """Some installers drop the permission."""
    runtime = script.parent / "runtime"
    for file in (script, *runtime.glob("bin/*"), *runtime.glob("lib/jspawnhelper")):
        if not os.access(file, os.X_OK):
            try:
                file.chmod(file.stat().st_mode | 0o111)
            except OSError as error:
                sys.exit(
                    f"estafette: {file} is not executable, and cannot be made so:"
                    f" {error.strerror}. Run estafette once as the user who installed it"
                )


def _with_interpreter(arguments: Sequence[str]) -> list[str]:
    """An environment on Windows has no python3.exe; that name would open Microsoft's store."""
    words = list(arguments)
    if "--" in words[:-1] and words[words.index("--") + 1] == "python3":
        words[words.index("--") + 1] = sys.executable
    return words


def _run_batch(script: Path, arguments: Sequence[str], environment: Mapping[str, str]) -> int:
    """Windows has no exec."""
    line, variables = through_cmd(script, arguments)
    # The console sends Ctrl+C to the child too, which then saves a checkpoint.
    signal.signal(signal.SIGINT, lambda number, frame: None)
    status = subprocess.call(line, env={**environment, **variables})
    return status - 2**32 if status >= 2**31 else status  # sys.exit takes a signed number.


def through_cmd(script: Path, arguments: Sequence[str]) -> tuple[str, dict[str, str]]:
    """The command line that runs a batch file on Windows, and the variables that it needs."""
    if any("\n" in word or "\r" in word for word in arguments):
        sys.exit("estafette: an argument with a line break cannot be passed on Windows")
    # cmd.exe expands a variable once, so a % in its value stays, and quotes protect the rest.
    words = " ".join(_quoted(word) for word in (str(script), *arguments))
    shell = os.environ.get("COMSPEC", "cmd.exe")
    return f'"{shell}" /d /v:off /s /c "%ESTAFETTE_LINE%"', {"ESTAFETTE_LINE": words}


def _quoted(word: str) -> str:
    """A quote is doubled: cmd.exe does not know \\", and would take it for the closing one."""
    return '"' + re.sub(r'(\\+)(?="|\Z)', r"\1\1", word).replace('"', '""') + '"'
