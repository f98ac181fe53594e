"""Seeds all of a run's scripts alike before their first line, so that they hold the same data out.

Python imports this module at its start, since a worker puts this folder on PYTHONPATH. Once a
script trains, estafette/_chance.py gives it random numbers of its own.
"""

from __future__ import annotations

import functools
import importlib.machinery
import importlib.util
import os
import sys
import weakref
from typing import Any, Callable

_VARIABLE = "ESTAFETTE_SEED"


def _seed_python(seed: int) -> None:
    import random

    random.seed(seed)
    original = random.seed

    @functools.wraps(original)
    def noting(*arguments: Any, **named: Any) -> None:
        setattr(noting, "is_unseeded", False)
        original(*arguments, **named)

    setattr(noting, "is_unseeded", True)
    random.seed = noting


def _seed_numpy(seed: int, module: Any) -> None:
    import random

    # Unlike seed(), this leaves the mark by which NumPy tells that the script has set no seed.
    module.set_state(module.RandomState(seed).get_state())
    original, seeds = module.default_rng, random.Random(seed)
    made: weakref.WeakKeyDictionary[Any, int] = weakref.WeakKeyDictionary()
    # NumPy's own class allows no weak references.
    kind = type("Generator", (module.Generator,), {})

    @functools.wraps(original)
    def default_rng(seed: Any = None) -> Any:
        if seed is not None:
            return original(seed)
        drawn = seeds.getrandbits(128)
        generator = kind(module.PCG64(drawn))
        made[generator] = drawn
        return generator

    vars(default_rng).update(seeds=seeds, made=made)
    module.default_rng = default_rng
    _after_fork(seeds.seed)


def _after_fork(function: Callable[[], None]) -> None:
    if sys.platform != "win32":
        os.register_at_fork(after_in_child=function)


class _AfterImport:
    """Calls a function once its module is imported, so that no script waits for an unused one."""

    def __init__(self, functions: dict[str, Callable[[Any], Any]]) -> None:
        self._functions = functions
        self._sought = ""
        _after_fork(functions.clear)

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> Any:
        if name not in self._functions or name == self._sought:
            return None
        self._sought = name
        try:
            spec: Any = importlib.util.find_spec(name)
        finally:
            self._sought = ""
        if spec is not None and spec.loader is not None:
            execute = spec.loader.exec_module

            def execute_and_call(module: Any) -> None:
                execute(module)
                if function := self._functions.pop(module.__name__, None):
                    function(module)

            spec.loader.exec_module = execute_and_call
        return spec


def _seed_all(seed: int) -> None:
    _seed_python(seed)
    functions: dict[str, Callable[[Any], Any]] = {
        "numpy.random": functools.partial(_seed_numpy, seed),
        # The CPU's generator ignores the upper half, which marks a seed that is not the script's.
        "torch": lambda torch: torch.manual_seed(2**32 + seed),
        # A launcher of ranks passes the seed on, but a script's own helpers must differ.
        "estafette": lambda _: os.environ.pop(_VARIABLE, None),
    }
    sys.meta_path.insert(0, _AfterImport(functions))


def _run_the_hidden_one() -> None:
    """This module takes the place of the installation's own."""
    folders = [os.path.realpath(folder) for folder in sys.path]
    here = os.path.realpath(os.path.dirname(__file__))
    later = [folder for folder in folders[folders.index(here) :] if folder != here]
    spec = importlib.machinery.PathFinder.find_spec("sitecustomize", later)
    if spec is not None and spec.loader is not None:
        spec.loader.exec_module(importlib.util.module_from_spec(spec))


if _VARIABLE in os.environ:
    _seed_all(int(os.environ[_VARIABLE]) % 2**32)
_run_the_hidden_one()
