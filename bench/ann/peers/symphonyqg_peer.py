"""SymphonyQG from rabitqlib: a graph whose nodes store an f32 vector and 1-bit codes of their
neighbours. The package selects AVX2 or AVX-512 at run time."""

import rabitqlib

import peers


class Peer:
    package = "rabitqlib"
    sweeps = (peers.EF_VALUES,)
    bits = 32

    def __init__(self, dim, distance):
        # For unit vectors, Euclidean distance gives the same order as cosine distance.
        self.index = rabitqlib.SymqgIndex(dim, nbits=self.bits, max_degree=32, ef_construction=200,
                                          metric="ip" if distance == "Dot" else "l2", seed=1)

    def build(self, vectors):
        self.index.add(vectors, num_threads=peers.CORES)

    def batch(self, queries, k, effort):
        return self.index.search(queries, k, ef_search=effort, num_threads=1)[0]

    def close(self):
        self.index = None
