"""Reads the speed at a recall from the measured points of an engine."""

import math
from collections.abc import Iterable

BANDWIDTH = 0.7  # in the logarithm of the missed share; neighbouring efforts are about 0.5 apart
MISSED_MIN = 0.001  # a sample cannot measure less


def difficulty(recall: float) -> float:
    return -math.log(1 - recall + MISSED_MIN)


def speed_at(points: Iterable[tuple[float, float]], target: float) -> float | None:
    """Returns the QPS at the recall `target`, or None if no (recall, QPS) point reaches it.

    Fits a line to the logarithms of the speed and of the missed share, in which near points count most. So a
    single lucky measurement has little effect. Below the lowest recall, the speed is that of this recall.
    """
    known = [(difficulty(recall), math.log(qps)) for recall, qps in points]
    if not known or max(x for x, _ in known) < difficulty(target):
        return None
    at = max(difficulty(target), min(x for x, _ in known))
    # The nearest points on both sides must count, however far away they are.
    gap = max(min(x - at for x, _ in known if x >= at), min(at - x for x, _ in known if x <= at))
    weighted = [(math.exp(-((x - at) / max(BANDWIDTH, gap)) ** 2), x - at, y) for x, y in known]
    total = sum(weight for weight, _, _ in weighted)
    mean_x = sum(weight * x for weight, x, _ in weighted) / total
    mean_y = sum(weight * y for weight, _, y in weighted) / total
    spread = sum(weight * (x - mean_x) ** 2 for weight, x, _ in weighted)
    slope = sum(weight * (x - mean_x) * (y - mean_y) for weight, x, y in weighted) / spread if spread > 1e-9 else 0
    return round(math.exp(mean_y - min(slope, 0) * mean_x), 1)
