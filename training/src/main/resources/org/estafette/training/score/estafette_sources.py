"""Imports a user's file so that child processes can too, and tells when its code has changed."""

from __future__ import annotations

import ast
import hashlib
import importlib
import importlib.util
import os
import sys
import sysconfig
from collections.abc import Iterator
from importlib.machinery import ModuleSpec
from pathlib import Path

ALIAS = "user_rewards_"


class AliasFinder:
    """Finds a module whose name spells its path, since a child process is told only the name."""

    def find_spec(self, name: str, path: object, target: object = None) -> ModuleSpec | None:
        if not name.startswith(ALIAS) or "." in name:
            return None
        try:
            place = Path(os.fsdecode(bytes.fromhex(name[len(ALIAS) :])))
        except ValueError:
            return None
        file = place / "__init__.py" if place.is_dir() else place
        if file.is_file():
            return importlib.util.spec_from_file_location(name, file)
        spec = ModuleSpec(name, None, is_package=True)
        spec.submodule_search_locations = [str(place)]
        return spec


# A child process imports the main script, and with it this module.
sys.meta_path.append(AliasFinder())


def nodes(file: Path) -> list[ast.AST]:
    try:
        return list(ast.walk(ast.parse(file.read_bytes())))
    except (OSError, SyntaxError, ValueError):
        return []  # Importing it will say why.


def imports(file: Path) -> Iterator[tuple[int, list[str]]]:
    """The leading dots and the parts of each name that a file imports, also within functions."""
    for node in nodes(file):
        if isinstance(node, ast.Import):
            yield from ((0, each.name.split(".")) for each in node.names)
        elif isinstance(node, ast.ImportFrom):
            module = node.module.split(".") if node.module else []
            yield from ((node.level, [*module, each.name]) for each in node.names)


def search_in(folder: Path) -> None:
    """A file such as random.py must not hide the standard library from a child process."""
    hides = any(file.stem in sys.modules for file in folder.glob("[!_]*.py"))
    if str(folder) not in sys.path:
        sys.path.insert(len(sys.path) if hides else 0, str(folder))


def name_of(place: Path) -> str:
    """The usual name of a file or a package, unless that means another module."""
    name = place.name if place.is_dir() else place.stem
    spec = None if "." in name or name == "__main__" else importlib.util.find_spec(name)
    if spec and str(place) in [spec.origin, *(spec.submodule_search_locations or [])]:
        return name
    return ALIAS + os.fsencode(place).hex()


def prepare(file: Path) -> str:
    """Lets Python find a file and its package, and returns the name by which to import it."""
    found = list(imports(file))
    search_in(file.parent)
    outermost = {parts[0] for dots, parts in found if not dots}
    sys.path.extend(str(folder.parent) for folder in file.parents if folder.name in outermost)
    depth = max((dots for dots, _ in found), default=0)
    if not 0 < depth < len(file.parents):
        return name_of(file)
    package = file.parents[depth - 1]
    while package.parent.name and (package.parent / "__init__.py").is_file():
        package = package.parent
    sys.path.append(str(package.parent))
    inner = file.relative_to(package).with_suffix("").parts
    return ".".join([name_of(package), *(part for part in inner if part != "__init__")])


def own_folders() -> list[Path]:
    """Where Python looks for modules that are not installed."""
    library = Path(sysconfig.get_path("stdlib")).resolve()
    return [
        folder
        for folder in (Path(entry).resolve() for entry in sys.path)
        if not folder.is_relative_to(library) and not folder.name.endswith("-packages")
    ]


def mentioned(file: Path, folders: list[Path]) -> Iterator[Path]:
    """The paths that a file may mean by its imports, and by texts such as "helper.py"."""
    for dots, parts in imports(file):
        for folder in list(file.parents)[dots - 1 : dots] if dots else folders:
            if dots:
                yield folder / "__init__.py"
            for part in parts:
                yield folder / f"{part}.py"
                folder /= part
                yield folder / "__init__.py"
    for node in nodes(file):
        if isinstance(node, ast.Constant) and isinstance(node.value, str):
            yield from (file.parent / node.value, Path(node.value))
            yield file.parent / f"{node.value.replace('.', '/')}.py"


def digest(file: Path) -> bytes:
    try:
        return hashlib.sha256(file.read_bytes()).digest()
    except OSError:
        return b""


def digests(first: Path) -> dict[Path, bytes]:
    """Of a file, and of the user's Python files that it leads to."""
    files, folders = [first], own_folders()
    for file in files:
        for other in mentioned(file, folders):
            if other.suffix == ".py" and os.path.isfile(other) and other.resolve() not in files:
                files.append(other.resolve())
    return {file: digest(file) for file in files}


class Source:
    """A user's module, with a fingerprint that does not depend on where its files are."""

    def __init__(self, file: Path) -> None:
        importlib.invalidate_caches()
        self.module = importlib.import_module(prepare(file))
        self._code = digests(file)  # Only now, since the module may have extended sys.path.
        self.fingerprint = hashlib.sha256(b"".join(self._code.values())).hexdigest()

    def has_changed(self) -> bool:
        return any(digest(file) != known for file, known in self._code.items())

    def forget(self) -> None:
        """Has the next import read the module and its helpers again."""
        for name, module in list(sys.modules.items()):
            file = getattr(module, "__dict__", {}).get("__file__")
            if isinstance(file, str) and Path(file).resolve() in self._code:
                del sys.modules[name]
                package, _, own = name.rpartition(".")
                getattr(sys.modules.get(package), "__dict__", {}).pop(own, None)
