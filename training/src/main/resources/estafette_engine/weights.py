"""Gives a skeleton its weights: frozen ones, adapters, and views of the vector that is trained."""

import re
from dataclasses import dataclass

import torch
from peft import LoraConfig, inject_adapter_in_model
from torch import Tensor, nn
from torch.nn.utils import parametrize

from . import frozen, linear
from .converted import Converted
from .devices import Device, Overflow
from .frozen import Stored
from .link import Message
from .rows import Rows
from .skeleton import Group, Skeleton, Unsupported

ADAPTER = "default"

# A table of so many weights stays in main memory. A smaller one is not worth waiting for a GPU.
LARGE_TABLE = 1 << 27


@dataclass(frozen=True)
class Spec:
    """A tensor's place in the node's vector."""

    shape: list[int]
    offset: int

    @property
    def end(self) -> int:
        return self.offset + torch.Size(self.shape).numel()

    def view(self, vector: Tensor) -> Tensor:
        return vector[self.offset : self.end].view(self.shape)


def specs_of(recipe: Message) -> dict[str, Spec]:
    return {t["name"]: Spec(t["shape"], t["offset"]) for t in recipe["vector"]}


class _Cast(nn.Module):
    def __init__(self, dtype: torch.dtype) -> None:
        super().__init__()
        self._dtype = dtype

    def forward(self, values: Tensor) -> Tensor:
        return values.to(self._dtype)


class Weights:
    """The frozen tensors arrive group by group, and `complete` must follow the last."""

    def __init__(self, recipe: Message, skeleton: Skeleton, device: Device) -> None:
        self.device = device
        self.scratch = linear.Scratch(device)
        self.length: int = recipe["length"]
        adapters: list[Message] = recipe["adapters"]
        self.skeleton = skeleton
        self.table_bytes = 0
        """Of the frozen tables that stay in main memory."""
        specs = specs_of(recipe)
        self.trained: list[Spec] = []
        """The parts of the vector that get a gradient."""
        self._views: list[tuple[Tensor, Spec]] = []
        self._copies: list[Converted] = []
        self._filled: dict[str, Tensor | Stored] = {}
        self._bound: tuple[Tensor, Tensor | None] | None = None
        self._has_adapters = bool(adapters)
        self._cast: Tensor | None = None
        if adapters:
            self._add_adapters(adapters, specs)
        for rows in recipe.get("rows", []):
            self._add_rows(rows, specs.pop(rows["name"]))
        whole = self.skeleton.groups(list(specs))
        for group in whole:
            self._train(group, [specs[name] for name in group.names])
        self.wanted = self.skeleton.groups(recipe["frozen"])
        used = {name for group in whole + self.wanted for name in group.names}
        self.unused = [name for name in [*specs, *recipe["frozen"]] if name not in used]

    def _placeholder(self) -> nn.Parameter:
        return nn.Parameter(torch.empty(0, device=self.device.place))

    def _add_adapters(self, adapters: list[Message], specs: dict[str, Spec]) -> None:
        model = self.skeleton.model
        by_module = {name: a for a in adapters if (name := self.skeleton.module_of(a["matrix"]))}
        if not by_module:
            raise Unsupported("no adapter is in the part of the model that reads text")
        targets = "|".join(map(re.escape, by_module))
        config = LoraConfig(target_modules=targets)
        with torch.device("meta"):
            inject_adapter_in_model(config, model, low_cpu_mem_usage=True)
        for name, adapter in by_module.items():
            layer = model.get_submodule(name)
            # The run decides each rank and scale, so PEFT's own matrices are only replaced.
            layer.scaling[ADAPTER] = adapter["scale"]
            for side in "AB":
                matrix, spec = self._placeholder(), specs.pop(adapter[side])
                if ADAPTER in layer.lora_A:
                    getattr(layer, f"lora_{side}")[ADAPTER].weight = matrix
                else:
                    getattr(layer, f"lora_embedding_{side}")[ADAPTER] = matrix
                self._views.append((matrix, spec))
                self.trained.append(spec)
            if ADAPTER in layer.lora_A:
                a, b = layer.lora_A[ADAPTER].weight, layer.lora_B[ADAPTER].weight
                scale = adapter["scale"]
                layer.forward = linear.adapted(layer.base_layer, a, b, scale, self.scratch)

    def _add_rows(self, rows: Message, spec: Spec) -> None:
        values, expected = self._placeholder(), self.skeleton.expected
        replacing = Rows(rows["tokens"], values)
        matrix = expected[f"{self.skeleton.module_of(rows['matrix'])}.weight"]
        for key in [key for key, tensor in expected.items() if tensor is matrix]:  # Two if tied.
            replacing.attach(self.skeleton.places[key][0])
        self._views.append((values, spec))
        self.trained.append(spec)

    def _train(self, group: Group, specs: list[Spec]) -> None:
        is_parameter = isinstance(self.skeleton.expected[group.key], nn.Parameter)
        if group.converter is None:
            stored = [self._variable(group.key, torch.Size(specs[0].shape))]
            dtype = self.skeleton.type_of_products(group.key, self.device.dtype)
            if dtype != torch.float32:
                module, name = self.skeleton.places[group.key]
                parametrize.register_parametrization(module, name, _Cast(dtype), unsafe=True)
        else:
            stored = [self._placeholder().requires_grad_(is_parameter) for _ in specs]
            shapes = group.convert([torch.empty(spec.shape, device="meta") for spec in specs])
            copies = {key: self._copy(key, tensor.shape) for key, tensor in shapes.items()}
            self._copies.append(Converted(group, stored, copies))
        self._views += zip(stored, specs)
        if is_parameter:
            self.trained += specs

    def _copy(self, key: str, shape: torch.Size) -> Tensor:
        variable = self._variable(key, shape)
        dtype = self.skeleton.type_of_products(key, self.device.dtype)
        variable.data = variable.new_empty((), dtype=dtype).expand(shape)
        return variable

    def _variable(self, key: str, shape: torch.Size) -> Tensor:
        self.skeleton.check(key, shape)
        is_parameter = isinstance(self.skeleton.expected[key], nn.Parameter)
        variable = self._placeholder() if is_parameter else self._placeholder().detach()
        self._set(key, variable)
        return variable

    def freeze(self, group: Group, tensors: list[Stored]) -> None:
        for key, stored in self._converted(group, tensors).items():
            self.skeleton.check(key, stored.shape)
            if self._stays_in_main_memory(key):
                frozen.attach_table(self.skeleton.places[key][0], stored, self.device)
                self._filled[key] = stored
                self.table_bytes += stored.nbytes
            elif isinstance(self.skeleton.expected[key], nn.Parameter):
                self._set(key, frozen.prepared(stored, self.device.place, self.device.dtype))
            else:
                self._set(key, stored.expand(self.skeleton.expected[key].dtype))

    def _stays_in_main_memory(self, key: str) -> bool:
        is_large = self.skeleton.expected[key].numel() >= LARGE_TABLE
        return is_large and not self.device.is_cpu and self.skeleton.is_lookup_table(key)

    def _converted(self, group: Group, tensors: list[Stored]) -> dict[str, Stored]:
        if group.converter is None:
            return {group.key: tensors[0]}
        scales = [tensor.scales for tensor in tensors if tensor.scales is not None]
        if len({t.values.dtype for t in tensors}) > 1 or (scales and not group.keeps_rows()):
            tensors, scales = [Stored(t.expand(self.device.dtype)) for t in tensors], []
        values = group.convert([tensor.values for tensor in tensors])
        converted = group.convert(scales) if scales else {}
        return {key: Stored(part.contiguous(), converted.get(key)) for key, part in values.items()}

    def _set(self, key: str, value: Tensor | Stored) -> None:
        module, name = self.skeleton.places[key]
        if isinstance(value, Stored):
            frozen.attach(module, name, value, self.device.dtype)
        else:
            setattr(module, name, value)
        self._filled[key] = value

    def complete(self) -> None:
        for key, owner in self.skeleton.ties(set(self._filled)).items():
            self._set(key, self._filled[owner])
        for module in self.skeleton.model.modules():
            for name, buffer in module.named_buffers(recurse=False):
                setattr(module, name, buffer.to(self.device.place))

    def bind(self, values: Tensor, gradient: Tensor | None = None) -> None:
        """Has the model compute with these values, and add its gradient to that vector."""
        for copies in self._copies:
            copies.release()
        if not self.is_bound(values, gradient):
            for variable, spec in self._views:
                variable.data = spec.view(values)
                if variable.requires_grad:
                    variable.grad = None if gradient is None else spec.view(gradient)
            self._bound = values, gradient
        for copies in self._copies:
            copies.refresh()

    def is_bound(self, values: Tensor, gradient: Tensor | None) -> bool:
        """If so, another `bind` is needed only after the values have changed."""
        return self._bound is not None and self._bound[0] is values and self._bound[1] is gradient

    def bind_for_sampling(self, values: Tensor, spare: Tensor | None = None) -> None:
        """Casts the values once, and not for each token. A whole model needs a `spare` vector."""
        dtype = self.device.dtype
        if dtype != torch.float32 and self._has_adapters:
            if self._cast is None:
                self._cast = torch.empty_like(values, dtype=dtype)
            values = self._cast.copy_(values)
        elif dtype != torch.float32 and spare is not None:
            values = spare.view(dtype)[: len(values)].copy_(values)
        self.bind(values)

    @property
    def stay_in_place(self) -> bool:
        """Whether all that is trained is found again at the same `address`."""
        return not self._copies

    @property
    def address(self) -> int:
        return 0 if self._bound is None else self._bound[0].data_ptr()

    def check_range(self, result: Tensor) -> None:
        """If the device has a fallback, waits for a result, and raises `Overflow` if need be."""
        if self.device.has_fallback and not result.isfinite().all():
            if self._bound is None or self._bound[0].isfinite().all():
                raise Overflow

    def unbind(self) -> None:
        """Lets go of the vectors, so that they can be freed."""
        for copies in self._copies:
            copies.release()
        for variable, _ in self._views:
            variable.grad = None
            variable.data = variable.new_empty(0)
        self._bound = None
