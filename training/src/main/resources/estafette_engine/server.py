"""Answers the node's requests, one at a time. Each `op` is the method `do_OP`."""

import gc
import math
import mmap
import platform
import traceback

import peft
import torch
import transformers
from torch import Tensor

from . import devices, frozen, passes, proof, random_weights, timing
from .crossing import SharedVector, Staging
from .devices import Device
from .grpo import Grpo
from .link import Link, Message
from .losses import CrossEntropy, Dpo, Loss
from .model import LanguageModel
from .optimizer import Optimizer
from .replica import Replica
from .sampler import Choice, Draw, Sampler, Sampling
from .skeleton import Skeleton, Unsupported
from .trace import trace
from .weights import Weights, specs_of

Answer = tuple[Message, Tensor | None]


class Server:
    """Holds one model at a time, and any number of replicas of it."""

    device: Device
    weights: Weights
    model: LanguageModel
    sampler: Sampler

    def __init__(self, link: Link) -> None:
        self._link = link
        self._replicas: dict[int, Replica] = {}
        self._loss: Loss = CrossEntropy()
        self._staging = Staging(Device(torch.device("cpu"), torch.float32))
        self._sampling: Sampling | None = None

    def serve(self) -> None:
        versions = {module.__name__: module.__version__ for module in (torch, transformers, peft)}
        versions["python"] = platform.python_version()
        self._link.send({"versions": versions, "devices": devices.survey()})
        while (request := self._link.receive()) is not None:
            self.handle(request)

    def handle(self, request: Message) -> None:
        answer, vector = self._answer(request)
        self._link.send({**answer, "bytes": 0 if vector is None else 4 * len(vector)})
        if vector is not None:
            for part in self._staging.download(vector):
                self._link.write(part.numpy().data)
        if answer.get("queued"):
            outcome, _ = self._answer({"op": "flush", "replica": request["replica"]})
            self._replica(request).failure = None if "loss" in outcome else outcome

    def _answer(self, request: Message) -> Answer:
        if self._sampling is not None and request["op"] not in ("sample", "stream", "check_copy"):
            self._sampling.release()  # The node has given up on it, or replaces the model.
        try:
            for replica in request.get("closed", []):
                self._close(replica)
            answer: Answer | None = getattr(self, "do_" + request["op"])(request)
            return answer or ({}, None)
        except devices.Overflow:
            return {"overflow": True}, None
        except Unsupported as error:
            return {"error": str(error), "kind": "unsupported"}, None
        except Exception as error:
            traceback.print_exc()
            kind = "memory" if devices.is_out_of_memory(error) else "other"
            return {"error": f"{type(error).__name__}: {error}", "kind": kind}, None

    def _close(self, replica: int) -> None:
        if self._replicas.pop(replica, None) is not None and hasattr(self, "weights"):
            self.weights.unbind()

    def _read(self, into: Tensor, adds: bool = False) -> None:
        self._staging.upload(into, lambda buffer: self._link.read(buffer.numpy().data), adds)

    def _shared(self, request: Message) -> SharedVector:
        shared = self._replica(request).shared
        assert shared is not None
        return shared

    def _batch(self, request: Message) -> list[passes.Unit]:
        return self._loss.read(request, self._link)

    def _reference(self, request: Message) -> Tensor:
        reference = torch.empty(self.weights.length, device=self.device.place)
        self._read(reference)
        return reference

    def _replica(self, request: Message) -> Replica:
        if request["replica"] not in self._replicas:
            self._replicas[request["replica"]] = Replica(self.model)
        return self._replicas[request["replica"]]

    def _optimizer(self, request: Message) -> Optimizer:
        optimizer = self._replica(request).optimizer
        assert optimizer is not None
        return optimizer

    def _values(self, request: Message) -> Tensor:
        """With a change that is still on its way."""
        replica = self._replica(request)
        if replica.shared is not None:
            replica.shared.settle()
        return replica.values

    def _savings(self) -> Message:
        return {"tokens": self.model.tokens, "recomputes": self.model.recomputes}

    def _drop_model(self) -> None:
        for name in ("sampler", "model", "weights"):
            self.__dict__.pop(name, None)
        gc.collect()
        if hasattr(self, "device"):
            self.device.release_cache()

    # The device and the model.

    def do_use(self, request: Message) -> Answer:
        """Starts anew on a device."""
        self._replicas.clear()
        self._loss = CrossEntropy()
        self._drop_model()
        torch.set_num_threads(request["threads"])
        self.device = _device(request)
        self._staging = Staging(self.device)
        return {"free": self.device.free_bytes()}, None

    def do_time(self, request: Message) -> Answer:
        return {"seconds": _number(timing.seconds(self.device))}, None

    def do_time_expansion(self, request: Message) -> Answer:
        return {"tokens": timing.expansion_tokens(self.device)}, None

    def do_peak(self, request: Message) -> Answer:
        return {"peak": self.device.peak_bytes()}, None

    def do_fall_back(self, request: Message) -> None:
        """Takes safer settings after an overflow. Replicas stay; the model must be built anew."""
        self._drop_model()
        self.device = _device(request)
        for replica in self._replicas.values():
            replica.use(self.device)

    def do_check(self, request: Message) -> None:
        proof.check(self.device)
        self.weights.bind_for_sampling(self._replica(request).values)
        proof.check_sampling(self.model, self.sampler)

    def do_trace(self, request: Message) -> Answer:
        return trace(request, self.device), None

    def do_describe(self, request: Message) -> Answer:
        """The tensors of a model that has only a configuration."""
        return {"tensors": random_weights.shapes(request["config"])}, None

    def do_initialize(self, request: Message) -> Answer:
        """Draws these tensors."""
        config, seed = request["config"], request["seed"]
        return {}, random_weights.draw(config, seed, specs_of(request), request["length"])

    def do_build(self, request: Message) -> Answer:
        """Begins a model. Replicas stay, so that the base can be replaced within a round."""
        self._drop_model()
        for replica in self._replicas.values():
            if replica.failure is not None and replica.failure.get("kind") == "memory":
                replica.failure = None  # Its step is still queued, and may fit with the new base.
        self.weights = Weights(request, Skeleton(request, self.device), self.device)
        if isinstance(self._loss, Dpo):
            self._loss.forget()
        wanted = [group.names for group in self.weights.wanted]
        return {"wanted": wanted, "unused": self.weights.unused}, None

    def do_freeze(self, request: Message) -> None:
        """Takes one of the wanted groups of tensors."""
        tensors = [frozen.Stored.empty(**each) for each in request["tensors"]]
        for tensor in tensors:
            tensor.fill(self._link.read)
        self.weights.freeze(self.weights.wanted[request["group"]], tensors)

    def do_complete(self, request: Message) -> Answer:
        self.weights.complete()
        self.model = LanguageModel(self.weights, request["tokens"], request["recomputes"])
        self.sampler = Sampler(self.model)
        return {"slow_paths": self.weights.skeleton.kernels.slow_paths}, None

    def do_limit(self, request: Message) -> None:
        """Holds the model that was just completed to the node's memory plan."""
        self.sampler.cache_bytes = request["cache"]
        self.weights.scratch.spare = request.get("expanded", 0)
        if request.get("prepacked"):
            self.weights.scratch.prepack(request["prepacked"])
        if request["share"]:
            self.device.limit(request["share"])

    def do_dpo(self, request: Message) -> None:
        """Has the loss compare pairs, with the given values as the reference."""
        self._loss = Dpo(request["beta"], self._reference(request))

    def do_grpo(self, request: Message) -> None:
        """Has steps learn from groups of answers. A KL term comes with its reference."""
        self._loss = Grpo(request, self._reference(request) if request["beta"] else None)

    # The vectors of a replica.

    def do_map(self, request: Message) -> Answer:
        replica = self._replica(request)
        try:
            with open(request["file"], "r+b") as file:
                memory = mmap.mmap(file.fileno(), 0)
        except OSError:  # A Python in a sandbox may see only the socket.
            return {"mapped": False}, None
        # Writing takes the page faults now, and not between two steps.
        mapped = torch.frombuffer(memory, dtype=torch.float32).zero_()
        replica.shared = SharedVector(mapped, replica.values, self.device)
        return {"mapped": True}, None

    def do_put(self, request: Message) -> None:
        if "moment" in request:
            optimizer = self._optimizer(request)
            moment = optimizer.moment(request["moment"])
            self._read(moment)
            optimizer.set_moment(request["moment"], moment)
            optimizer.steps = request["steps"]
        elif request.get("mapped"):
            self._shared(request).put()
        else:
            self._read(self._values(request))

    def do_add(self, request: Message) -> None:
        if request.get("mapped"):
            self._shared(request).add(request.get("background", False), request.get("fragment"))
        else:
            self._read(self._values(request), adds=True)

    def do_get(self, request: Message) -> Answer:
        if "moment" in request:
            optimizer = self._optimizer(request)
            return {"steps": optimizer.steps}, optimizer.moment(request["moment"])
        if request.get("mapped"):
            self._shared(request).get(request.get("background", False), request.get("fragment"))
            return {}, None
        return {}, self._values(request)

    def do_check_copy(self, request: Message) -> None:
        """Fails if the copy in the background has."""
        self._shared(request).check()

    # Training.

    def do_optimize(self, request: Message) -> None:
        replica = self._replica(request)
        replica.optimizer = Optimizer(request, replica.values, self.weights.trained, self.device)

    def do_reset(self, request: Message) -> None:
        self._optimizer(request).reset()

    def do_step(self, request: Message) -> Answer:
        """With `queue`, the step follows its answer, while the node sends the next one."""
        replica, batch = self._replica(request), self._batch(request)
        earlier, _ = self.do_flush(request)
        if "loss" not in earlier:
            return earlier, None
        if request.get("queue"):
            replica.queued = batch, request["rate"]
            return {**earlier, "queued": True}, None
        replica.step(self.model, self._loss, batch, request["rate"])
        return self._progress(replica, request), None

    def do_flush(self, request: Message) -> Answer:
        """Takes the queued step, or reports its failure once, so that the node can make room."""
        replica = self._replica(request)
        failure, replica.failure = replica.failure, None
        if failure is not None:
            return failure, None
        replica.flush(self.model, self._loss)
        return self._progress(replica, request), None

    def _progress(self, replica: Replica, request: Message) -> Message:
        self.device.trim()
        # Only a CPU has its loss by now. Another device is awaited if the node asks for that.
        tells = self.device.is_cpu or request.get("tell")
        known = _number(replica.latest_loss()) if tells else None
        return {"loss": known, **self._savings()}

    def do_end(self, request: Message) -> Answer:
        losses, norm = self._replica(request).end_round(self.model, self._loss)
        self.device.trim()
        return {"losses": [_number(loss) for loss in losses], "norm": _number(norm)}, None

    # Measuring and writing.

    def do_score(self, request: Message) -> Answer:
        replica, measured = self._replica(request), self._loss.for_validation()
        batch = measured.read(request, self._link)
        loss, accuracy = replica.score(self.model, measured, batch).tolist()
        return {"loss": _number(loss), "accuracy": _number(accuracy), **self._savings()}, None

    def do_gradient(self, request: Message) -> Answer:
        replica, batch = self._replica(request), self._batch(request)
        gradient = torch.empty_like(replica.values)
        loss = replica.gradient(self.model, self._loss, batch, gradient)
        return {"loss": _number(float(loss)), **self._savings()}, gradient

    def do_draw(self, request: Message) -> None:
        """Takes texts to continue, each of which comes with the numbers that choose its tokens."""
        link = self._link
        draws = [
            Draw(passes.read_ints(link, length), passes.read_floats(link, most), avoided)
            for length, most, avoided in zip(
                request["lengths"], request["limits"], request["avoided"]
            )
        ]
        temperature, stops = float(request["temperature"]), set(request["stops"])
        choice = Choice(temperature, request["top_k"], stops, request["vocabulary"])
        self._sampling = Sampling(draws, choice)

    def do_sample(self, request: Message) -> Answer:
        """Continues those texts until the next of them have finished."""
        sampling = self._resumed(request)
        while not (done := sampling.advance(self.sampler)):
            pass
        finished = [
            dict(index=i, tokens=d.tokens, log_probabilities=[*map(_number, d.log_probabilities)])
            for i, d in done.items()
        ]
        self.device.trim()
        return {"finished": finished, "slow_paths": self.sampler.slow_paths}, None

    def do_stream(self, request: Message) -> Answer:
        """Continues a single text by one token."""
        sampling = self._resumed(request)
        [draw] = sampling.open.values()
        done = sampling.advance(self.sampler)
        slow = {"slow_paths": self.sampler.slow_paths}
        return {"token": draw.tokens[-1], "last": bool(done), **slow}, None

    def _resumed(self, request: Message) -> Sampling:
        assert self._sampling is not None
        if not (self._sampling.is_under_way and self.weights.address):
            # No step needs the gradient's memory meanwhile.
            optimizer = self._replica(request).optimizer
            spare = None if optimizer is None else optimizer.gradient
            self.weights.bind_for_sampling(self._values(request), spare)
        return self._sampling


def _device(request: Message) -> Device:
    return Device.open(request["device"], request["precision"], request.get("options", []))


def _number(value: float) -> float | None:
    """JSON has neither NaN nor infinities."""
    return value if math.isfinite(value) else None
