"""Grape without a graph. Its efforts are the recalls that a search asks for."""

from peers import grape_python_peer


class Peer(grape_python_peer.Peer):
    sweeps = ((0.8, 0.9, 0.95, 0.98, 0.99, 0.995),)
    vector_index = "partitions"
