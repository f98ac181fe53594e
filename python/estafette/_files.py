"""What a checkpoint needs besides the trained tensors, so that transformers and PEFT open it."""

from __future__ import annotations

import copy
import importlib
import json
import os
import shutil
from pathlib import Path
from typing import Any, Callable, Mapping

from ._replica import Replica
from ._sharding import is_sharded, local
from ._tensors import plain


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


def save(folder: Path, replica: Replica, tokenizer: Any, warn: Callable[[str], None]) -> None:
    """Writes the files that the run copies into each checkpoint."""
    model = getattr(replica.model, "_orig_mod", replica.model)
    trained = {_identity(tensor.original): name for name, tensor in replica.tensors.items()}
    try:
        if _is_peft(model):
            _save_adapter(folder, model, trained)
        elif is_pretrained(model):
            _save_model(folder, model, trained)
    except Exception as error:  # The run can do without: estafette.load_into needs none of it.
        for file in folder.iterdir():
            file.unlink()
        warn(f"checkpoints will hold the trained tensors only, for estafette.load_into: {error}")
    if tokenizer is not None:
        tokenizer.save_pretrained(str(folder))
    for inner in [path for path in folder.iterdir() if path.is_dir()]:
        shutil.rmtree(inner)
        warn(f"checkpoints will lack the tokenizer's folder {inner.name}")


def _save_model(folder: Path, model: Any, trained: Mapping[Any, str]) -> None:
    if getattr(model, "hf_quantizer", None) is not None:
        raise ValueError("the model is quantized")
    config = json.loads(model.config.to_json_string())
    config["architectures"] = [type(model).__name__.removeprefix("FSDP")]
    (folder / "config.json").write_text(json.dumps(config))
    if getattr(model, "generation_config", None) is not None:
        model.generation_config.to_json_file(folder / "generation_config.json")
    _save_frozen(folder, model.state_dict(), trained)


def _save_adapter(folder: Path, model: Any, trained: Mapping[Any, str]) -> None:
    peft = importlib.import_module("peft")
    wrapped = isinstance(model, peft.PeftModel)  # Otherwise from transformers' add_adapter.
    active = model.active_adapters if wrapped else model.active_adapters()
    if len(active) != 1:
        raise ValueError(f"the adapters {active} are active (expected one)")
    config = copy.deepcopy(model.peft_config[active[0]])
    if config.is_prompt_learning:
        raise ValueError("PEFT computes what it saves of a learned prompt")
    prefix = "" if wrapped else "base_model.model."
    saved = peft.get_peft_model_state_dict(model, adapter_name=active[0])
    saved = {prefix + name: tensor for name, tensor in saved.items()}
    own = {_identity(tensor) for tensor in model.state_dict().values()}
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
    _save_frozen(folder, saved, trained)


def _save_frozen(folder: Path, state: Mapping[str, Any], trained: Mapping[Any, str]) -> None:
    seen = set(trained)
    frozen = {}
    for name, tensor in state.items():
        if is_sharded(tensor) and _identity(tensor) not in seen:
            raise ValueError(f"{name} is frozen and sharded")
        # A tied tensor is saved once. A mask with infinities would make a checkpoint look damaged.
        if _identity(tensor) not in seen and tensor.numel() > 0 and tensor.isfinite().all():
            seen.add(_identity(tensor))
            frozen[plain(name)] = tensor.contiguous()
    if frozen:
        importlib.import_module("safetensors.torch").save_file(
            frozen, str(folder / "frozen.safetensors")
        )


def _identity(tensor: Any) -> Any:
    """Equal for a parameter and its entry in a state dict."""
    if not hasattr(tensor, "data_ptr"):
        return id(tensor)
    return tensor.device, local(tensor).data_ptr(), tuple(tensor.shape)
