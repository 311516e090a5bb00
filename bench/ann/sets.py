"""Loads the data sets of bench/ann as f32 arrays, and computes the ground truth and recall."""

import gzip
import os

import numpy

# name: (base vectors, queries, distance, whether to normalise the rows after loading)
FILES = {
    "fashion": ("fashion-train.npy.gz", "fashion-test.npy.gz", "Euclid", False),
    "lsi": ("lsi100-base-f16.npy", "lsi100-query.npy", "Cosine", True),
    "sift200": ("sift128-base-200k-u8.npy", "sift128-query-5k-u8.npy", "Euclid", False),
    "gloss": ("gloss384-base-i8.npy", "gloss384-query-i8.npy", "Cosine", True),
    "mpnet": ("mpnet768-base-f16.npy", "mpnet768-query-f16.npy", "Cosine", True),
    "resnet": ("resnet2048-base-f16.npy", "resnet2048-query-f16.npy", "Cosine", True),
    "dot": ("dot128-base.npy", "dot128-query.npy", "Dot", False),
    "million": ("million384-base-f16.npy", "million384-query-f16.npy", "Cosine", True),
}
DEFAULT = tuple(name for name in FILES if name != "million")  # which takes longer than all others together
QUERIES_AT_ONCE = 100


def load_array(path, normalised):
    if not os.path.exists(path):
        raise SystemExit(f"{path} does not exist; `./dev bench data` makes the data sets")
    opened = gzip.open if path.endswith(".gz") else open
    with opened(path, "rb") as file:
        array = numpy.load(file).astype(numpy.float32)
    if normalised:
        array /= numpy.linalg.norm(array, axis=1, keepdims=True)
    return numpy.ascontiguousarray(array)


def load(folder, name, rows_max, queries_max):
    """Returns (vectors, queries, distance). A maximum of None means all rows."""
    base, queries, distance, normalised = FILES[name]
    return (load_array(os.path.join(folder, base), normalised)[:rows_max],
            load_array(os.path.join(folder, queries), normalised)[:queries_max], distance)


def badness(vectors, query, distance):
    """Returns the negative dot product of each vector with the query, or the squared Euclidean
    distance. For normalised vectors, the latter gives the same order as cosine distance."""
    if distance == "Dot":
        return -numpy.einsum("ij,j->i", vectors, query, dtype=numpy.float64)
    apart = vectors - query
    return numpy.einsum("ij,ij->i", apart, apart, dtype=numpy.float64)


def furthest_true(vectors, queries, k, distance):
    """Returns the badness of the k-th nearest vector of each query."""
    norms = numpy.einsum("ij,ij->i", vectors, vectors) * (distance != "Dot")
    out = numpy.empty(len(queries))
    for first in range(0, len(queries), QUERIES_AT_ONCE):
        part = queries[first:first + QUERIES_AT_ONCE]
        near = numpy.argpartition(norms[None] - 2 * part @ vectors.T, 2 * k, axis=1)[:, :2 * k]
        for i, candidates in enumerate(near):
            exact = numpy.sort(badness(vectors[candidates], part[i], distance))
            out[first + i] = exact[k - 1]
    return out


def recall(vectors, queries, truth, ids, distance):
    """Returns the recall. A result is correct if it is at most as far away as the true k-th nearest
    vector, with a relative tolerance of 1e-5. Invalid and repeated ids count as misses."""
    right = 0
    for query, limit, found in zip(queries, truth, ids):
        found = numpy.unique(found[(found >= 0) & (found < len(vectors))]).astype(numpy.int64)
        # A relative tolerance of 1e-5 for a distance is 2e-5 for its square.
        right += int((badness(vectors[found], query, distance) <= limit + 2e-5 * abs(limit)).sum())
    return right / ids.size
