"""Checks whether the reads and writes of one point are linearizable.

Each write has its own value. So there is no need to search through orders: the operations with one value must
be adjacent in any valid order, and it is enough to compare the time spans of these groups (Gibbons and Korach,
"Testing shared memories", 1997).
"""

import collections
import math

# A write with an unknown outcome has the end math.inf.
Operation = collections.namedtuple("Operation", "is_write value start end")


def find_violation(history):
    """Returns a description, or None if the history is linearizable. The point has the value None at first."""
    groups = {None: [Operation(True, None, -math.inf, -math.inf)]}
    groups.update((each.value, [each]) for each in history if each.is_write)
    for read in (each for each in history if not each.is_write):
        if read.value not in groups or read.end < groups[read.value][0].start:
            return f"{read} saw a value that was not written before"
        groups[read.value].append(read)
    spans = [(min(each.end for each in group), max(each.start for each in group), value)
             for value, group in groups.items()]
    # The point must have had such a value during the whole span, and any other value at some moment of its span.
    held = sorted((span for span in spans if span[0] < span[1]), key=lambda span: span[:2])
    for earlier, later in zip(held, held[1:]):
        if later[0] < earlier[1]:
            return f"the values {earlier[2]} and {later[2]} were current at the same time"
    for first_end, last_start, value in (span for span in spans if span[0] >= span[1]):
        for begin, end, other in held:
            if begin < last_start and first_end < end:
                return f"the value {other} was read after {value} had replaced it"
    return None


def check_itself():
    def write(value, start, end):
        return Operation(True, value, start, end)

    def read(value, start, end):
        return Operation(False, value, start, end)

    for history in ([write(1, 0, 1), read(1, 2, 3)], [write(1, 0, 9), read(None, 1, 2), read(1, 3, 4)],
                    [write(1, 0, math.inf), write(2, 1, 2), read(2, 3, 4), read(1, 5, 6)]):
        assert find_violation(history) is None, history
    for history in ([write(1, 0, 1), read(None, 2, 3)], [read(1, 0, 1), write(1, 2, 3)], [read(5, 0, 1)],
                    [write(1, 0, 1), write(2, 2, 3), read(1, 4, 5)],
                    [write(1, 0, 1), write(2, 2, 9), read(2, 3, 4), read(1, 5, 6)]):
        assert find_violation(history) is not None, history
