"""The engines that bench/ann compares, one module each.

Each module has a class `Peer` with these members:
  package                       name of the Python package, or None
  sweeps                        sequences of search settings ("efforts"), each in order of rising
                                recall; a graph has one sequence, with values of `ef`
  Peer(dim, distance)           constructor; distance is "Euclid", "Dot", or "Cosine" for unit vectors
  build(vectors)                indexes an f32 array with all cores; the id of a vector is its row
                                number
  batch(queries, k, effort)     searches for all queries with one thread; returns an array of ids,
                                one row per query
  single(queries, k, effort)    optional: the same, but with one call per query
  prepare(queries, k, effort)   optional, not timed: converts the queries for batch()
  ids(results, k)               optional, not timed: converts the results of batch() to ids
  disk_bytes()                  optional: the size of its files
  close()                       releases the engine and its files
"""

import importlib
import multiprocessing
import os
import signal

import numpy

# A module is imported only if its engine is measured.
FILES = {
    "grape": "grape_peer.py",
    "grape-python": "grape_python_peer.py",
    "grape-partitions": "grape_partitions_peer.py",
    "symphonyqg": "symphonyqg_peer.py",
    "symphonyqg-8bit": "symphonyqg_8bit_peer.py",
    "rabitq-ivf": "rabitq_ivf_peer.py",
    "lorann": "lorann_peer.py",
    "scann": "scann_peer.py",
    "faiss-fastscan": "faiss_fastscan_peer.py",
    "faiss-hnsw": "faiss_hnsw_peer.py",
    "hnswlib": "hnswlib_peer.py",
    "usearch": "usearch_peer.py",
    "qdrant-edge": "qdrant_edge_peer.py",
    "zvec": "zvec_peer.py",
}
OTHERS = tuple(name for name in FILES if name != "grape")
CORES = len(os.sched_getaffinity(0))
EF_VALUES = (10, 14, 20, 28, 40, 56, 80, 100, 128, 160, 224, 320, 448, 640)
# For indexes with partitions, an effort is (partitions to scan, candidates to rescore).
PROBES = (1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48, 64, 96, 160, 256, 400)
PARTITION_SWEEPS = tuple(tuple((probes, candidates) for probes in PROBES) for candidates in (20, 40, 80, 200, 600, 1600))


def partition_count(vectors):
    return round(2 * len(vectors) ** 0.5)


def keeps_enough(effort, k):
    """Whether an effort has at least k candidates. Efforts below 1 are recalls."""
    candidates = effort[1] if isinstance(effort, tuple) else effort
    return candidates < 1 or candidates >= k


def load(name):
    """Returns the class of an engine."""
    return importlib.import_module("peers." + FILES[name].removesuffix(".py")).Peer


def prepared(peer, queries, k, effort):
    return peer.prepare(queries, k, effort) if hasattr(peer, "prepare") else queries


def smoke_test(name):
    vectors = numpy.random.default_rng(1).random((1000, 64), dtype=numpy.float32)
    peer = load(name)(vectors.shape[1], "Euclid")
    peer.build(vectors)
    effort = peer.sweeps[0][0]
    peer.batch(prepared(peer, vectors[:10], 1, effort), 1, effort)
    peer.close()


def failure(name):
    """Returns the reason why an engine cannot run on this machine, or None. The test runs in a
    child process, because an unsupported CPU instruction kills the process."""
    child = multiprocessing.get_context("spawn").Process(target=smoke_test, args=(name,))
    child.start()
    child.join()
    if child.exitcode < 0:
        return f"the smoke test was killed by {signal.Signals(-child.exitcode).name}"
    return "the smoke test failed, see its error output" if child.exitcode else None
