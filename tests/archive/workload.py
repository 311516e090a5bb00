"""A seeded series of steps and its model. As a program, it writes the steps until it is killed."""

import random
import sys

import grapedb
from archive_support import content, vectors

DIM, IDS, COUNTER = 256, 5000, 1 << 40


def step_of(seed, number):
    """Returns the points that a step writes, and the ids that it then deletes."""
    rng = random.Random(f"{seed} {number}")
    ids = [*rng.sample(range(IDS), rng.choice([1, 10, 400])), COUNTER]
    points = [(i, vector, {"step": number}) for i, vector in zip(ids, vectors(len(ids), DIM, number), strict=True)]
    return points, rng.sample(range(IDS), 20)


class Model:
    def __init__(self, seed):
        self.seed, self.states = seed, [{}]

    def step_in(self, db):
        """Checks that the database has the state after some step, and returns its number."""
        if not db.collections():
            return 0
        with db.transaction(read_only=True, timeout_ms=600_000) as frozen:
            found = content(frozen)
        number = found[COUNTER][1]["step"] if found else 0
        while len(self.states) <= number:
            points, deleted = step_of(self.seed, len(self.states))
            state = self.states[-1] | {i: (vector.tobytes(), payload) for i, vector, payload in points}
            self.states.append({i: state[i] for i in state.keys() - set(deleted)})
        assert not [i for i in found.keys() | self.states[number].keys() if found.get(i) != self.states[number].get(i)]
        return number


def write(path, address, seed):
    db = grapedb.open(path, archive=address)
    points = db.create_collection("c", DIM, "euclid", if_not_exists=True)
    number = max((point.payload["step"] for point in points.get_many([COUNTER]) if point), default=0)
    while sys.stdin.readline():
        number += 1
        written, deleted = step_of(seed, number)
        with db.transaction() as transaction:
            transaction.collection("c").upsert(*map(list, zip(*written, strict=True)))
            transaction.collection("c").delete(deleted)
        print(number, flush=True)


if __name__ == "__main__":
    try:
        write(*sys.argv[1:])
    except grapedb.Error as error:
        if "s3://" not in str(error):  # the store may fail, but nothing else
            raise
        print(0, flush=True)
