"""Plays the node for the PyTorch engine, in this process, so that tests can look inside it."""

from __future__ import annotations

import io
import json
import re
import sys
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np
import torch
from safetensors.torch import load_file

from launcher import ROOT

sys.path.append(str(ROOT / "training/src/main/resources"))
from estafette_engine.server import Server  # noqa: E402

IGNORED, END, PADDING = -1, -2, -3
RANK, SCALE = 4, 2.0
ADAMW = dict(beta1=0.9, beta2=0.99, epsilon=1e-8, decay=0.1, decaysAll=False, clip=1.0)

#: Tokens, and how many of the first are a prompt that does not count.
Chat = tuple[list[int], int]


class Group(NamedTuple):
    prompt: list[int]
    answers: list[list[int]]
    #: The sampler's log-probabilities.
    sampled: list[list[float]]
    advantages: list[float]


class EngineError(Exception):
    pass


def batch(*rows: list[Chat]) -> np.ndarray:
    """Inputs and targets of packs, marked as the node marks them."""
    length = 2 + max(sum(len(tokens) for tokens, _ in row) for row in rows)
    packs = np.zeros((2, len(rows), length), np.int32)
    packs[1] = PADDING
    for i, row in enumerate(rows):
        inputs = [token for tokens, _ in row for token in tokens]
        targets = [t for tokens, n in row for t in [*[IGNORED] * (n - 1), *tokens[n:], END]]
        packs[:, i, : len(inputs)] = inputs, targets
    return packs


def quantized(weights: torch.Tensor, format: str) -> tuple[bytes, torch.Tensor]:
    """Blocks in ggml's layout, and the weights that they stand for."""
    blocks = weights.float().reshape(-1, 32)
    most = 127 if format == "q8_0" else 7
    scales = (blocks.abs().amax(1, keepdim=True) / most).half()
    levels = (blocks / scales.float().clamp(min=1e-12)).round().clamp(-most, most)
    stored = levels.to(torch.int8).view(torch.uint8)
    if format == "q4_0":
        shifted = (levels + 8).to(torch.uint8)
        stored = shifted[:, :16] | shifted[:, 16:] << 4
    data = torch.cat([scales.view(torch.uint8), stored], 1).numpy().tobytes()
    return data, (levels * scales.float()).view(weights.shape)


class Node:
    """An engine with the model in a folder, which has random adapters unless `lora` is false."""

    def __init__(
        self, folder: Path, lora: bool = True, precision: str = "float32", base: str = "bfloat16",
        device: str = "cpu", tokens: int = 512, **recipe: Any,
    ) -> None:
        self._further = recipe
        self.server = Server(self)
        self.config = json.loads((folder / "config.json").read_text())
        self.tensors = load_file(folder / "model.safetensors")
        self.matrices = [name for name, t in self.tensors.items() if lora and _is_adapted(name, t)]
        self.values = self._adapters() if lora else {n: t.float() for n, t in self.tensors.items()}
        self.offsets, self.length = {}, 0
        for name, tensor in self.values.items():
            self.offsets[name] = self.length
            self.length += -(-tensor.numel() // 16) * 16
        self.ask("use", device=device, precision=precision, threads=1)
        self.build(base, tokens)
        self.ask("put", self.flat(self.values).numpy().tobytes())

    def _adapters(self) -> dict[str, torch.Tensor]:
        random = torch.Generator().manual_seed(1)
        values = {}
        for name in self.matrices:
            outputs, inputs = self.tensors[name].shape
            values[name + ":A"] = 0.1 * torch.randn(RANK, inputs, generator=random)
            values[name + ":B"] = 0.1 * torch.randn(outputs, RANK, generator=random)
        return values

    def build(self, base: str, tokens: int = 512, frozen: bool = False) -> None:
        """Sends the base in that format; `self.base` then has what it stands for."""
        vector = [
            dict(name=n, shape=t.shape, offset=self.offsets[n]) for n, t in self.values.items()]
        adapters = [dict(matrix=m, A=m + ":A", B=m + ":B", scale=SCALE) for m in self.matrices]
        self.recipe = dict(
            config=self.config, length=self.length, vector=vector, adapters=adapters,
            frozen=list(self.tensors) if adapters or frozen else [], **self._further)
        built = self.ask("build", **self.recipe)
        self.stored: dict[str, Any] = {}
        self.unused = built["unused"]
        self.base = {name: tensor.float() for name, tensor in self.tensors.items()}
        for group, names in enumerate(built["wanted"]):
            data, described = b"", []
            for name in names:
                tensor, format = self.tensors[name], "bfloat16"
                if base.startswith("q") and tensor.dim() >= 2 and tensor.shape[-1] % 32 == 0:
                    format = base
                    blocks, self.base[name] = quantized(tensor, format)
                else:
                    blocks = tensor.bfloat16().flatten().view(torch.uint8).numpy().tobytes()
                data += blocks
                described.append(dict(shape=tensor.shape, format=format))
            self.stored.update(zip(names, described))
            self.ask("freeze", data, group=group, tensors=described)
        self.slow_paths = self.ask("complete", tokens=tokens, recomputes=False)["slow_paths"]

    def trace(self, rows: int, length: int, **fields: Any) -> dict[str, Any]:
        usual = dict(recomputes=False, packs=False, answers=False)
        return self.ask(
            "trace", **self.recipe, stored=self.stored, sequences=rows, sequence_length=length,
            **usual | fields)

    def flat(self, tensors: dict[str, torch.Tensor]) -> torch.Tensor:
        vector = torch.zeros(self.length)
        for name, tensor in tensors.items():
            vector[self.offsets[name] :][: tensor.numel()] = tensor.flatten()
        return vector

    def named(self, vector: torch.Tensor) -> dict[str, torch.Tensor]:
        return {
            name: vector[self.offsets[name] :][: tensor.numel()].view(tensor.shape)
            for name, tensor in self.values.items()
        }

    def ask(self, op: str, data: bytes = b"", **fields: Any) -> dict[str, Any]:
        """The answer, with its floats as `vector`."""
        self._request, self._floats = io.BytesIO(data), bytearray()
        self.server.handle(json.loads(json.dumps({"op": op, "replica": 1, **fields})))
        if "error" in self._answer:
            raise EngineError(f"{self._answer['kind']}: {self._answer['error']}")
        return {**self._answer, "vector": torch.from_numpy(np.frombuffer(self._floats, np.float32))}

    def on(self, op: str, packs: np.ndarray, **fields: Any) -> dict[str, Any]:
        return self.ask(op, packs.tobytes(), rows=packs.shape[1], length=packs.shape[2], **fields)

    def draw(
        self, prompts: list[list[int]], uniforms: Any, temperature: float, stops: list[int],
        top_k: int = 0, avoided: list[int] | None = None,
    ) -> None:
        data = b"".join(map(_words, prompts, uniforms))
        self.ask(
            "draw", data, lengths=list(map(len, prompts)), limits=list(map(len, uniforms)),
            temperature=temperature, stops=stops, top_k=top_k,
            avoided=avoided or [-1] * len(prompts),
            vocabulary=self.config.get("text_config", self.config)["vocab_size"])

    def sample(self, prompts: list[list[int]], *how: Any) -> dict[str, Any]:
        """All answers to a `draw`, in its order."""
        self.draw(prompts, *how)
        finished: list[dict[str, Any]] = []
        while len(finished) < len(prompts):
            if "overflow" in (answer := self.ask("sample")):
                return answer
            finished += answer["finished"]
        finished.sort(key=lambda each: each["index"])
        return dict(
            texts=[each["tokens"] for each in finished],
            log_probabilities=[each["log_probabilities"] for each in finished])

    def on_groups(self, op: str, groups: list[Group], **fields: Any) -> dict[str, Any]:
        data = b"".join(
            _words([*g.prompt, *answer], [*sampled, *[advantage] * len(answer)])
            for g in groups
            for answer, sampled, advantage in zip(g.answers, g.sampled, g.advantages))
        turns = [(len(g.prompt), len(answer)) for g in groups for answer in g.answers]
        return self.ask(op, data, turns=turns, **fields)

    # What the engine takes for its link.

    def read(self, into: memoryview) -> None:
        assert self._request.readinto(into) == into.nbytes

    def send(self, answer: dict[str, Any]) -> None:
        self._answer = json.loads(json.dumps(answer, allow_nan=False))

    def write(self, data: memoryview) -> None:
        self._floats += data


def _words(ints: Any, floats: Any) -> bytes:
    return np.array(ints, np.int32).tobytes() + np.array(floats, np.float32).tobytes()


def _is_adapted(name: str, tensor: torch.Tensor) -> bool:
    of_text = re.search(r"layers\.\d+\.", name) and not re.search("vis|audio", name)
    of_experts = re.search(r"experts|router|\.gate\.", name)
    return bool(tensor.dim() == 2 and of_text and not of_experts)
