"""Stands in for the PyTorch engine as far as choosing a device needs it, without any library.

Its arguments are a JSON file with the devices, and the loss and the gradient of the proof.
"""

import json
import math
import os
import socket
import sys
from pathlib import Path

devices = {each["name"]: each for each in json.loads(Path(sys.argv[1]).read_text())}
loss, gradient = float(sys.argv[2]), Path(sys.argv[3]).read_bytes()
connection = socket.socket(socket.AF_UNIX)
connection.connect(os.environ["ESTAFETTE_SOCKET"])
requests = connection.makefile("rb")


def send(answer, data=b""):
    connection.sendall(json.dumps({**answer, "bytes": len(data)}).encode() + b"\n" + data)


send({"versions": {"torch": "2.16.0+cu132"}, "devices": list(devices.values())})
for line in requests:
    request = json.loads(line)
    requests.read(request["bytes"])
    if request["op"] == "use":
        device = devices[request["device"]]
        is_fast = request["precision"] == device["fastest"]
        with_option = device["fault"] if request["options"] else None
        if device["fault"] == "BUSY":
            send({"error": "RuntimeError: CUDA error: device is busy", "kind": "other"})
        else:
            send({"free": device["free"]})
    elif request["op"] in ("time", "gradient") and with_option == "CRASHES_WITH_OPTION":
        os._exit(139)
    elif request["op"] == "time":
        send({"seconds": 0.01 if is_fast else 0.05})
    elif request["op"] == "trace":
        bits = {"float32": 32, "bfloat16": 16, "float16": 16, "q8_0": 8.5, "q4_0": 4.5}
        size = sum(math.prod(t["shape"]) * bits[t["format"]] for t in request["stored"].values())
        send({"weights": int(size / 8)})
    elif request["op"] == "gradient":
        wrong = device["fault"] == "WRONG" or (is_fast and device["fault"] == "WRONG_WHEN_FAST")
        wrong |= is_fast and with_option == "WRONG_WITH_OPTION"
        send({"loss": loss}, bytes(len(gradient)) if wrong else gradient)
    else:
        send({})
