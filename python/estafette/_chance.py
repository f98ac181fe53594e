"""The random numbers of a script: the same in all workers while it makes its data, but not later.

The module sitecustomize beside this package seeds the generators alike when the script starts.
"""

from __future__ import annotations

import contextlib
import functools
import random
import sys
import weakref
from typing import Any, Iterator, Optional

import numpy as np

_awaits_training = False


class RandomNumbers:
    """Other states for the global generators, and for those of NumPy that were given no seed."""

    def __init__(self, seed: int) -> None:
        self._seed = seed
        self._torch: Any = sys.modules.get("torch")
        self._python = [random.Random(seed + n).getstate() for n in range(2)]
        self._numpy: Any = np.random.RandomState(seed).get_state()
        self._tensor = self._torch and self._torch.Generator().manual_seed(seed).get_state()
        self._unseeded: weakref.WeakKeyDictionary[Any, Any] = weakref.WeakKeyDictionary()

    @contextlib.contextmanager
    def in_use(self) -> Iterator[None]:
        self.swap()
        try:
            yield
        finally:
            self.swap()

    @classmethod
    def present(cls) -> RandomNumbers:
        """The states as they are, to which `swap` returns later."""
        kept = cls(0)
        kept._keep()
        return kept

    def _keep(self) -> None:
        self._python = [source.getstate() for source in _of_python()]
        self._numpy = np.random.get_state()
        self._tensor = self._torch and self._torch.get_rng_state()
        self._unseeded = weakref.WeakKeyDictionary(
            {generator: generator.bit_generator.state for generator, _ in _unseeded_of_numpy()}
        )

    def swap(self) -> None:
        python, numpy, tensor, unseeded = self._python, self._numpy, self._tensor, self._unseeded
        self._keep()
        for source, state in zip(_of_python(), python):
            source.setstate(state)
        np.random.set_state(numpy)
        for generator, drawn in _unseeded_of_numpy():
            bits = unseeded.get(generator) or np.random.PCG64([drawn, self._seed]).state
            generator.bit_generator.state = bits
        if self._torch:
            self._torch.set_rng_state(tensor)


def part(place: Optional[tuple[int, ...]]) -> None:
    """Gives this worker its own dropout, augmentation and noise.

    place: tells the workers apart. Without it, the generators that the script has seeded stay.
    """
    global _awaits_training
    _awaits_training = False

    def own(draw: Any) -> int:
        return int(np.random.SeedSequence([int(draw), *(place or ())]).generate_state(1)[0])

    # Only setting a state leaves the marks of an unseeded generator as they are.
    if getattr(random.seed, "is_unseeded", False):
        random.setstate(random.Random().getstate())
    elif place:
        random.setstate(random.Random(own(random.getrandbits(32))).getstate())
    legacy: Any = np.random.mtrand._rand
    if legacy._bit_generator._seed_seq is not None:
        np.random.set_state(np.random.RandomState().get_state())
    elif place:
        np.random.set_state(np.random.RandomState(own(np.random.randint(2**31))).get_state())
    for seeds in _seeds_of_numpy():
        seeds.seed()
    for generator, _ in _unseeded_of_numpy():
        generator.bit_generator.state = np.random.PCG64().state
    torch = sys.modules.get("torch")
    if torch and torch.initial_seed() >= 2**32:  # A script's seeds are shorter.
        torch.manual_seed(random.Random().randrange(2**32, 2**63))
    elif torch and place:
        # A script may have seeded only the GPUs of its ranks differently.
        of_gpu = torch.cuda.initial_seed() if torch.cuda.is_initialized() else 0
        torch.manual_seed(own(int(torch.randint(2**31, (), device="cpu")) + of_gpu))


def part_at_first_loader() -> None:
    """A loop without share shuffles its loader before its first step could part the workers."""
    global _awaits_training
    _awaits_training = True
    data = sys.modules.get("torch.utils.data")
    if data is None or hasattr(data.DataLoader.__iter__, "_parts"):
        return
    iterate = data.DataLoader.__iter__

    @functools.wraps(iterate)
    def parting(loader: Any) -> Any:
        draws = loader.num_workers or not isinstance(loader.sampler, data.SequentialSampler)
        if _awaits_training and draws:
            part(None)
        return iterate(loader)

    setattr(parting, "_parts", True)
    data.DataLoader.__iter__ = parting


def _of_python() -> list[Any]:
    return [random, *_seeds_of_numpy()]


def _seeds_of_numpy() -> list[random.Random]:
    seeds = getattr(np.random.default_rng, "seeds", None)
    return [] if seeds is None else [seeds]


def _unseeded_of_numpy() -> list[tuple[Any, int]]:
    return list(getattr(np.random.default_rng, "made", {}).items())
