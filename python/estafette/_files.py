"""What a checkpoint needs besides the trained tensors, so that torch and its libraries open it."""

from __future__ import annotations

import copy
import importlib
import json
import math
import os
import shutil
import sys
from pathlib import Path
from typing import Any, Callable, Mapping

from . import _digests, _safetensors
from ._link import Link
from ._replica import Replica
from ._selection import FEW, buffers_of, is_ordinary, is_statistic
from ._sharding import gathered, is_sharded, state_of
from ._tensors import plain


def offer(replica: Replica, tokenizer: Any) -> dict[str, Any]:
    """What a process that joins says about its files."""
    fields: dict[str, Any] = {}
    if config := whole_config(replica.model):
        fields["config"] = config
    if tokenizer is not None or is_pretrained(replica.model) or _has_untrained(replica.model):
        fields["files"] = True
    return fields


def _has_untrained(model: Any) -> bool:
    if isinstance(model, Mapping):
        return False
    return bool(buffers_of(model)) or not all(p.requires_grad for p in model.parameters())


def is_pretrained(model: Any) -> bool:
    """Whether it is a model of transformers or PEFT."""
    return _is_peft(model) or hasattr(getattr(model, "config", None), "to_json_string")


def _is_peft(model: Any) -> bool:
    return bool(getattr(model, "peft_config", None))


def whole_config(model: Any) -> Any:
    """The configuration of a transformers model, if all its parameters are exchanged."""
    if _is_peft(model) or not is_pretrained(model):
        return None
    if not all(parameter.requires_grad for parameter in model.parameters()):
        return None
    return json.loads(model.config.to_json_string())


def save(
    folder: Path, replica: Replica, link: Link, tokenizer: Any, warn: Callable[[str], None]
) -> None:
    """Writes the files that the run copies into each checkpoint. Rank 0 does so for its island."""
    model = getattr(replica.model, "_orig_mod", replica.model)
    frozen: dict[str, Any] = {}
    if link.rank > 0:
        gathered(frozen, model, link)
        return
    trained = {_identity(tensor.original): name for name, tensor in replica.tensors.items()}
    try:
        try:
            if _is_peft(model):
                frozen = _frozen(_describe_adapter(folder, model, trained), trained)
            elif is_pretrained(model):
                frozen = _frozen(_describe_model(folder, model), trained)
            elif not isinstance(model, Mapping) and replica.buffers is not False:
                frozen = _other_buffers(model, replica)
        finally:
            frozen = gathered(frozen, model, link)  # The other ranks wait for this.
        _save_frozen(folder, frozen)
        lacking = {name: text for name, text in replica.digests().items() if name not in frozen}
        if lacking and not is_pretrained(model):
            (folder / _digests.FILE).write_text(json.dumps(lacking))
    except Exception as error:  # The run can do without: estafette.load_into needs none of it.
        for file in folder.iterdir():
            file.unlink()
        warn(f"checkpoints will hold the trained tensors only, for estafette.load_into: {error}")
    if tokenizer is not None:
        tokenizer.save_pretrained(str(folder))
    for inner in [path for path in folder.iterdir() if path.is_dir()]:
        if inner.name == "additional_chat_templates":
            continue
        shutil.rmtree(inner)
        warn(f"checkpoints will lack the tokenizer's folder {inner.name}")


def _describe_model(folder: Path, model: Any) -> Any:
    """Writes its configuration, and returns the tensors that belong into a checkpoint."""
    if getattr(model, "hf_quantizer", None) is not None:
        raise ValueError("the model is quantized")
    config = json.loads(model.config.to_json_string())
    config["architectures"] = [type(model).__name__.removeprefix("FSDP")]
    (folder / "config.json").write_text(json.dumps(config))
    if getattr(model, "generation_config", None) is not None:
        model.generation_config.to_json_file(folder / "generation_config.json")
    return state_of(model)


def _describe_adapter(folder: Path, model: Any, trained: Mapping[Any, str]) -> dict[str, Any]:
    """Writes its configuration, and returns the tensors that belong into a checkpoint."""
    peft = importlib.import_module("peft")
    wrapped = isinstance(model, peft.PeftModel)  # Otherwise from transformers' add_adapter.
    active = model.active_adapters if wrapped else model.active_adapters()
    if len(active) != 1:
        raise ValueError(f"the adapters {active} are active (expected one)")
    config = copy.deepcopy(model.peft_config[active[0]])
    if config.is_prompt_learning:
        raise ValueError("PEFT computes what it saves of a learned prompt")
    prefix = "" if wrapped else "base_model.model."
    state = state_of(model)
    # PEFT would gather sharded tensors, for which it needs all ranks. It gets empty ones instead.
    shown = {name: _empty_like(t) if is_sharded(t) else t for name, t in state.items()}
    originals = {id(shown[name]): tensor for name, tensor in state.items()}
    saved = peft.get_peft_model_state_dict(model, shown, adapter_name=active[0])
    saved = {prefix + name: originals.get(id(tensor), tensor) for name, tensor in saved.items()}
    own = {_identity(tensor) for tensor in state.values()}
    computed = [name for name, tensor in saved.items() if _identity(tensor) not in own]
    if computed:
        raise ValueError(f"PEFT computes {computed[0]} when it saves")
    # PEFT also loads what was trained outside of the adapter, under its own name.
    names = {name: prefix + name for name in trained.values()}
    names.update({trained[_identity(t)]: n for n, t in saved.items() if _identity(t) in trained})
    (folder / "adapter_names.json").write_text(json.dumps(names))
    base = config.base_model_name_or_path
    if base and os.path.isdir(base):
        config.base_model_name_or_path = os.path.abspath(base)
    config.inference_mode = True
    config.save_pretrained(str(folder))
    return dict(saved)


def _other_buffers(model: Any, replica: Replica) -> dict[str, Any]:
    """The counts and masks that a strict load_state_dict asks for, unless they are large."""
    saved = set(map(plain, model.state_dict()))
    size = sum(math.prod(tensor.shape) for tensor in replica.tensors.values())
    return {
        name: buffer
        for name, buffer in buffers_of(model).items()
        if name in saved and name not in replica.tensors and not is_statistic(name)
        and is_ordinary(buffer) and not is_sharded(buffer) and not buffer.is_complex()
        and buffer.numel() <= max(FEW, size)
    }


def _empty_like(tensor: Any) -> Any:
    return sys.modules["torch"].empty(tensor.shape, dtype=tensor.dtype, device="meta")


def _frozen(state: Mapping[str, Any], trained: Mapping[Any, str]) -> dict[str, Any]:
    """Those that the run does not have. A tied tensor is taken once."""
    seen = set(trained)
    frozen = {}
    for name, tensor in state.items():
        if _identity(tensor) not in seen and tensor.numel() > 0:
            seen.add(_identity(tensor))
            frozen[plain(name)] = tensor
    return frozen


def _save_frozen(folder: Path, frozen: Mapping[str, Any]) -> None:
    # A mask with infinities would make a checkpoint look damaged.
    finite = {name: t for name, t in frozen.items() if t.isfinite().all()}
    if finite:
        _safetensors.write(folder / "frozen.safetensors", finite)


def _identity(tensor: Any) -> Any:
    """Equal for a parameter and its entry in a state dict. A rank's shard may have no memory."""
    if is_sharded(tensor) or not hasattr(tensor, "data_ptr"):
        return id(tensor)
    return tensor.device, tensor.data_ptr(), tuple(tensor.shape)
