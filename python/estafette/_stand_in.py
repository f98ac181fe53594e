"""Stands for functions that were given to estafette.train, and calls them in that Python."""

import asyncio
import inspect
import json
import os
import sys
from multiprocessing.connection import Client
from typing import Any

VARIABLE = "ESTAFETTE_FUNCTIONS"
LOGS = ("log_metric", "log_extra")


def _stand_in(name: str, parameters: "list[tuple[str, Any, bool]]", awaits: bool) -> Any:
    if VARIABLE not in os.environ:
        sys.exit(
            f"{name} is a function of the Python that began this run (expected it again, as in"
            f" estafette.train(resume=True, out=..., reward={name}))"
        )
    address, key = json.loads(os.environ[VARIABLE])

    def call(**given: Any) -> Any:
        logs = {log: given.pop(log) for log in LOGS if log in given}
        with Client(address, authkey=bytes.fromhex(key)) as caller:
            caller.send((name, given, list(logs)))
            reply = json.loads(caller.recv_bytes())
        if "error" in reply:
            raise RuntimeError(reply["error"])
        for log, arguments, named in reply["logged"]:
            logs[log](*arguments, **named)
        return reply["result"]

    async def call_beside_others(**given: Any) -> Any:
        return await asyncio.to_thread(call, **given)

    # With the real signature, the run passes and checks the arguments as for any function.
    function: Any = call_beside_others if awaits else call
    function.__signature__ = inspect.Signature([
        inspect.Parameter(own, kind, default=None if optional else inspect.Parameter.empty)
        for own, kind, optional in parameters
    ])
    return function
