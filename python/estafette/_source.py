"""Reads from a script's source how the loops end that it is in."""

from __future__ import annotations

import ast
import dis
import functools
import inspect
import linecache
import sys
from types import CodeType, FrameType
from typing import Any, Callable, Iterator, Optional, Union

_Loop = Union[ast.For, ast.While]
_ENDINGS = {"exit", "_exit", "quit", "stop", "finish", "SystemExit"}
_COUNTERS = {"range", "trange", "islice"}
# Python reserves no name for this one of its six monitors.
_TOOL = 4


def is_endless(*, unknown: bool) -> bool:
    """Whether only the run can end one of them. unknown: the answer if there is no source."""
    loops = list(_enclosing())
    if loops[:1] == [None]:
        return unknown
    return any(loop is not None and _goes_on(loop) and not _leaves(loop) for loop in loops)


def may_break() -> bool:
    """Whether the script can leave the innermost one before its data ends."""
    loop = _innermost()
    return loop is not None and _leaves(loop)


def counts_steps() -> bool:
    """Whether the innermost one has a length of its own, and only draws from its data."""
    loop = _innermost()
    if not isinstance(loop, ast.For):
        return loop is not None
    calls = [node for node in ast.walk(loop.iter) if isinstance(node, ast.Call)]
    # What is given to share is the data.
    data = {part for call in calls if _name(call.func) == "share" for part in ast.walk(call)}
    return any(_name(call.func) in _COUNTERS for call in calls if call not in data)


def _innermost() -> Optional[_Loop]:
    return next((each for each in _enclosing() if each is not None and not _yields(each)), None)


def after_loops(function: Callable[[], None]) -> None:
    """Calls it when the script has left the outermost one, unless by an exception."""
    frames = list(_callers())
    if not frames:
        return
    # A library that has called the script may have loops of its own.
    files = {frames[0].f_code.co_filename, getattr(sys.modules["__main__"], "__file__", "")}
    own = [frame for frame in frames if frame.f_code.co_filename in files]
    found = [(frame.f_code, loop) for frame in own for loop in _loops_of(frame) or ()]
    if found:
        _after(*found[-1], function)


def after_iterator(is_share: Callable[[Any], bool], function: Callable[[], None]) -> None:
    """Calls it when the script has left the loops that use a variable with an iterator.

    The variable keeps the iterator alive, so only the source shows that it is done with.
    is_share: whether a value is the loader that the iterator is to come from.
    """
    frame = next((each for each in _callers() if _takes_batches(each) and _loops_of(each)), None)
    if frame is None:
        return
    loop = (_loops_of(frame) or [])[-1]
    inside, values = set(ast.walk(loop)), {**frame.f_globals, **frame.f_locals}
    nodes = list(ast.walk(_scope_of(frame)))

    def is_loader(node: ast.AST) -> bool:
        return _name(node) == "share" or is_share(values.get(getattr(node, "id", "")))

    holders = {
        target.id
        for node in nodes
        if isinstance(node, ast.Assign) and any(map(is_loader, ast.walk(node.value)))
        for target in node.targets
        if isinstance(target, ast.Name) and _holds_iterator(values.get(target.id))
    }
    # A call such as bar.close() takes no batches.
    receivers = {node.value for node in nodes if isinstance(node, ast.Attribute)}
    uses = {
        node
        for node in nodes
        if isinstance(node, ast.Name) and node.id in holders and isinstance(node.ctx, ast.Load)
    } - receivers
    is_shared = any(isinstance(node, (ast.Global, ast.Nonlocal)) for node in nodes)
    if uses and uses <= inside and (frame.f_code.co_name == "<module>" or not is_shared):
        _after(frame.f_code, loop, function)


def _holds_iterator(value: Any) -> bool:
    return isinstance(value, Iterator) or "iterable" in getattr(value, "__dict__", ())


def _takes_batches(frame: FrameType) -> bool:
    """A generator, such as a progress bar's, only passes batches on."""
    return not frame.f_code.co_flags & inspect.CO_GENERATOR


def _scope_of(frame: FrameType) -> ast.AST:
    tree = _parsed("".join(linecache.getlines(frame.f_code.co_filename, frame.f_globals)))
    functions = [
        node
        for node in ast.walk(tree)
        if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef))
        and node.lineno <= frame.f_lineno <= (node.end_lineno or 0)
    ]
    return functions[-1] if functions else tree


def _after(code: CodeType, loop: _Loop, function: Callable[[], None]) -> None:
    """Python can tell when a loop is left from version 3.12 on, without slowing other code down."""
    monitoring = getattr(sys, "monitoring", None)
    if monitoring is None or monitoring.get_tool(_TOOL) not in (None, __package__):
        return
    lines = range(loop.lineno, (loop.body[-1].end_lineno or 0) + 1)

    def leave(left: CodeType, *_: Any, is_handler: bool = False) -> None:
        monitoring.set_local_events(_TOOL, left, 0)
        if left is code and not is_handler and sys.exc_info()[0] is None:
            function()

    def reach(reached: CodeType, line: int) -> None:
        if line not in lines:
            # A handler's first line is reached before Python has noted its exception.
            is_handler = instruction(sys._getframe(1)) == "PUSH_EXC_INFO"
            leave(reached, is_handler=is_handler)

    if monitoring.get_tool(_TOOL) is None:
        monitoring.use_tool_id(_TOOL, __package__)
    events = monitoring.events
    monitoring.register_callback(_TOOL, events.LINE, reach)
    monitoring.register_callback(_TOOL, events.PY_RETURN, leave)
    monitoring.set_local_events(_TOOL, code, events.LINE | events.PY_RETURN)


def instruction(frame: FrameType) -> str:
    return dis.opname[frame.f_code.co_code[frame.f_lasti]]


def _enclosing() -> Iterator[Optional[_Loop]]:
    """From the inside out. None stands for a caller without a source."""
    for loops in map(_loops_of, _callers()):
        yield from [None] if loops is None else loops


def _callers() -> Iterator[FrameType]:
    frame = inspect.currentframe()
    while frame is not None:
        if frame.f_globals.get("__package__") != __package__:
            yield frame
        # What has started the script, such as a notebook's kernel, has loops of its own.
        frame = None if frame.f_code.co_name == "<module>" else frame.f_back


def _loops_of(frame: FrameType) -> Optional[list[_Loop]]:
    source = "".join(linecache.getlines(frame.f_code.co_filename, frame.f_globals))
    if not source:
        return None
    # A loop around the definition of a function is not running in its frame.
    first = 0 if frame.f_code.co_name == "<module>" else frame.f_code.co_firstlineno
    return [loop for loop in _loops_at(source, frame.f_lineno) if loop.lineno > first]


@functools.lru_cache(16)
def _parsed(source: str) -> ast.AST:
    try:
        return ast.parse(source)
    except (SyntaxError, ValueError):  # The file has been edited since the script began.
        return ast.parse("")


@functools.lru_cache(64)
def _loops_at(source: str, line: int) -> list[_Loop]:
    loops = [node for node in ast.walk(_parsed(source)) if isinstance(node, (ast.For, ast.While))]
    return [loop for loop in reversed(loops) if loop.lineno <= line <= (loop.end_lineno or 0)]


def _goes_on(loop: _Loop) -> bool:
    if isinstance(loop, ast.While) and isinstance(loop.test, ast.UnaryOp):
        return _name(loop.test.operand) == "should_stop"
    if _yields(loop):
        return False  # Whoever takes from a generator decides when that ends.
    if isinstance(loop, ast.While):
        return isinstance(loop.test, ast.Constant)
    items = loop.iter
    while isinstance(items, ast.Call) and _name(items.func) in ("enumerate", "tqdm") and items.args:
        items = items.args[0]
    return isinstance(items, ast.Call) and _name(items.func) in ("count", "cycle")


def _yields(loop: _Loop) -> bool:
    return any(isinstance(node, (ast.Yield, ast.YieldFrom)) for node in ast.walk(loop))


def _leaves(node: ast.AST, *, depth: int = 0) -> bool:
    """Whether it has a way out of the loop, other than because the run is over."""
    if isinstance(node, ast.If) and _name(node.test) == "should_stop":
        return any(_leaves(each, depth=depth) for each in node.orelse)
    if isinstance(node, (ast.FunctionDef, ast.Lambda)):
        return False
    if isinstance(node, ast.Return) or (isinstance(node, ast.Break) and depth == 1):
        return True
    if isinstance(node, (ast.Call, ast.Raise)):
        if _name(node.func if isinstance(node, ast.Call) else node.exc) in _ENDINGS:
            return True
    depth += isinstance(node, (ast.For, ast.While))
    return any(_leaves(each, depth=depth) for each in ast.iter_child_nodes(node))


def _name(node: Optional[ast.AST]) -> str:
    return node.attr if isinstance(node, ast.Attribute) else getattr(node, "id", "")
