"""SymphonyQG with 8-bit codes instead of f32 vectors. It is smaller, but has no exact rescoring."""

from peers import symphonyqg_peer


class Peer(symphonyqg_peer.Peer):
    bits = 8
