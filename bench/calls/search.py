"""Measures searches in Python, for run.sh."""

import timeit

import grapedb
import numpy

ROUNDS, CALLS = 40, 5000

with grapedb.open("calls.grape") as db:
    points = db.collection("points")
    query = numpy.zeros(128, numpy.float32)
    query[0] = 1
    seconds = timeit.repeat(lambda: points.search(query, 10, payload=False), repeat=ROUNDS, number=CALLS)
    print(min(seconds) * 1e6 / CALLS)
