"""Writes torch tensors as safetensors, since a plain script need not have that library."""

from __future__ import annotations

import json
import sys
from pathlib import Path
from typing import Any, Mapping

_KINDS = {
    "float64": "F64", "float32": "F32", "float16": "F16", "bfloat16": "BF16", "bool": "BOOL",
    "int64": "I64", "int32": "I32", "int16": "I16", "int8": "I8", "uint8": "U8",
    "float8_e4m3fn": "F8_E4M3", "float8_e5m2": "F8_E5M2",
}


def write(file: Path, tensors: Mapping[str, Any]) -> None:
    # With the widest elements first, each tensor is aligned.
    ordered = sorted(tensors.items(), key=lambda entry: -entry[1].element_size())
    header, end = {}, 0
    for name, tensor in ordered:
        kind = _KINDS.get(str(tensor.dtype).removeprefix("torch."))
        if kind is None:
            raise ValueError(f"{name} is {tensor.dtype} (expected one of {list(_KINDS)})")
        begin, end = end, end + tensor.numel() * tensor.element_size()
        header[name] = {"dtype": kind, "shape": list(tensor.shape), "data_offsets": [begin, end]}
    text = json.dumps(header).encode()
    text += b" " * (-len(text) % 8)
    with file.open("wb") as out:
        out.write(len(text).to_bytes(8, "little") + text)
        for _, tensor in ordered:
            flat = tensor.detach().cpu().reshape(-1).contiguous()
            out.write(flat.view(sys.modules["torch"].uint8).numpy().data)
