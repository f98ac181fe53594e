"""What transformers would save of each of its language models, without making their weights.

Run it after an upgrade of transformers: it writes the list from which Java knows their names.
"""

from __future__ import annotations

import json
import re
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any

import torch
import transformers
from transformers import conversion_mapping, core_model_loading
from transformers.models.auto import modeling_auto

from launcher import ROOT

LIST = ROOT / "formats/src/main/resources/org/estafette/format/model/transformers-types.txt"

#: Further experts only repeat these, and take time to build.
_MOST_EXPERTS = 8
_IN_BLOCK = re.compile(r"(.+?)\.\d+\.(.+)\.weight")
_NOT_TEXT = re.compile(r"vis(ion|ual)|image|audio|speech|talker|qformer|mtp")


@dataclass(frozen=True)
class Family:
    """A model of a type's default size, on the meta device."""

    name: str
    config: dict[str, Any]
    #: The shape of each floating-point tensor in its files.
    stored: dict[str, list[int]]
    #: For each stored tensor that is loaded as it is, its name then, and its module's class.
    modules: dict[str, tuple[str, str]]


def _fewer_experts(config: Any) -> None:
    for key in ("num_experts", "num_local_experts", "n_routed_experts", "moe_num_experts"):
        count = vars(config).get(key)
        if isinstance(count, int) and count > _MOST_EXPERTS:
            setattr(config, key, _MOST_EXPERTS)


def _kind(module: Any) -> str:
    for known in (torch.nn.Linear, torch.nn.Embedding, transformers.pytorch_utils.Conv1D):
        if isinstance(module, known):
            return str(known.__name__)
    return type(module).__name__


def _build(name: str, architecture: str) -> Family:
    kind = getattr(transformers, architecture)
    config = transformers.AutoConfig.for_model(name)
    _fewer_experts(config.get_text_config())
    with torch.device("meta"):
        model = kind(config)
    tensors = {k: v for k, v in model.state_dict().items() if v.is_floating_point()}
    saved = {k: v for k, v in tensors.items() if k not in model.all_tied_weights_keys}
    stored = core_model_loading.revert_weight_conversion(model, saved)
    steps = conversion_mapping.get_model_conversion_mapping(model)
    renamings = [s for s in steps if isinstance(s, core_model_loading.WeightRenaming)]
    converters = [s for s in steps if isinstance(s, core_model_loading.WeightConverter)]
    modules = {}
    for key, tensor in stored.items():
        loaded, converted = core_model_loading.rename_source_key(
            key, renamings, converters, model.base_model_prefix, tensors)
        if converted is None and loaded in tensors:
            module = loaded.rpartition(".")[0]
            modules[key] = (loaded, _kind(model.get_submodule(module)))
    described = json.loads(config.to_json_string()) | {"architectures": [architecture]}
    return Family(name, described, {k: list(v.shape) for k, v in stored.items()}, modules)


def classes() -> dict[str, str]:
    """The class of each type of causal or multimodal language model, without the encoders."""
    both = (modeling_auto.MODEL_FOR_CAUSAL_LM_MAPPING_NAMES
            | modeling_auto.MODEL_FOR_IMAGE_TEXT_TO_TEXT_MAPPING_NAMES)
    others = (modeling_auto.MODEL_FOR_MASKED_LM_MAPPING_NAMES.keys()
              | {"bart", "bert-generation", "shieldgemma2", "xlnet"})
    return {name: both[name] for name in sorted(both) if name not in others}


def families() -> Iterator[Family]:
    """Those whose default configuration describes a model."""
    for name, architecture in classes().items():
        try:
            family = _build(name, architecture)
        except Exception:  # Some defaults contradict each other, or need further libraries.
            continue
        yield family


def _naming(family: Family) -> list[str]:
    """The module with the text model's blocks, and the layers in them that are renamed."""
    sizes: Counter[tuple[str, str]] = Counter()
    for key, (loaded, kind) in family.modules.items():
        stored, built = _IN_BLOCK.fullmatch(key), _IN_BLOCK.fullmatch(loaded)
        if stored and built and kind in ("Linear", "Conv1D") and not _NOT_TEXT.search(built[1]):
            sizes[stored[1], built[1]] += family.stored[key][0] * family.stored[key][1]
    if not sizes:
        return []
    (in_files, blocks), _ = sizes.most_common(1)[0]
    renamed = {}
    for key, shape in family.stored.items():
        stored = _IN_BLOCK.fullmatch(key)
        if stored and stored[1] == in_files and len(shape) == 2 and ".experts." not in key:
            loaded, kind = family.modules.get(key, ("", "Linear"))
            built = _IN_BLOCK.fullmatch(loaded)
            if kind == "Linear" and (not built or built[2] != stored[2]):
                renamed[stored[2]] = built[2] if built else ""
    return [blocks, *(f"{old}={new}" for old, new in sorted(renamed.items()))]


def listing(built: Iterable[Family]) -> str:
    """The text of LIST."""
    naming = {family.name: _naming(family) for family in built}
    lines = [" ".join([name, kind, *naming.get(name, [])]) for name, kind in classes().items()]
    header = "# Written by acceptance/every_family.py: type, class, blocks, renamed layers."
    return "\n".join([header, *lines, ""])


if __name__ == "__main__":
    LIST.write_text(listing(families()))
