"""A cable that takes its time, for kernels without netem: delay_line.py TAP TAP SECONDS

It makes two tap devices, prints "up", and passes each frame to the other device after that many
seconds, until its standard input is closed.
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import select
import struct
import sys
import time
from collections import deque

# From linux/if_tun.h.
TUNSETIFF, TUNSETOFFLOAD = 0x400454CA, 0x400454D0
IFF_TAP, IFF_NO_PI, IFF_VNET_HDR = 0x2, 0x1000, 0x4000
TUN_F_CSUM, TUN_F_TSO4 = 0x1, 0x2
LARGEST_FRAME = 1 << 17


def open_tap(name: str) -> int:
    tap = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    flags = IFF_TAP | IFF_NO_PI | IFF_VNET_HDR
    fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH22x", name.encode(), flags))
    # TCP then hands over several packets as one frame, which saves most of the calls.
    fcntl.ioctl(tap, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4)
    return tap


def carry(one: int, other: int, delay: float) -> None:
    opposite = {one: other, other: one}
    under_way: deque[tuple[float, int, bytes]] = deque()
    while True:
        wait = max(0.0, under_way[0][0] - time.monotonic()) if under_way else None
        for source in select.select([one, other, sys.stdin.fileno()], [], [], wait)[0]:
            if source not in opposite:
                return
            with contextlib.suppress(BlockingIOError):
                while True:
                    frame = os.read(source, LARGEST_FRAME)
                    under_way.append((time.monotonic() + delay, opposite[source], frame))
        while under_way and under_way[0][0] <= time.monotonic():
            _, target, frame = under_way.popleft()
            with contextlib.suppress(OSError):  # A device that is down loses the frame.
                os.write(target, frame)


if __name__ == "__main__":
    taps = open_tap(sys.argv[1]), open_tap(sys.argv[2])
    with contextlib.suppress(PermissionError):
        os.nice(-20)  # A real cable does not wait for a core.
    print("up", flush=True)
    carry(*taps, float(sys.argv[3]))
