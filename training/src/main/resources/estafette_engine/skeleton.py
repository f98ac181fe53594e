"""A model of transformers without weights, and the places in it where stored tensors belong."""

import copy
import functools
import inspect
from dataclasses import dataclass, field
from typing import Any

import torch
import transformers
from accelerate import init_empty_weights  # type: ignore[import-untyped]
from torch import Tensor, nn
from transformers import core_model_loading as loading
from transformers.conversion_mapping import get_model_conversion_mapping

from .devices import Device
from .frozen import looks_up_rows
from .kernels import Kernels
from .link import Message
from .routers import Routers

# The rows of the matrices of `grouped_mm` must take a multiple of so many bytes.
GROUPED_ALIGNMENT = 16


class Unsupported(Exception):
    """The engine cannot compute this model; the message is for users."""


@dataclass
class Group:
    """Stored tensors that become parameters together, as the matrices of all experts do."""

    model: Any
    key: str
    converter: loading.WeightConverter | None
    names: list[str] = field(default_factory=list)
    patterns: list[str] = field(default_factory=list)

    def convert(self, tensors: list[Tensor]) -> dict[str, Tensor]:
        """The parameters by their keys, given a tensor for each of `names`."""
        if self.converter is None:
            return {self.key: tensors[0]}
        converter: Any = copy.deepcopy(self.converter)
        for operation in converter.operations:
            # Its decorator would turn gradients off.
            plain = inspect.unwrap(type(operation).convert)
            operation.convert = functools.partial(plain, operation)
        for name, pattern, tensor in zip(self.names, self.patterns, tensors):
            converter.add_tensor(self.key, name, pattern, tensor)
        converted = converter.convert(self.key, model=self.model, config=self.model.config)
        return {key: t[0] if isinstance(t, list) else t for key, t in converted.items()}

    def keeps_rows(self) -> bool:
        """Whether converting only stacks and joins, so that quantized blocks can stay whole."""
        joins = (loading.MergeModulelist, loading.Concatenate)
        operations = [] if self.converter is None else self.converter.operations
        return all(isinstance(operation, joins) for operation in operations)


class Skeleton:
    def __init__(self, recipe: Message, device: Device) -> None:
        self.model = _build(recipe["config"], device.dtype if recipe["frozen"] else torch.float32)
        self.kernels = Kernels(self.model, device)
        self.routers = Routers(self.model, recipe)
        self.expected: dict[str, Tensor] = self.model.state_dict(keep_vars=True)
        # Found now, because adapters move the modules that they wrap.
        self.places: dict[str, tuple[nn.Module, str]] = {}
        for key in self.expected:
            path, _, name = key.rpartition(".")
            self.places[key] = self.model.get_submodule(path), name
        transforms = get_model_conversion_mapping(self.model)
        self._renamings = [t for t in transforms if isinstance(t, loading.WeightRenaming)]
        self._converters = [t for t in transforms if isinstance(t, loading.WeightConverter)]

    def groups(self, names: list[str]) -> list[Group]:
        """Sorts stored tensors as transformers does when it loads them, leaving out unused ones."""
        groups: dict[str, Group] = {}
        for name in sorted(names, key=loading.dot_natural_key):
            key, pattern = self._rename(name)
            if key in self.expected:
                matching = (c for c in self._converters if pattern in c.source_patterns)
                group = groups.setdefault(key, Group(self.model, key, next(matching, None)))
                group.names.append(name)
                group.patterns.append(pattern or name)
        return list(groups.values())

    def _rename(self, name: str) -> tuple[str, str | None]:
        prefix = self.model.base_model_prefix
        key, pattern = loading.rename_source_key(
            name, self._renamings, self._converters, prefix, self.expected
        )
        if key not in self.expected and name in self.expected:
            return name, None
        return key, pattern

    def module_of(self, matrix: str) -> str | None:
        """The module whose weight is stored under this name; None if text does not pass it."""
        key, pattern = self._rename(matrix)
        if key not in self.expected:
            return None
        if pattern is not None:
            raise Unsupported(
                f"transformers has no layer of its own for {matrix}, so it cannot have an adapter"
                " (expected model.lora.targets without it)"
            )
        return key.removesuffix(".weight")

    def is_lookup_table(self, key: str) -> bool:
        """Whether the model only takes rows of this tensor: it is tied to no output layer."""
        owners = sum(tensor is self.expected[key] for tensor in self.expected.values())
        return owners == 1 and looks_up_rows(self.places[key][0])

    def type_of_products(self, key: str, dtype: torch.dtype) -> torch.dtype:
        """The type in which to give the model a trained tensor: `grouped_mm` ignores autocast."""
        shape = self.expected[key].shape
        is_grouped = len(shape) == 3 and hasattr(self.places[key][0], "is_transposed")
        fits = all(size * dtype.itemsize % GROUPED_ALIGNMENT == 0 for size in shape[1:])
        return dtype if is_grouped and fits else torch.float32

    def check(self, key: str, shape: torch.Size) -> None:
        if shape != self.expected[key].shape:
            raise Unsupported(
                f"{key} has the shape {list(shape)} (expected {list(self.expected[key].shape)},"
                " according to config.json)"
            )

    def ties(self, filled: set[str]) -> dict[str, str]:
        """For each parameter that is not stored, the one whose values it shares."""
        owners = {id(self.expected[key]): key for key in sorted(filled)}
        left = {key: t for key, t in self.expected.items() if t.is_meta and key not in filled}
        missing = [key for key, tensor in left.items() if id(tensor) not in owners]
        if missing:
            more = f" and {len(missing) - 1} more" if len(missing) > 1 else ""
            raise Unsupported(f"the model's files lack the tensor {missing[0]}{more}")
        return {key: owners[id(tensor)] for key, tensor in left.items()}


def new_model(content: Message, dtype: torch.dtype) -> Any:
    """The model of a config.json, with the weights that transformers draws."""
    family = str(content.get("model_type"))
    if family not in transformers.CONFIG_MAPPING:
        raise Unsupported(
            f"transformers {transformers.__version__} lacks the family {family} (expected a later"
            " release of it, or another model; code that comes with a model is never run)"
        )
    config = transformers.CONFIG_MAPPING[family].from_dict(_without_code(content))
    multimodal = config.get_text_config(decoder=True) is not config
    kind: Any
    if multimodal and type(config) in transformers.MODEL_FOR_IMAGE_TEXT_TO_TEXT_MAPPING:
        kind = transformers.MODEL_FOR_IMAGE_TEXT_TO_TEXT_MAPPING[type(config)]
    elif type(config) in transformers.MODEL_FOR_CAUSAL_LM_MAPPING:
        kind = transformers.MODEL_FOR_CAUSAL_LM_MAPPING[type(config)]
    else:
        raise Unsupported(f"transformers has no causal language model of the family {family}")
    # PyTorch's fused attention cannot cap its scores.
    capped = getattr(config.get_text_config(decoder=True), "attn_logit_softcapping", None)
    attention = "eager" if capped else None
    return kind._from_config(config, dtype=dtype, attn_implementation=attention)


def _build(content: Message, dtype: torch.dtype) -> Any:
    with init_empty_weights(include_buffers=False):
        model = new_model(content, dtype)
    model.tie_weights()
    text = model.config.get_text_config(decoder=True)
    if text._experts_implementation == "auto":
        # To choose, it would expand the weights of all experts once more.
        text._experts_implementation = "grouped_mm"
    if text is not model.config:
        _drop_other_modalities(model)
    # As in the built-in engine, there is no dropout.
    return model.eval().requires_grad_(False)


def _without_code(value: Any) -> Any:
    """Leaves out the keys with which a config.json can name code to fetch and run."""
    if isinstance(value, list):
        return [_without_code(item) for item in value]
    if not isinstance(value, dict):
        return value
    if "__float__" in value:
        return float(value["__float__"])  # This is how transformers spells an infinity.
    return {
        key: _without_code(item)
        for key, item in value.items()
        if not key.startswith("_") and not key.endswith("_implementation") and key != "auto_map"
    }


def _drop_other_modalities(model: Any) -> None:
    text = model.get_decoder()
    for parent in model.modules():
        children = dict(parent.named_children())
        if any(child is text for child in children.values()):
            for name, child in children.items():
                if child is not text and child is not model.get_output_embeddings():
                    setattr(parent, name, None)
            return
