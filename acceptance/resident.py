"""One JVM for the commands of many tests, where starting it would take longer than they do."""

from __future__ import annotations

import os
import select
import subprocess
from pathlib import Path

from launcher import LAUNCHER, TIMEOUT, Estafette, Output


class Resident:
    """Runs commands one by one. Their paths must be absolute: they share one folder."""

    def __init__(self, folder: Path, jvm_flags: str) -> None:
        self._folder = folder
        classes = Estafette(folder).compile_command("ResidentCommand")
        self._environment = dict(
            os.environ, ESTAFETTE_CLASSPATH=str(classes), ESTAFETTE_OPTS=jvm_flags
        )
        self._jvm: subprocess.Popen[str] | None = None
        self._count = 0

    def run(self, *arguments: object, status: int = 0) -> Output:
        self._jvm = jvm = self._jvm or subprocess.Popen(
            [LAUNCHER, "resident"], cwd=self._folder, env=self._environment,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8",
        )
        assert jvm.stdin and jvm.stdout
        self._count += 1
        output = Output(self._folder / f"resident-{self._count}")
        print(output.out, output.err, *arguments, sep="\t", file=jvm.stdin, flush=True)
        answered = select.select([jvm.stdout], [], [], TIMEOUT)[0]
        ended = jvm.stdout.readline().strip() if answered else "none: it hangs"
        if ended != str(status):
            self.close()  # So that one failure does not cause the next.
        command = " ".join(map(str, arguments))
        assert ended == str(status), f"{command}\nstatus {ended}\n{output.screen}"
        return output

    def close(self) -> None:
        if self._jvm:
            self._jvm.kill()
            self._jvm.communicate()
            self._jvm = None
