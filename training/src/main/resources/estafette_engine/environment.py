"""The variables that PyTorch reads while it is imported."""

import importlib.util
import os
import platform
import runpy
from pathlib import Path

# Optional settings, by the names that users read. They save time or memory, but some drivers get
# them wrong, so the node may have a device do without them.
FUSED_ATTENTION, EXPANDABLE_SEGMENTS = "fused attention", "expandable segments"
GRAPHS, GRAPHS_VARIABLE = "CUDA graphs", "ESTAFETTE_CUDA_GRAPHS"

options: list[str] = []
"""Those that `prepare` has set. What the user has set is not among them, and is never dropped."""


def is_wsl() -> bool:
    """It asks the kernel, as a service or a container lacks WSL's variables."""
    return "microsoft" in platform.release().lower()


def has_windows_driver() -> bool:
    return platform.system() == "Windows" or is_wsl()


def prepare() -> None:
    """Sets the variables that the user has left open."""
    os.environ.setdefault("PYTORCH_ENABLE_MPS_FALLBACK", "1")
    # Some builds would compile a few products at run time, and fail without a C compiler.
    os.environ.setdefault("TORCH_DISABLE_NATIVE_JIT", "1")
    # On a busy machine, a thread that spins for another takes the core that the other needs.
    # The first is for GNU's OpenMP, and the second for that of LLVM and Intel.
    os.environ.setdefault("GOMP_SPINCOUNT", "1000")
    os.environ.setdefault("KMP_BLOCKTIME", "0")
    # Beyond the high mark a Mac would swap instead of failing. At the low one it frees its cache.
    high, low = (f"PYTORCH_MPS_{mark}_WATERMARK_RATIO" for mark in ("HIGH", "LOW"))
    if not {high, low} & os.environ.keys():
        os.environ.update({high: "1.0", low: "0.8"})
    # Without this, passes of many lengths leave gaps in a GPU's memory. But Windows' driver fails
    # with it, and ROCm gives NaN (pytorch issues 192330 and 195202).
    if _is_build("cuda") and not has_windows_driver():
        if "PYTORCH_CUDA_ALLOC_CONF" not in os.environ:
            _opt_in(EXPANDABLE_SEGMENTS, "PYTORCH_ALLOC_CONF", "expandable_segments:True")
    if _is_build("cuda"):
        # On an H100 or B200, cuDNN's attention would take half a second to plan each new length.
        os.environ.setdefault("TORCH_CUDNN_SDPA_DEPRIORITIZED", "1")
        _opt_in(GRAPHS, GRAPHS_VARIABLE, "1")
    # Without this, many Radeons keep all scores of an attention, in float32.
    if _is_build("hip"):
        _opt_in(FUSED_ATTENTION, "TORCH_ROCM_AOTRITON_ENABLE_EXPERIMENTAL", "1")


def _opt_in(option: str, variable: str, value: str) -> None:
    if variable not in os.environ:
        os.environ[variable] = value
        options.append(option)


def _is_build(runtime: str) -> bool:
    spec = importlib.util.find_spec("torch")
    version = Path(spec.origin).with_name("version.py") if spec and spec.origin else None
    return bool(version and version.is_file() and runpy.run_path(str(version)).get(runtime))
