"""One end of transfers by TCP; transfers.py says how it is spoken to.

A receiver: tcp_end.py BYTES. A sender: tcp_end.py BYTES CONGESTION-CONTROL STREAMS HOST PORT.
"""

from __future__ import annotations

import socket
import sys
import threading
from concurrent.futures import ThreadPoolExecutor


def receive(size: int) -> None:
    server = socket.create_server(("", 0))

    def read(connection: socket.socket) -> None:
        into = bytearray(size)
        while connection.recv_into(into, size, socket.MSG_WAITALL) == size:
            sys.stdout.write("arrived\n")
            sys.stdout.flush()

    def accept() -> None:
        while True:
            threading.Thread(target=read, args=[server.accept()[0]], daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()
    print(server.getsockname()[1], flush=True)
    sys.stdin.read()


def send(size: int, control: str, streams: int, to: tuple[str, int]) -> None:
    def connect(_: int) -> socket.socket:
        connection = socket.socket()
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_CONGESTION, control.encode())
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection.connect(to)
        return connection

    payload = bytes(size)
    connections: list[socket.socket] = []
    with ThreadPoolExecutor(streams) as pool:
        print("ready", flush=True)
        for _ in sys.stdin:
            # The first transfer opens its connections, as that of the channel opens its streams.
            connections = connections or list(pool.map(connect, range(streams)))
            list(pool.map(lambda connection: connection.sendall(payload), connections))


if __name__ == "__main__":
    if len(sys.argv) == 2:
        receive(int(sys.argv[1]))
    else:
        send(int(sys.argv[1]), sys.argv[2], int(sys.argv[3]), (sys.argv[4], int(sys.argv[5])))
