"""Makes all ranks of a script one worker, an island.

Rank 0 talks to the worker. All ranks get its commands, and their answers are merged. They use
connections of their own, which need no timeout and outlast `destroy_process_group`.
"""

from __future__ import annotations

import itertools
import os
import secrets
import sys
from datetime import timedelta
from multiprocessing.connection import Client, Listener
from typing import Any, NamedTuple, Optional

from ._link import Link, Message

# If the other ranks have not called join by then, the script keeps them in step itself.
_PATIENCE = timedelta(seconds=120)
_JOINS = itertools.count()
_FETCHING = "fetching a batch"


class Island(NamedTuple):
    store: Any
    rank: int
    ranks: int

    def connect(self, address: str) -> Link:
        return _Leader(self, address) if self.rank == 0 else _Follower(self)


def find(address: str) -> Optional[Island]:
    """None unless the script has several ranks, which all join the worker at that address."""
    dist = sys.modules.get("torch.distributed")
    if not (dist and dist.is_available() and dist.is_initialized()):
        if "TORCHELASTIC_RUN_ID" in os.environ and os.environ.get("LOCAL_RANK", "0") != "0":
            raise RuntimeError(
                "several ranks join without a process group (expected"
                " torch.distributed.init_process_group before estafette.join)"
            )
        return None
    rank, ranks = dist.get_rank(), dist.get_world_size()
    if ranks == 1:
        return None
    # torchrun keeps its store when it restarts the ranks.
    prefix = f"estafette-{os.environ.get('TORCHELASTIC_RESTART_COUNT', 0)}-{next(_JOINS)}"
    store = dist.PrefixStore(prefix, dist.distributed_c10d._get_default_store())
    store.set(str(rank), address)
    keys = list(map(str, range(ranks)))
    try:
        store.wait(keys, _PATIENCE)
    except RuntimeError:
        store.set(str(rank), "")  # A rank that comes later must not wait for this one.
        print("estafette: the other ranks have not joined, so this one is alone", file=sys.stderr)
        return None
    addresses = [store.get(key).decode() for key in keys]
    if "" in addresses or len(set(addresses)) == ranks:
        return None
    if len(set(addresses)) > 1:
        raise RuntimeError(
            f"the {ranks} ranks belong to {len(set(addresses))} workers (expected all on one"
            " machine: give each machine a torchrun of its own, with --standalone)"
        )
    if threads := os.environ.get("ESTAFETTE_THREADS"):
        torch = sys.modules["torch"]
        torch.set_num_threads(min(torch.get_num_threads(), max(1, int(threads) // ranks)))
    return Island(store, rank, ranks)


def is_single_rank() -> bool:
    """Whether the script is written for several ranks, and has only one."""
    dist = sys.modules.get("torch.distributed")
    if not (dist and dist.is_available() and dist.is_initialized()):
        return False
    return int(dist.get_world_size()) == 1


class _Leader(Link):
    def __init__(self, island: Island, address: str) -> None:
        store, _, self.ranks = island
        secret = secrets.token_bytes(32)
        with Listener(backlog=self.ranks, authkey=secret) as listener:
            store.set("secret", secret)
            store.set("address", str(listener.address))
            self._others = [listener.accept() for _ in range(self.ranks - 1)]
        self._others.sort(key=lambda other: other.recv())
        super().__init__(address)

    def _gather(self, kind: str, value: Any) -> list[Any]:
        values = [value]
        for rank, other in enumerate(self._others, 1):
            try:
                its_kind, its_value = other.recv()
            except EOFError:
                raise ConnectionError(f"rank {rank} has ended") from None
            if its_kind != kind:
                raise RuntimeError(
                    f"rank {rank} is {its_kind} while rank 0 is {kind} (expected the same calls of"
                    " step, share and finish on all ranks)"
                )
            values.append(its_value)
        return values

    def _spread(self, value: Any) -> None:
        for other in self._others:
            other.send(value)

    def send(self, message: Message) -> None:
        super().send(merged(self._gather(_kind(message), message)))

    def receive(self) -> Optional[Message]:
        command = super().receive()
        self._spread(command)
        return command

    def of_all(self, value: Any) -> list[Any]:
        values = self._gather(_FETCHING, value)
        self._spread(values)
        return values

    def close(self) -> None:
        super().close()
        for other in self._others:
            other.close()


class _Follower(Link):
    def __init__(self, island: Island) -> None:
        store, self.rank, self.ranks = island
        self._leader = Client(store.get("address").decode(), authkey=store.get("secret"))
        self._leader.send(self.rank)

    def send(self, message: Message) -> None:
        self._leader.send((_kind(message), message))

    def receive(self) -> Optional[Message]:
        try:
            command: Optional[Message] = self._leader.recv()
        except (EOFError, ConnectionError):
            return None
        return command

    def of_all(self, value: Any) -> list[Any]:
        self._leader.send((_FETCHING, value))
        return list(self._leader.recv())

    def close(self) -> None:
        self._leader.close()


def _kind(message: Message) -> str:
    return "ending a step" if "tokens" in message else "finishing" if "last" in message else "ready"


def merged(messages: list[Message]) -> Message:
    """What the island says. Unless all ranks have a part in something, rank 0 speaks for them."""
    first = messages[0]
    result = dict(first)
    offers = [[each.get(field) for field in ("tensors", "optional", "spare")] for each in messages]
    if any(offer != offers[0] for offer in offers):
        raise ValueError(
            "the ranks have different tensors, as the stages of a pipeline do (expected one model,"
            " with DistributedDataParallel or fully_shard)"
        )
    result.pop("stacks", None)  # The signal would go to torchrun.
    if "tokens" in first:
        result["tokens"] = sum(each["tokens"] for each in messages)
    if "losses" in first:
        result["losses"] = list(map(_mean, zip(*(each["losses"] for each in messages))))
        spoiled = [each for each in messages if None in each["losses"]]
        result.pop("finite", None)
        if spoiled and all(each.get("finite") for each in spoiled):
            result["finite"] = True
    for name in "loss", "accuracy":
        if values := [each[name] for each in messages if name in each]:
            result[name] = _mean(values)
    return next((each for each in messages if "failed" in each), result)


def _mean(values: Any) -> Optional[float]:
    return None if None in values else sum(values) / len(values)
