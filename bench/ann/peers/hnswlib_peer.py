"""hnswlib from PyPI, compiled by tools/dev/bench.sh with -O3 -march=native."""

import hnswlib

import peers


class Peer:
    package = "hnswlib"
    sweeps = (peers.EF_VALUES,)

    def __init__(self, dim, distance):
        self.index = hnswlib.Index(space="ip" if distance != "Euclid" else "l2", dim=dim)

    def build(self, vectors):
        self.index.init_index(max_elements=len(vectors), M=16, ef_construction=200)
        self.index.add_items(vectors, num_threads=peers.CORES)

    def batch(self, queries, k, effort):
        self.index.set_ef(effort)
        return self.index.knn_query(queries, k=k, num_threads=1)[0]

    def close(self):
        self.index = None
