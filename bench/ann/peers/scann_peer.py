"""ScaNN: partitions, 4-bit codes for pairs of dimensions, and exact rescoring.

The package is scann-core, an unofficial build that searches faster than the official `scann` 1.4.2.
"""

import scann

import peers


class Peer:
    package = "scann-core"
    sweeps = peers.PARTITION_SWEEPS

    def __init__(self, dim, distance):
        self.cosine, self.products = distance == "Cosine", distance != "Euclid"
        self.index = None

    def build(self, vectors):
        # Anisotropic quantisation is designed for dot products; NaN disables it.
        metric, threshold = ("dot_product", 0.2) if self.products else ("squared_l2", float("nan"))
        builder = scann.scann_ops_pybind.builder(vectors, 10, metric)
        builder.set_n_training_threads(peers.CORES)
        builder.tree(peers.partition_count(vectors), 1, training_sample_size=len(vectors),
                     min_partition_size=10, spherical=self.cosine, quantize_centroids=True)
        builder.score_ah(2, anisotropic_quantization_threshold=threshold)
        self.index = builder.reorder(100).build()

    def batch(self, queries, k, effort):
        probes, candidates = effort
        return self.index.search_batched(queries, final_num_neighbors=k, leaves_to_search=probes,
                                         pre_reorder_num_neighbors=candidates)[0]

    def close(self):
        self.index = None
