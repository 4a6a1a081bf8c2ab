"""One member of an unchanged etcd cluster, behind `paxbank adapter`.

etcd needs each member to have one URL for all peers, while paxbank gives every node other addresses. So members
advertise unix://nK:1, a socket in the caller's own directory that is relayed to paxbank's address.
"""
import base64
import http.client
import json
import os
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path
from typing import Any

import relay

Json = dict[str, Any]

CLIENT_SOCKET = "client:1"

config: Json = {}
names: dict[str, str] = {}  # by etcd's id of a member
output = threading.Lock()


def etcd(path: str, body: Json, timeout: float = 10) -> Json:
    """Calls the JSON gateway of this member."""
    connection = http.client.HTTPConnection("localhost")
    connection.sock = socket.socket(socket.AF_UNIX)
    try:
        connection.sock.settimeout(timeout)
        connection.sock.connect(CLIENT_SOCKET)
        connection.request("POST", "/v3/" + path, json.dumps(body))
        response = connection.getresponse()
        answer: Json = json.load(response)
    finally:
        connection.close()
    if response.status != 200:
        raise OSError(answer.get("message"))
    return answer


def encode(value: object) -> str:
    return base64.b64encode(str(value).encode()).decode()


def decode(text: str) -> int:
    return int(base64.b64decode(text))


def start(question: Json) -> Json:
    config.update(question["config"])
    os.chdir(config["dir"])
    urls = {node: f"unix://{node}:1" for node in config["clusters"][0]["nodes"]}
    for peer in config.get("peers") or []:
        relay.start(peer["id"] + ":1", peer["address"])
    Path(CLIENT_SOCKET).unlink(missing_ok=True)
    member = subprocess.Popen([
        "etcd", "--name", config["id"], "--data-dir", "etcd",
        "--listen-peer-urls", "http://" + config["listen"], "--initial-advertise-peer-urls", urls[config["id"]],
        "--listen-client-urls", "unix://" + CLIENT_SOCKET, "--advertise-client-urls", "unix://" + CLIENT_SOCKET,
        "--initial-cluster", ",".join(f"{node}={url}" for node, url in urls.items()),
    ], stdin=subprocess.DEVNULL, stdout=sys.stderr)
    while not os.path.exists(CLIENT_SOCKET):
        if member.poll() is not None:
            raise OSError(f"etcd ended with status {member.returncode}")
        time.sleep(0.02)
    return {}


def balance_of(item: int, stored: Json) -> int:
    if stored:
        return decode(stored["value"])
    return int((config.get("balances") or {}).get(str(item), config["initial"]))


def transfer(question: Json) -> Json:
    t = question["transfer"]
    outcome_key = f"done/{t['client']}/{t['timestamp']}"
    keys = t["from"], t["to"], outcome_key
    while True:
        try:
            read = etcd("kv/txn", {"success": [{"request_range": {"key": encode(key)}} for key in keys]})
        except OSError as error:
            return {"refused": str(error)}
        stored = [response["response_range"].get("kvs", [{}])[0] for response in read["responses"]]
        sender, receiver, outcome = stored
        if outcome:
            return {"committed": decode(outcome["value"]) == 1}
        left = balance_of(t["from"], sender) - t["amount"]
        writes = {outcome_key: 0}
        if left >= 0:
            writes = {outcome_key: 1, t["from"]: left, t["to"]: balance_of(t["to"], receiver) + t["amount"]}
        unchanged = [{"key": encode(key), "target": "MOD", "mod_revision": kv.get("mod_revision", 0)}
                     for key, kv in zip(keys, stored)]
        puts = [{"request_put": {"key": encode(key), "value": encode(value)}} for key, value in writes.items()]
        if etcd("kv/txn", {"compare": unchanged, "success": puts}).get("succeeded"):
            return {"committed": left >= 0}


def balances(question: Json) -> Json:
    """Reads this member's own copy of the keys that begin with a digit."""
    items = etcd("kv/range", {"key": encode("0"), "range_end": encode(":"), "serializable": True}, 2)
    return {"balances": {decode(kv["key"]): decode(kv["value"]) for kv in items.get("kvs", [])}}


def status(question: Json) -> Json:
    try:
        own = etcd("maintenance/status", {}, 0.5)
        if not names:
            names.update({m["ID"]: m["name"] for m in etcd("cluster/member/list", {}, 0.5)["members"]})
    except OSError:  # etcd serves no client before it has joined a majority
        return {"leader": "", "executed": 0}
    return {"leader": names.get(own.get("leader", ""), ""), "executed": int(own["raftAppliedIndex"])}


def serve(question: Json) -> None:
    calls = {"start": start, "transfer": transfer, "balances": balances, "status": status}
    try:
        answer = calls[question["call"]](question)
    except Exception as error:
        answer = {"error": repr(error)}
    with output:
        print(json.dumps(answer | {"id": question["id"]}), flush=True)


for line in sys.stdin:
    relay.spawn(serve, json.loads(line))
