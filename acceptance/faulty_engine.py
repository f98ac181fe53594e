"""Starts the PyTorch engine with the faults of a folder: faulty_engine.py FOLDER -c CODE ARGUMENT

See `pythons.Faulty`, which writes that folder. The engine itself has no hooks for tests.
"""

from __future__ import annotations

import collections
import json
import os
import signal
import sys
import time
from pathlib import Path
from typing import Any

folder, code = Path(sys.argv[1]), sys.argv[3]
faults = json.loads((folder / "faults.json").read_text())
with (folder / "starts").open("a") as starts:
    print(os.getpid(), file=starts)
first = len((folder / "starts").read_text().split()) == 1
if faults.get("never_starts"):
    sys.exit("libtorch.so is damaged")
if "broken_library" in faults:
    (folder / f"{faults['broken_library']}.py").write_text("raise OSError('undefined symbol')")
    sys.modules.pop(faults["broken_library"], None)
    sys.path.insert(0, str(folder))


def play_cards() -> None:
    from estafette_engine import devices, kernels, trace
    from estafette_engine.server import Server

    cards = [
        {
            "name": f"cuda:{index}", "title": "NVIDIA GeForce RTX 4060", "memory": 8_200_000_000,
            "precision": devices.FASTEST, "build": "CUDA 13.2",
            "options": faults.get("bad_options", []), **faults.get("card", {}),
        }
        for index in range(len(faults["cards"]))
    ]
    cpu, use, step = devices.survey()[-1], Server.do_use, Server.do_step
    gradient, fall_back, used = Server.do_gradient, Server.do_fall_back, []

    def use_cpu(self: Server, request: dict[str, Any]) -> Any:
        used.append(request["device"])
        use(self, {**request, "device": "cpu"})
        return {"free": cards[0].get("free", 8_000_000_000)}, None

    def played_time(self: Server, request: dict[str, Any]) -> Any:
        fastest = devices.PRECISIONS[faults["cards"][int(used[-1].partition(":")[2] or 0)]]
        return {"seconds": 0.01 if self.device.dtype == fastest else 0.05}, None

    class Card(devices.Device):
        is_cpu = False

    def played_trace(self: Server, request: dict[str, Any]) -> Any:
        card = Card(self.device.place, self.device.dtype)
        return trace.trace(request, self.device if used[-1] == "cpu" else card), None

    def is_fused(form: kernels.Attention, _: devices.Device) -> bool:
        unfused = None if used[-1] == "cpu" else cards[0].get("unfused")
        return not (unfused == "all" or (unfused == "grouped" and form.grouped))

    def noted_step(self: Server, request: dict[str, Any]) -> Any:
        (folder / f"stepped.{used[-1]}").touch()
        return step(self, request)

    def short_gradient(self: Server, request: dict[str, Any]) -> Any:
        # The self-test times a batch for a GPU, which takes a CPU minutes in 16 bits.
        return ({"loss": 0}, None) if request["rows"] > 8 else gradient(self, request)

    setattr(devices, "survey", lambda: [*cards, cpu])
    setattr(Server, "do_use", use_cpu)
    setattr(Server, "do_fall_back", lambda self, asked: fall_back(self, {**asked, "device": "cpu"}))
    setattr(Server, "do_trace", played_trace)
    setattr(kernels.Attention, "is_fused", is_fused)
    setattr(Server, "do_time", played_time)
    setattr(Server, "do_step", noted_step)
    setattr(Server, "do_gradient", short_gradient)


def patch() -> None:
    import torch
    from estafette_engine.model import LanguageModel
    from estafette_engine.server import Server

    handle, compute = Server.handle, LanguageModel.log_probabilities
    seen: collections.Counter[str] = collections.Counter()
    formats: set[str] = set()

    def faulty_handle(self: Server, request: dict[str, Any]) -> None:
        op = request["op"]
        seen[op] += 1
        if op == "build":
            formats.clear()
        formats.update(tensor["format"] for tensor in request.get("tensors", []))
        if [op, seen[op]] == faults.get("dies_at") and (first or faults.get("again")):
            os.kill(os.getpid(), signal.SIGKILL)
        if [op, seen[op]] == faults.get("hangs_at"):
            os.kill(os.getpid(), signal.SIGSTOP)
        handle(self, request)

    def faulty_compute(self: LanguageModel, step: Any) -> Any:
        if seen["step"] >= faults.get("slow_from", sys.maxsize) and torch.is_grad_enabled():
            (folder / "slow").touch()
            time.sleep(faults.get("seconds", 1))
        saves = {
            "passes": len(step.examples) == 1, "recomputation": self.recomputes,
            "q8_0": "q8_0" in formats, "more": False,
        }
        # The proof comes before the first step.
        if seen["step"] and torch.is_grad_enabled():
            if not all(saves[each] for each in faults.get("memory_needs", [])):
                raise torch.OutOfMemoryError("CUDA out of memory. Tried to allocate 2.00 GiB")
            if self.device.options:
                return compute(self, step) * torch.nan
        return compute(self, step) * faults.get("wrong_by", 1)

    setattr(Server, "handle", faulty_handle)
    setattr(LanguageModel, "log_probabilities", faulty_compute)


sys.argv = ["-c", *sys.argv[4:]]
if "broken_library" not in faults:
    sys.path.insert(0, sys.argv[1])
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ignoring it is up to the engine.
    patch()
    if "cards" in faults:
        play_cards()
exec(code)
