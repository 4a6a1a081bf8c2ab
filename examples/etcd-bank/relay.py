"""Passes the connections of a Unix socket on to a TCP address."""
import contextlib
import socket
import threading
from pathlib import Path
from typing import Callable


def spawn(work: Callable[..., None], *args: object) -> None:
    threading.Thread(target=work, args=args, daemon=True).start()


def start(path: str, address: str) -> None:
    Path(path).unlink(missing_ok=True)
    server = socket.socket(socket.AF_UNIX)
    server.bind(path)
    server.listen()
    spawn(accept, server, address)


def accept(server: socket.socket, address: str) -> None:
    while True:
        caller, _ = server.accept()
        spawn(connect, caller, address)


def connect(caller: socket.socket, address: str) -> None:
    host, port = address.rsplit(":", 1)
    with caller, contextlib.suppress(OSError), socket.create_connection((host, int(port))) as peer:
        peer.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        replies = threading.Thread(target=pump, args=(peer, caller), daemon=True)
        replies.start()
        pump(caller, peer)
        replies.join()


def pump(source: socket.socket, target: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            target.sendall(data)
    for end in source, target:
        with contextlib.suppress(OSError):
            end.shutdown(socket.SHUT_RDWR)
