"""Attacks the port for other nodes: without the key, with that of another cluster, and with bad frames.

Each attack carries a command that creates an alias. The same command in a correct frame must have an effect."""

import contextlib
import ctypes
import hashlib
import itertools
import json
import os
import random
import socket
import ssl
import struct
import subprocess

import pytest
from cluster_support import PEER_PORT, TOKEN, Cluster
from server_support import ROOT, program, read_to_end, wait_until

OTHER_TOKEN = "the secret of another cluster"
PKCS8_ED25519 = bytes.fromhex("302e020100300506032b657004220420")  # precedes the private key
# These are in the form of net/cluster/codec.h.
ASK_IDENTITY = [0, 0]
CHANGE_ALIASES = 6
QUORUM, LAST_LEVEL_OF_0_4 = 1, 5
# An Identity, and Traits with the format 4, each after a status of success.
ANSWERS_OF_0_4 = [[0, 0, 0, 2, 7, 0], [0, 0, 0, 3, 4, 0, 0]]

XXH3 = ctypes.CDLL("libxxhash.so.0").XXH3_64bits_withSeed
XXH3.argtypes, XXH3.restype = [ctypes.c_char_p, ctypes.c_size_t, ctypes.c_uint64], ctypes.c_uint64


def frame(body, number, plain_size=0):
    """`number` is the position of the frame in its connection."""
    sizes = struct.pack("<II", len(body), plain_size)
    return sizes + struct.pack("<Q", XXH3(body, len(body), XXH3(sizes, len(sizes), number))) + body


def take_number(stream):
    byte = next(stream)
    return byte if byte < 128 else byte - 128 + (take_number(stream) << 7)


def alias_command(name):
    return [CHANGE_ALIASES, 1, 1, 3, len(name), *name.encode(), 1, *b"c", 0]


class Peer:
    """Pretends to be node 2 towards the only node of a cluster, which has the collection `c`."""

    def __init__(self, folder, cluster):
        self.folder, self.node, self.address = folder, cluster[1], (cluster.address(1), PEER_PORT)
        self.node.fill()
        self.member, self.controls = self.context(TOKEN), itertools.count()
        self.cluster_id = self.ask_cluster_id()

    def context(self, token, protocol=ssl.PROTOCOL_TLS_CLIENT):
        """Derives the key as net/transport/tls.cc does. Without a token, there is no certificate."""
        context = ssl.SSLContext(protocol)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        if token:
            seed = hashlib.scrypt(token.encode(), salt=b"grape cluster", n=1 << 13, r=8, p=1, dklen=32)
            key, certificate = (os.path.join(self.folder, name) for name in ("key.pem", "certificate.pem"))
            subprocess.run(["openssl", "pkey", "-inform", "DER", "-out", key], input=PKCS8_ED25519 + seed, check=True)
            subprocess.run(["openssl", "req", "-x509", "-key", key, "-subj", "/CN=peer", "-out", certificate],
                           check=True)
            context.load_cert_chain(certificate, key)
        return context

    def flatc(self, data, *options):
        """Converts a frame between JSON and its FlatBuffer."""
        source, target = ("frame.json", "frame.bin")[::1 if "--binary" in options else -1]
        with open(os.path.join(self.folder, source), "wb") as file:
            file.write(data)
        subprocess.run(["flatc", os.path.join(ROOT, "schema", "peer.fbs"),
                        *options, source], cwd=self.folder, check=True)
        with open(os.path.join(self.folder, target), "rb") as file:
            return file.read()

    def encode(self, **members):
        return self.flatc(json.dumps(members).encode(), "--binary")

    def hello(self, **changes):
        return {"cluster_id": self.cluster_id, "from": 2, "to": 1, "address": "", **changes}

    def write(self, request, hello, group=0):
        attempt = {"group": group, "call": random.randrange(1, 1 << 62), "level": QUORUM, "request": request}
        return self.encode(messages=[{"attempt": attempt}], **({"hello": hello} if hello else {}))

    def connect(self, context=None):
        connection = socket.create_connection(self.address, timeout=30)
        return context.wrap_socket(connection) if context else connection

    def read_frame(self, stream, number=0):
        header = stream.read(16)
        body = stream.read(struct.unpack_from("<I", header)[0])
        assert frame(body, number) == header + body
        return json.loads(self.flatc(body, "--json", "--strict-json", "--"))

    def ask_cluster_id(self):
        with self.connect(self.member) as connection, connection.makefile("rb") as replies:
            connection.sendall(frame(self.encode(question=ASK_IDENTITY), 0))
            reply = iter(self.read_frame(replies)["question"])
        # A status of three numbers, a struct with the key, and the catalogue as a text and a struct.
        return [take_number(reply) for _ in range(8)][-1]

    def expect_close(self, data, context):
        with self.connect(context) as connection, contextlib.suppress(ssl.SSLError, ConnectionError):
            connection.sendall(data)
            assert b"GRP1" not in read_to_end(connection)

    def aliases(self):
        return {each["alias_name"] for each in self.node.send("GET", "/aliases").result["aliases"]}

    def delete_alias(self, name):
        wait_until(lambda: name in self.aliases())
        actions = [{"delete_alias": {"alias_name": name}}]
        assert self.node.send("POST", "/collections/aliases", {"actions": actions}).result

    def check_unchanged(self, *earlier):
        """A correct frame is applied after everything that the node has accepted before."""
        name = f"control{next(self.controls)}"
        bodies = [*earlier, self.write(alias_command(name), self.hello())]
        with self.connect(self.member) as connection:
            connection.sendall(b"".join(frame(body, number) for number, body in enumerate(bodies)))
            self.delete_alias(name)
        assert not self.aliases() and self.node.count() == 3
        assert list(self.node.send("GET", "/cluster").result["peers"]) == ["1"]


def a_peer_without_the_key_changes_nothing(folder):
    with Cluster(folder, 1) as cluster:
        peer = Peer(folder, cluster)
        attack = frame(peer.write(alias_command("attack"), peer.hello()), 0)
        for context in (None, peer.context(None), peer.context(OTHER_TOKEN)):
            for data in (attack, frame(peer.encode(question=ASK_IDENTITY), 0), random.randbytes(1000)):
                peer.expect_close(data, context)
        peer.check_unchanged()


def forged_and_truncated_frames_change_nothing(folder):
    with Cluster(folder, 1) as cluster:
        peer = Peer(folder, cluster)
        command = alias_command("attack")
        body = peer.write(command, peer.hello())
        attack = frame(body, 0)
        hellos = [None, peer.hello(cluster_id=peer.cluster_id ^ 1), peer.hello(to=3), peer.hello(**{"from": 1})]
        for data in (*(frame(peer.write(command, each), 0) for each in hellos),
                     attack.replace(b"attack", b"attach"), frame(body, 1), frame(body, 0, len(body)),
                     frame(body[:len(body) // 2], 0), frame(random.randbytes(200), 0), frame(b"", 0),
                     b"\xff" * 16 + attack):
            peer.expect_close(data, peer.member)
        for size in (1, 15, 16, len(attack) // 2, len(attack) - 1):
            with peer.connect(peer.member) as connection:
                connection.sendall(attack[:size])
        # In the log, a command that cannot be decoded would stop the node at every start.
        peer.check_unchanged(*(peer.write([255] * 9, peer.hello(), group) for group in range(4)))
        assert peer.node.send("POST", "/collections/c/points/delete", {"points": [9]}).result


def send_and_record(peer, connection, data):
    """Returns all bytes that were sent on the socket, including the handshake."""
    incoming, outgoing, recorded = ssl.MemoryBIO(), ssl.MemoryBIO(), b""
    session = peer.member.wrap_bio(incoming, outgoing)
    while data:
        with contextlib.suppress(ssl.SSLWantReadError):
            data = data[session.write(data):]
        connection.sendall(sent := outgoing.read())
        recorded += sent
        if data:
            received = connection.recv(1 << 16)
            assert received
            incoming.write(received)
    return recorded


def replayed_frames_change_nothing(folder):
    with Cluster(folder, 1) as cluster:
        peer = Peer(folder, cluster)
        first, second = (frame(peer.write(alias_command(name), peer.hello()), 0) for name in ("first", "second"))
        # A node also ignores a repeated call, so only the end of the connection shows that the frame was refused.
        with peer.connect(peer.member) as connection:
            connection.sendall(first)
            peer.delete_alias("first")
            connection.sendall(first)
            read_to_end(connection)
        with peer.connect() as connection:
            recorded = send_and_record(peer, connection, second)
            peer.delete_alias("second")
            connection.sendall(recorded[-(len(second) + 22):])  # the last TLS record
            read_to_end(connection)
        peer.expect_close(recorded, None)
        peer.check_unchanged()


@contextlib.contextmanager
def listening(peer, address):
    """Yields a socket that accepts the connections of nodes."""
    with peer.context(TOKEN, ssl.PROTOCOL_TLS_SERVER).wrap_socket(socket.create_server((address, PEER_PORT)),
                                                                  server_side=True) as listener:
        listener.settimeout(30)
        yield listener


def a_node_of_version_0_4_gets_and_sends_no_messages(folder):
    with Cluster(folder, 1) as cluster:
        peer = Peer(folder, cluster)
        old_hello = peer.hello()
        del old_hello["address"]
        peer.expect_close(frame(peer.write(alias_command("attack"), old_hello), 0), peer.member)
        wait_until(lambda: "node 2 runs Grape 0.3 or 0.4" in peer.node.log())
        peer.check_unchanged()
        cluster.start(2)
        cluster.kill(2)
        first = {}
        with listening(peer, cluster.address(2)) as listener:
            while "hello" not in first:
                with listener.accept()[0] as connection, connection.makefile("rb") as frames:
                    first = peer.read_frame(frames)
        assert first["messages"][0]["attempt"]["level"] > LAST_LEVEL_OF_0_4


@pytest.mark.parametrize("option", ["--join", "--bootstrap"])
def a_server_forms_no_cluster_with_version_0_4(folder, option):
    with Cluster(folder, 1) as cluster:
        peer, old, new = Peer(folder, cluster), cluster.address(2), cluster.address(3)
    with listening(peer, old) as listener, subprocess.Popen(
            [program(), os.path.join(folder, "db"), "--port", "0", "--grpc-port", "0",
             option, old if option == "--join" else f"{old},{new}", "--set", f"cluster.token={TOKEN}",
             "--set", f"cluster.p2p.host={new}"], stderr=subprocess.PIPE, text=True) as server:
        try:
            with listener.accept()[0] as connection, connection.makefile("rb") as frames:
                for number, answer in enumerate(ANSWERS_OF_0_4):
                    peer.read_frame(frames, number)
                    connection.sendall(frame(peer.encode(question=answer), number))
                assert f"{old}:{PEER_PORT} runs Grape 0.3 or 0.4" in server.communicate(timeout=30)[1]
        finally:
            server.kill()


def a_server_with_another_token_cannot_join(folder):
    with Cluster(folder, 1) as cluster:
        log_path = os.path.join(folder, "log")
        with open(log_path, "wb") as log, subprocess.Popen(
                [program(), os.path.join(folder, "db"), "--port", "0", "--grpc-port", "0", "--join", cluster.address(1),
                 "--set", f"cluster.token={OTHER_TOKEN}", "--set", f"cluster.p2p.host={cluster.address(2)}"],
                stderr=log) as stranger:
            try:
                with open(log_path, "rb") as lines:
                    wait_until(lambda: lines.seek(0) or b"is cluster.token the same" in lines.read())
            finally:
                stranger.kill()
        assert list(cluster[1].send("GET", "/cluster").result["peers"]) == ["1"]
        cluster.start(2)
        assert list(cluster[1].send("GET", "/cluster").result["peers"]) == ["1", "2"]
