"""Makes any training loop a worker of an Estafette run.

    import estafette
    worker = estafette.join(model)                 # a torch module, or a dict of arrays
    for batch in loader:
        loss = train_step(batch)                   # your own step, optimizer and schedule
        worker.step(loss, tokens=batch.numel())    # exchanges parameters when a round is done

Start it with `estafette train --workers 2 -- python3 train.py`.
"""

from __future__ import annotations

import atexit
import contextlib
import faulthandler
import json
import math
import mmap
import os
import select
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import traceback
from pathlib import Path
from typing import Any, Callable, Iterator, Mapping, Optional, Tuple, Union

import numpy as np

__all__ = ["RunOver", "Worker", "join", "load"]
__version__ = "0.1.0"

_PROTOCOL = 1
_STACKS = signal.SIGRTMAX - 3

Measure = Callable[[], Union[float, Tuple[float, float]]]


class RunOver(SystemExit):
    """Raised by step() when the run is over, to end a script that does not check should_stop."""

    def __init__(self, reason: str) -> None:
        super().__init__(0)
        self.reason = reason


def join(
    model: Any, *, optimizer: Any = None, buffers: bool = False, launch: Optional[str] = None
) -> Worker:
    """Joins the run that started this process, and returns when it is time for the first step.

    model: a torch module, of which the parameters that need gradients take part, or a dict of
        NumPy arrays or torch tensors. They are changed in place.
    optimizer: a torch optimizer, reset when training produces NaN or infinity. Without one the
        process exits instead and is replaced.
    buffers: whether the module's floating-point buffers, such as batch norm's statistics, are
        averaged like parameters.
    launch: for notebooks, which no command starts: "node --join HOST:PORT", or "train --workers 1"
        for a new run. Estafette then starts as a child process.
    """
    path = os.environ.get("ESTAFETTE_SOCKET")
    if launch is not None:
        return Worker(model, optimizer, buffers, *_launch(launch))
    if not path:
        raise RuntimeError(
            "ESTAFETTE_SOCKET is not set: start this script with "
            "`estafette train -- python3 SCRIPT` or `estafette node --join HOST:PORT -- ...`, "
            'or in a notebook call estafette.join(model, launch="train --workers 1")'
        )
    return Worker(model, optimizer, buffers, path)


def load(checkpoint: Union[str, Path]) -> dict[str, Any]:
    """The model in a checkpoint's folder or a safetensors file, by the names of its tensors.

    They are torch tensors, for load_state_dict, if torch is imported, and otherwise arrays.
    """
    file = Path(checkpoint)
    data = (file / "model.safetensors" if file.is_dir() else file).read_bytes()
    begin = 8 + int.from_bytes(data[:8], "little")
    model = {}
    for name, tensor in json.loads(data[8:begin]).items():
        if name != "__metadata__":
            if tensor["dtype"] != "F32":
                raise ValueError(f"{file}: {name} is {tensor['dtype']} (expected F32)")
            values = np.frombuffer(
                bytearray(data[slice(*(begin + at for at in tensor["data_offsets"]))]), "<f4"
            ).reshape(tensor["shape"])
            torch = sys.modules.get("torch")
            model[name] = torch.from_numpy(values) if torch else values
    return model


def _launch(command: str) -> Tuple[str, Callable[[], None]]:
    """Starts Estafette with a placeholder process in place of this one.

    Returns the path of the worker's socket, and a function that ends the placeholder.
    """
    launcher = Path(__file__).resolve().parents[2] / "estafette"
    program = str(launcher) if launcher.is_file() else shutil.which("estafette")
    if program is None:
        raise RuntimeError(f"the command estafette is neither on PATH nor at {launcher}")
    folder = Path(tempfile.mkdtemp(prefix="estafette-"))
    pipe = folder / "pipe"
    os.mkfifo(pipe)
    placeholder = folder / "notebook"
    placeholder.write_text(
        f'#!/bin/sh\necho "$ESTAFETTE_SOCKET" > {pipe}; read end < {pipe}; rm -r {folder}\n'
    )
    placeholder.chmod(0o700)
    process = subprocess.Popen(
        [program, *shlex.split(command), "--", str(placeholder)],
        start_new_session=True,  # Shields it from a notebook's interrupt.
    )
    reader = os.open(pipe, os.O_RDONLY | os.O_NONBLOCK)
    try:
        while not select.select([reader], [], [], 0.2)[0]:
            if process.poll() is not None:
                shutil.rmtree(folder)
                raise RuntimeError(f"estafette {command} ended with status {process.returncode}")
        path = os.read(reader, 4096).decode().strip()
    finally:
        os.close(reader)

    def end() -> None:
        with contextlib.suppress(OSError):
            os.close(os.open(pipe, os.O_WRONLY | os.O_NONBLOCK))

    return path, end


class Worker:
    """This process's connection to a run."""

    learning_rate_scale: float = 1.0
    """The scheduled learning rate, as a fraction of its peak."""

    shard: int = 0
    """The part of the training data, of `shards`, that this worker is to train on."""

    shards: int = 1

    position: int = 0
    """Steps taken on that shard before, by any worker."""

    state: dict[str, Any]
    """JSON that is kept after each round, for a successor of this process and for --resume."""

    def __init__(
        self,
        model: Any,
        optimizer: Any,
        buffers: bool,
        path: str,
        on_end: Optional[Callable[[], None]] = None,
    ) -> None:
        self._model = model
        self._optimizer = optimizer
        self._tensors = dict(_tensors(model, buffers))
        self._vectors: list[list[_Values]] = []
        self._losses: list[Any] = []
        self._evaluator: Optional[Measure] = None
        self._saved_state = "{}"
        self._end: Optional[str] = None
        self._on_end = on_end
        self._checks_stop = on_end is not None
        self.state = {}
        if on_end is None and threading.current_thread() is threading.main_thread():
            # Ctrl+C in a terminal reaches all processes; the worker shuts down gracefully.
            signal.signal(signal.SIGINT, signal.SIG_IGN)
        self._socket = socket.socket(socket.AF_UNIX)
        self._socket.connect(path)
        self._lines = self._socket.makefile("rb")
        hello: dict[str, Any] = {
            "join": _PROTOCOL,
            "tensors": [[name, list(t.shape)] for name, t in self._tensors.items()],
        }
        if on_end is None:
            # On this otherwise unused signal, Python dumps the stacks of all threads.
            faulthandler.register(_STACKS, file=sys.__stderr__ or 2)
            hello["stacks"] = int(_STACKS)
        else:
            hello["interactive"] = True
        config = _config(model)
        if config:
            hello["config"] = config
        self._send(hello)
        atexit.register(self._leave)
        self._serve()

    @property
    def should_stop(self) -> bool:
        """Whether the run is over. If a script never checks this, step() ends it."""
        self._checks_stop = True
        return self._end is not None

    def step(self, loss: Any, tokens: int = 1) -> None:
        """Ends a local step. At the end of a round the parameters are exchanged in place.

        loss: of this step, a number or a tensor with one element, which stays on its device.
        tokens: tokens (or samples) in this step; the run's length is measured in them.
        """
        if self._end is not None:
            raise RunOver(self._end)
        self._losses.append(loss.detach() if hasattr(loss, "detach") else loss)
        self._send({"tokens": int(tokens)})
        self._serve()

    def evaluate(self, function: Measure) -> Measure:
        """Registers a function that evaluates the global model at each validation.

        The function returns the loss on validation data, or loss and accuracy. Meanwhile the
        model holds the global parameters, in evaluation mode and without gradients.
        """
        self._evaluator = function
        return function

    def _send(self, message: Mapping[str, Any]) -> None:
        self._socket.sendall(json.dumps(message, allow_nan=False).encode() + b"\n")

    def _serve(self) -> None:
        """Executes the worker's commands until it asks for a step."""
        while self._end is None:
            try:
                line = self._lines.readline()
            except ConnectionError:
                line = b""
            if not line:
                self._end = "the worker has ended"
                raise ConnectionError("the Estafette worker has closed the connection")
            command = json.loads(line)
            do = command["do"]
            if do == "step":
                self.learning_rate_scale = command.get("rate", 1.0)
                self.shard = command.get("shard", 0)
                self.shards = command.get("shards", 1)
                self.position = command.get("at", 0)
                return
            if do == "end":
                self._end = command.get("reason", "the run is over")
                if self._on_end is not None:
                    self._on_end()
                if not self._checks_stop:
                    raise RunOver(str(self._end))
                return
            self._send(self._answer(do, command))

    def _answer(self, do: str, command: Mapping[str, Any]) -> Mapping[str, Any]:
        if do == "map":
            self._map(command)
        elif do == "read":
            if command.get("diverged"):
                self._reset()
            self._each("read", command["vector"], *_range(command))
        elif do == "write":
            self._each("write", command["vector"], *_range(command))
        elif do == "add":
            self._each("add", command["vector"])
        elif do == "losses":
            return self._report()
        elif do == "evaluate":
            return self._evaluate(command["vector"])
        else:
            return {"error": f"unknown command {do}; is this client from the same release?"}
        return {}

    def _map(self, command: Mapping[str, Any]) -> None:
        with open(command["file"], "r+b") as file:
            memory = mmap.mmap(file.fileno(), 0)
        self._vectors = [
            [
                np.frombuffer(memory, "<f4", math.prod(t.shape), start + 4 * offset).reshape(
                    t.shape
                )
                for t, offset in zip(self._tensors.values(), command["offsets"])
            ]
            for start in command["vectors"]
        ]
        if any(tensor.on_gpu for tensor in self._tensors.values()):
            # Pinned memory is copied faster. The third vector is only used to evaluate.
            address = np.frombuffer(memory, "u1").ctypes.data
            sys.modules["torch"].cuda.cudart().cudaHostRegister(address, command["vectors"][2], 0)
        self.state = command.get("state", {})
        self._saved_state = json.dumps(self.state)

    def _each(self, what: str, vector: int, first: int = 0, end: Optional[int] = None) -> None:
        tensors = list(self._tensors.values())[first:end]
        for tensor, values in zip(tensors, self._vectors[vector][first:end]):
            getattr(tensor, what)(values)
        if any(tensor.on_gpu for tensor in tensors):
            sys.modules["torch"].cuda.synchronize()  # The copies above may still be running.

    def _report(self) -> Mapping[str, Any]:
        losses = [float(loss) for loss in self._losses]
        self._losses.clear()
        report: dict[str, Any] = {"losses": [x if math.isfinite(x) else None for x in losses]}
        report.update(self._telemetry())
        state = json.dumps(self.state)
        if state != self._saved_state:
            self._saved_state = state
            report["state"] = self.state
        return report

    def _telemetry(self) -> Mapping[str, float]:
        """Learning rate and gradient norm of the last step, if they are still available."""
        seen: dict[str, float] = {}
        groups = getattr(self._optimizer, "param_groups", None)
        if groups:
            seen["rate"] = float(groups[0]["lr"])
        gradients = [getattr(tensor.value, "grad", None) for tensor in self._tensors.values()]
        norms = [gradient.detach().norm().float() for gradient in gradients if gradient is not None]
        if norms:
            # Copy one number off the device, not one per tensor.
            together = sys.modules["torch"].stack([norm.to(norms[0].device) for norm in norms])
            seen["norm"] = float(together.norm())
        return {name: value for name, value in seen.items() if math.isfinite(value)}

    def _reset(self) -> None:
        if self._optimizer is None:
            raise FloatingPointError(
                "training produced NaN or infinity. A new process will replace this one; with "
                "estafette.join(model, optimizer=optimizer) it would reset the optimizer instead"
            )
        self._optimizer.state.clear()

    def _evaluate(self, vector: int) -> Mapping[str, Any]:
        if self._evaluator is None:
            return {}
        own = [tensor.copy() for tensor in self._tensors.values()]
        self._each("read", vector)
        try:
            with _evaluation(self._model):
                result = self._evaluator()
        except Exception:  # It is the user's function, and training can continue without it.
            traceback.print_exc()
            return {"failed": traceback.format_exc(limit=1)}
        finally:
            for tensor, values in zip(self._tensors.values(), own):
                tensor.restore(values)
        loss, accuracy = result if isinstance(result, tuple) else (result, None)
        score = {"loss": float(loss)}
        if accuracy is not None:
            score["accuracy"] = float(accuracy)
        return {name: x if math.isfinite(x) else None for name, x in score.items()}

    def _leave(self) -> None:
        """At the end of the script: submits the steps of an unfinished round."""
        if self._end is None and not hasattr(sys, "last_value"):
            self._checks_stop = True
            with contextlib.suppress(OSError):
                self._send({"last": True})
                self._serve()


def _range(command: Mapping[str, Any]) -> Tuple[int, Optional[int]]:
    """The tensors of a command: all, or a range, so that both sides can copy in parallel."""
    first = command.get("first", 0)
    return first, first + command["count"] if "count" in command else None


_Values = Any  # A float32 array of a tensor's shape, in shared memory.


class _Tensor:
    """A tensor that is exchanged.

    The run's vectors are float32. A tensor of lower precision keeps its rounding error in
    `residual`; otherwise small updates would be lost and the model would drift.
    """

    def __init__(self, value: Any) -> None:
        self.value = value
        self.shape = tuple(int(n) for n in value.shape)
        self.residual: Any = None
        self.on_gpu = bool(getattr(value, "is_cuda", False))

    def read(self, values: _Values) -> None:
        raise NotImplementedError

    def write(self, values: _Values) -> None:
        raise NotImplementedError

    def add(self, values: _Values) -> None:
        raise NotImplementedError

    def copy(self) -> Any:
        raise NotImplementedError

    def restore(self, copy: Any) -> None:
        raise NotImplementedError


class _Array(_Tensor):
    """A NumPy array."""

    def __init__(self, value: Any) -> None:
        super().__init__(value)
        self.rounds = value.dtype.itemsize < 4

    def read(self, values: _Values) -> None:
        self.value[...] = values
        if self.rounds:
            self.residual = values - self.value.astype("f4")

    def write(self, values: _Values) -> None:
        values[...] = self.value.astype("f4") + self.residual if self._rounded() else self.value

    def add(self, values: _Values) -> None:
        if self._rounded():
            self.read(self.value.astype("f4") + self.residual + values)
        else:
            self.value += values

    def _rounded(self) -> bool:
        return self.residual is not None

    def copy(self) -> Any:
        return self.value.copy(), self.residual

    def restore(self, copy: Any) -> None:
        self.value[...], self.residual = copy


class _TorchTensor(_Tensor):
    """A torch tensor on any device."""

    def __init__(self, value: Any, torch: Any, variance: bool = False) -> None:
        super().__init__(value)
        self.torch = torch
        self.rounds = value.dtype not in (torch.float32, torch.float64)
        self.variance = variance

    def read(self, values: _Values) -> None:
        self._set(self.torch.from_numpy(values))

    def _set(self, wanted: Any) -> None:
        with self.torch.no_grad():
            self.value.copy_(wanted, non_blocking=True)
            if self.variance:
                self.value.clamp_(min=0)  # Outer momentum may overshoot.
            if self.rounds:
                self.residual = wanted.to(self.value.device) - self.value.float()

    def write(self, values: _Values) -> None:
        with self.torch.no_grad():
            self.torch.from_numpy(values).copy_(self._exact(), non_blocking=True)

    def _exact(self) -> Any:
        return self.value if self.residual is None else self.value.float() + self.residual

    def add(self, values: _Values) -> None:
        with self.torch.no_grad():
            change = self.torch.from_numpy(values).to(self.value.device)
            self._set(self._exact() + change)

    def copy(self) -> Any:
        return self.value.detach().clone(), self.residual

    def restore(self, copy: Any) -> None:
        with self.torch.no_grad():
            self.value.copy_(copy[0])
        self.residual = copy[1]


def _tensors(model: Any, buffers: bool) -> Iterator[tuple[str, _Tensor]]:
    if isinstance(model, Mapping):
        for name, value in model.items():
            if isinstance(value, np.ndarray):
                yield name, _Array(value)
            else:
                yield name, _TorchTensor(value, sys.modules["torch"])
        return
    torch = sys.modules["torch"]
    for name, parameter in model.named_parameters():
        if parameter.requires_grad and parameter.numel() > 0:
            yield _plain(name), _TorchTensor(parameter, torch)
    if buffers:
        saved = model.state_dict().keys()
        for name, buffer in model.named_buffers():
            if name in saved and buffer.is_floating_point() and buffer.numel() > 0:
                yield _plain(name), _TorchTensor(buffer, torch, name.endswith("running_var"))


def _plain(name: str) -> str:
    """The name without torch.compile's prefix."""
    return name.replace("_orig_mod.", "")


def _config(model: Any) -> Any:
    """The configuration of a transformers model, if all its parameters are exchanged."""
    config: Any = getattr(model, "config", None)
    if not hasattr(config, "to_json_string"):
        return None
    if not all(parameter.requires_grad for parameter in model.parameters()):
        return None
    return json.loads(config.to_json_string())


@contextlib.contextmanager
def _evaluation(model: Any) -> Iterator[None]:
    if isinstance(model, Mapping):
        yield
        return
    training = model.training
    model.eval()
    try:
        with sys.modules["torch"].no_grad():
            yield
    finally:
        model.train(training)
