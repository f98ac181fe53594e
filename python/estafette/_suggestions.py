"""Turns the commands that a run suggests into the calls that do the same from Python."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Sequence

SUGGESTION = re.compile(r"(  (sample|chat|export|watch|resume) +)\S.* (?:generate|checkpoint|status"
                        r"|train --resume) ")
_ADVICE = re.compile(r"  (warning|caution) |estafette: ")
# An option that is followed by a value belongs to a command, and stays as it is.
_OPTION = re.compile(r"--(lr|batch)(?=[.,;)]|$| or )")


def in_python(line: str, folder: Path, again: Sequence[str]) -> str:
    """`again` has the keywords that a resume needs besides the folder, such as `reward=...`."""
    found = SUGGESTION.match(line)
    if found is None:
        return _OPTION.sub(r"\1=", line) if _ADVICE.match(line) else line
    here = Path.cwd()
    name = repr(str(folder.relative_to(here) if here in folder.parents else folder))
    run = f"estafette.Run({name})"
    prompt = re.search(r'--prompt "(.*)"$', line)
    path = ", path=0" if line.endswith(" --path 0") else ""
    target = "'my-model.gguf', dtype='q8_0'" if " my-model.gguf " in line else "'my-model'"
    calls = {
        "sample": f"{run}.generate({prompt[1] if prompt else 'The '!r})",
        "chat": f"{run}.generate('Hello!')",
        "export": f"{run}.export({target}{path})",
        "watch": f"{run}.status()",
        "resume": f"estafette.train({', '.join(['resume=True', f'out={name}', *again])})",
    }
    return found[1] + calls[found[2]]
