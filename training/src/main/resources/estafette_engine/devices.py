"""All that differs between CPUs and the GPUs of each make."""

import contextlib
import os
import platform
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import numpy as np
import numpy.typing as npt
import torch

from . import environment
from .link import Message

PRECISIONS = {"float32": torch.float32, "bfloat16": torch.bfloat16, "float16": torch.float16}

# In place of a GPU's precision, which the node finds by timing.
FASTEST = "fastest"

# On a Mac, copies that do not block have delivered wrong data.
QUEUES_COPIES = ("cuda", "xpu")

OUT_OF_MEMORY = (
    "out of memory", "can't allocate memory", "not enough memory", "_alloc_failed",
    "out_of_device_memory", "invalid buffer size",
)

PCI_DEVICES = Path("/sys/bus/pci/devices")

# Both are guesses. Under Windows, ROCm counts no other program, not even the desktop
# (ROCm/librocdxg issue 57). WSL fails before a GPU is full (microsoft/WSL issue 41176).
DESKTOP_RESERVE, WSL_RESERVE = 1 << 30, 1 << 29

_mps_peak = 0
_mps_limit = 0


class Overflow(Exception):
    """Finite parameters have given a result that is not finite, and the device has a fallback."""


def survey() -> list[Message]:
    """The devices that PyTorch sees, with the CPU last. It allocates nothing on them."""
    found = [_cuda(i) for i in range(torch.cuda.device_count() if torch.cuda.is_available() else 0)]
    found += [_xpu(i) for i in range(torch.xpu.device_count() if torch.xpu.is_available() else 0)]
    if torch.backends.mps.is_available():
        found.append(_mps())
    # Without instructions for bfloat16, a CPU is several times as fast in float32.
    fast = torch.cpu._is_avx512_bf16_supported() or torch.cpu._is_amx_tile_supported()
    kernels = torch.backends.cpu.get_cpu_capability()
    return [*found, _entry("cpu", "the CPU", 0, "bfloat16" if fast else "float32", kernels)]


def _entry(name: str, title: str, memory: int, precision: str, build: str) -> Message:
    return {"name": name, "title": title, "memory": memory, "precision": precision, "build": build}


def _card(name: str, card: Any, build: str) -> Message:
    # Each make has its own word for it.
    integrated = any(getattr(card, key, False) for key in ("is_integrated", "is_integrated_gpu"))
    entry = _entry(name, card.name, card.total_memory, FASTEST, build)
    return {**entry, "integrated": integrated, "uuid": str(getattr(card, "uuid", ""))}


def _cuda(index: int) -> Message:
    build = f"ROCm {torch.version.hip}" if torch.version.hip else f"CUDA {torch.version.cuda}"
    card = _card(f"cuda:{index}", torch.cuda.get_device_properties(index), build)
    return {**card, "options": environment.options}


def _xpu(index: int) -> Message:
    card = torch.xpu.get_device_properties(index)
    return _card(f"xpu:{index}", card, card.driver_version)


def _mps() -> Message:
    return _entry(
        "mps",
        torch.backends.mps.get_name(),
        torch.mps.recommended_max_memory(),
        FASTEST,
        f"macOS {platform.mac_ver()[0]}",
    )


def is_out_of_memory(error: BaseException) -> bool:
    """Only some allocators raise the exception that is meant for it."""
    signs = (*OUT_OF_MEMORY, "device not ready") if environment.is_wsl() else OUT_OF_MEMORY
    return isinstance(error, (torch.OutOfMemoryError, MemoryError)) or (
        isinstance(error, RuntimeError) and any(s in str(error).lower() for s in signs)
    )


def _free_on_card(place: torch.device) -> int:
    free = torch.accelerator.get_memory_info(place)[0]
    is_rocm = place.type == "cuda" and bool(torch.version.hip)
    if is_rocm and environment.has_windows_driver():
        free -= DESKTOP_RESERVE
    elif environment.is_wsl():
        free -= WSL_RESERVE
    elif is_rocm:
        free = _free_on_radeon(torch.cuda.get_device_properties(place), free)
    return max(0, free)


def _free_on_radeon(card: Any, reported: int) -> int:
    """ROCm may omit what graphics hold (ROCm/rocm-systems issue 7994); the kernel does not."""
    address = f"{card.pci_domain_id:04x}:{card.pci_bus_id:02x}:{card.pci_device_id:02x}.0"
    try:
        total, used = (
            int((PCI_DEVICES / address / f"mem_info_vram_{figure}").read_text())
            for figure in ("total", "used")
        )
    except (OSError, ValueError):
        return reported
    # Integrated graphics also take main memory, which these files leave out.
    return reported if card.total_memory > total else min(reported, total - used)


def _switch(option: str, on: bool) -> None:
    """PyTorch reads its variables only once."""
    if option == environment.FUSED_ATTENTION:
        torch.backends.cuda.enable_flash_sdp(on)
        torch.backends.cuda.enable_mem_efficient_sdp(on)
    elif option == environment.GRAPHS:
        os.environ[environment.GRAPHS_VARIABLE] = str(int(on))
    else:
        torch._C._accelerator_setAllocatorSettings(f"expandable_segments:{on}")


@dataclass(frozen=True)
class Device:
    place: torch.device
    dtype: torch.dtype
    """Of matrix products and activations. What is trained stays in float32."""
    options: tuple[str, ...] = ()
    """Those of `environment.options` that it uses."""

    @staticmethod
    def open(name: str, precision: str, options: Sequence[str] = ()) -> "Device":
        place = torch.device(name)
        if place.index is not None:
            torch.accelerator.set_device_index(place.index)
        for option in environment.options:
            # The CPU obeys the switch for attention too.
            _switch(option, option in options or place.type == "cpu")
        # Windows would use main memory instead of failing, at a fraction of the speed.
        if place.type == "cuda" and environment.has_windows_driver():
            free, total = _free_on_card(place), torch.accelerator.get_memory_info(place)[1]
            own = torch.cuda.memory_reserved(place)
            torch.cuda.set_per_process_memory_fraction(min(1.0, (free + own) / total), place)
        return Device(place, PRECISIONS[precision], tuple(options))

    @property
    def has_fallback(self) -> bool:
        """Whether a result that is not finite is worth repeating with safer settings."""
        return self.dtype == torch.float16 or bool(set(self.options) - {environment.GRAPHS})

    @property
    def is_cpu(self) -> bool:
        return self.place.type == "cpu"

    @property
    def records(self) -> bool:
        """Whether it replays decoding steps as graphs."""
        return self.place.type == "cuda" and os.environ.get(environment.GRAPHS_VARIABLE) == "1"

    def free_bytes(self) -> int:
        if self.place.type == "mps":
            return torch.mps.recommended_max_memory() - torch.mps.driver_allocated_memory()
        return 0 if self.is_cpu else _free_on_card(self.place)

    def limit(self, size: int) -> None:
        """Has a GPU fail beyond so many bytes, where the system would swap."""
        global _mps_limit
        if self.place.type == "mps":
            _mps_limit = size
            torch.mps.set_per_process_memory_fraction(size / torch.mps.recommended_max_memory())
        elif self.place.type in ("cuda", "xpu"):
            fraction = size / torch.accelerator.get_memory_info(self.place)[1]
            getattr(torch, self.place.type).set_per_process_memory_fraction(fraction, self.place)

    def peak_bytes(self) -> int:
        """The most that PyTorch has held on a GPU. A Mac is asked after each step."""
        if self.place.type == "mps":
            return max(_mps_peak, torch.mps.driver_allocated_memory())
        return 0 if self.is_cpu else torch.accelerator.max_memory_reserved(self.place)

    def upload(self, values: npt.NDArray[np.int64 | np.float32]) -> torch.Tensor:
        """Copies without waiting for the work that the device has queued."""
        tensor = torch.from_numpy(values)
        if self.queues_copies:
            return tensor.pin_memory().to(self.place, non_blocking=True)
        return tensor.to(self.place)

    @property
    def queues_copies(self) -> bool:
        return self.place.type in QUEUES_COPIES

    def pinned(self, length: int) -> torch.Tensor:
        """A buffer on the host, which the device can copy without the host's help."""
        return torch.empty(length).pin_memory() if self.queues_copies else torch.empty(length)

    def fence(self) -> Callable[[], None]:
        """A call that waits for the work that this thread has queued so far."""
        if self.place.type not in ("cuda", "xpu"):
            return lambda: None
        event = torch.Event(self.place)
        event.record(torch.accelerator.current_stream(self.place))
        return event.synchronize

    def side_stream(self) -> contextlib.AbstractContextManager[Any]:
        """Copies within it run beside the steps."""
        if self.place.type not in ("cuda", "xpu"):
            return contextlib.nullcontext()
        torch.accelerator.set_device_index(self.place.index or 0)  # Each thread has its own.
        return torch.Stream(self.place)

    def autocast(self, keeps_casts: bool = True) -> contextlib.AbstractContextManager[Any]:
        if self.dtype == torch.float32:
            return contextlib.nullcontext()
        return torch.autocast(self.place.type, self.dtype, cache_enabled=keeps_casts)

    @property
    def padded(self) -> Callable[[int], int]:
        """Rounds a length up, for a device that should see only a few."""
        is_rocm = self.place.type == "cuda" and bool(torch.version.hip)
        return few_lengths if self.place.type == "mps" or is_rocm else int

    def release_cache(self) -> None:
        if self.place.type == "mps":
            torch.mps.empty_cache()
        elif self.place.type in ("cuda", "xpu"):
            torch.accelerator.empty_cache()

    def trim(self) -> None:
        """A Mac lets its cache grow, as its own mark for collecting may lie above our limit.
        Emptying the cache may drop compiled graphs too, so it is done only near that limit."""
        global _mps_peak
        if self.place.type == "mps":
            _mps_peak = self.peak_bytes()
            limit = _mps_limit or torch.mps.recommended_max_memory()
            held = torch.mps.driver_allocated_memory()
            if held > max(0.8 * limit, torch.mps.current_allocated_memory() + 0.1 * limit):
                self.release_cache()


def few_lengths(length: int) -> int:
    """Four lengths for each doubling: for every shape, a Mac keeps memory and ROCm compiles."""
    step = max(32, 1 << max(0, (length - 1).bit_length() - 3))
    return -(-length // step) * step
