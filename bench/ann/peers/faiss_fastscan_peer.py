"""The IVF-PQ fast-scan index of faiss: partitions, 4-bit codes for pairs of dimensions, and exact
rescoring."""

import faiss

import peers


class Peer:
    package = "faiss-cpu"
    sweeps = peers.PARTITION_SWEEPS

    def __init__(self, dim, distance):
        self.dim = dim
        self.metric = faiss.METRIC_INNER_PRODUCT if distance == "Dot" else faiss.METRIC_L2
        self.index = None

    def build(self, vectors):
        faiss.omp_set_num_threads(peers.CORES)
        # For unit vectors, Euclidean distance gives the same order as cosine distance.
        layout = f"IVF{peers.partition_count(vectors)},PQ{self.dim // 2}x4fs,RFlat"
        self.index = faiss.index_factory(self.dim, layout, self.metric)
        # Suppresses a warning about small inputs.
        faiss.extract_index_ivf(self.index).cp.min_points_per_centroid = 1
        self.index.train(vectors)
        self.index.add(vectors)

    def batch(self, queries, k, effort):
        probes, candidates = effort
        faiss.omp_set_num_threads(1)
        faiss.extract_index_ivf(self.index).nprobe = probes
        self.index.k_factor = candidates / k
        return self.index.search(queries, k)[1]

    def close(self):
        self.index = None
