"""usearch: an HNSW index with f16 vectors, which are faster than f32. It does not rescore,
so 8-bit vectors would limit its recall."""

import usearch.index

import peers


class Peer:
    package = "usearch"
    sweeps = (peers.EF_VALUES,)

    def __init__(self, dim, distance):
        self.index = usearch.index.Index(ndim=dim, metric="ip" if distance != "Euclid" else "l2sq",
                                         dtype="f16", connectivity=16, expansion_add=200)

    def build(self, vectors):
        self.index.add(None, vectors, threads=peers.CORES)

    def batch(self, queries, k, effort):
        self.index.expansion_search = effort
        return self.index.search(queries, k, threads=1).keys

    def close(self):
        self.index = None
