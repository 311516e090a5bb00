"""The HNSW index of faiss, with f32 vectors."""

import faiss

import peers


class Peer:
    package = "faiss-cpu"
    sweeps = (peers.EF_VALUES,)

    def __init__(self, dim, distance):
        metric = faiss.METRIC_INNER_PRODUCT if distance != "Euclid" else faiss.METRIC_L2
        self.index = faiss.IndexHNSWFlat(dim, 16, metric)
        self.index.hnsw.efConstruction = 200

    def build(self, vectors):
        faiss.omp_set_num_threads(peers.CORES)
        self.index.add(vectors)

    def batch(self, queries, k, effort):
        faiss.omp_set_num_threads(1)
        self.index.hnsw.efSearch = effort
        return self.index.search(queries, k)[1]

    def close(self):
        self.index = None
