"""Known differences between qdrant-client's local mode and Qdrant 1.19, and their workarounds.

Any other difference between Grape and local mode is a bug. The section numbers in the table stand
for topics of Qdrant's behaviour, such as 2.7 for payload indexes and 2.8 for filters. translate()
converts a filter from the REST format to local mode's classes and applies the workarounds.
"""

from qdrant_client.http import models
from qdrant_client.local import datetime_utils

from conditions import listed

# (case, section, behaviour of local mode, workaround in the test)
DIFFERENCES = [
    ("several checks in one condition", "2.8",
     "looks at the first one only; 2.8: they are OR-ed, but values_count, is_empty and is_null win",
     "gives local mode a `should` of one condition for each check"),
    ("places off the globe", "2.8", "takes any finite lon and lat; 2.8: a geo value is a place",
     "has none in its data"),
    ("edges of polygons", "2.8", "rounds when it tests for them, so that a point on one may be inside",
     "has no points on edges but where the numbers are whole"),
    ("polygons across the antimeridian", "2.8",
     "knows none; 2.8 names them no more than it: Grape takes rings with longitudes beyond 180",
     "has none"),
    ("spellings of datetimes", "2.8",
     "also takes leading blanks, ` UTC`, `+01`, `+0100` and months of one digit",
     "has only spellings in its data that 2.8 lists, and texts that are no datetimes at all"),
    ("whole numbers over 2^53", "2.8", "compares them exactly; 2.8: ranges are of f64",
     "has none in its data"),
    ("strings and numbers in one list", "2.8", "its models cannot hold them in one `any`",
     "has one type in each list"),
    ("unknown vector names", "2.8", "has_vector of one is false", "names only vectors that exist"),
    ("versions", "2.6", "says 0 for every point", "does not compare versions"),
    ("ids of text", "2.8", "refuses ids that are neither numbers nor UUIDs", "has none"),
    ("rounding of uint8 and float16", "2.2", "keeps every vector as float32",
     "has vectors that are exact in their datatype"),
    ("thresholds", "2.3", "compares in 64 bits what Grape compares in 32",
     "has no threshold within 1e-5 of a score, but for scores that are whole numbers"),
    ("absent ids in changes", "2.6", "changes the others, then raises", "names only ids that exist"),
    ("whole floats and spellings of UUIDs", "2.8", "compares types and texts; Grape compares values",
     "lets local mode compare and count the values, see meaning() in oracle.py"),
    ("facets of UUIDs", "2.7", "shows every spelling of a UUID as the canonical one",
     "asks for facets of fields with one spelling"),
    ("order_by without an index", "2.7", "orders values of all types; 2.7: an index of one type",
     "orders by fields that hold one type"),
    ("equal values in order_by", "2.9", "gives them in the order of insertion",
     "takes points with the same value in any order"),
    ("`should` in a query and in its prefetches", "2.9",
     "joins the two lists, as Qdrant does, so that one match is enough; 2.9: both filters must match",
     "gives local mode each filter as a single condition"),
    ("thresholds for recommendations, discovery and feedback by Euclid or Manhattan", "2.3",
     "drops scores above the threshold, although higher scores are better",
     "applies thresholds itself"),
    ("fusion of distances", "2.9", "DBSF prefers the points with the largest distances",
     "fuses only scores of Cosine and Dot"),
    ("groups of prefetched points", "2.9", "ignores the limits of prefetches",
     "has only prefetches that find all points"),
    ("vectors in recommendations", "2.9", "does not round the average to uint8 or float16",
     "recommends only by float32"),
]

RANKED = ("values_count", "is_empty", "is_null")
CHECKS = ("match", "range", "geo_bounding_box", "geo_radius", "geo_polygon")


def translate(tree):
    """Returns local mode's Filter."""
    made = {}
    for name in ("must", "should", "must_not"):
        if name in tree:
            made[name] = [condition_of(one) for one in listed(tree[name])]
    part = tree.get("min_should")
    if part:
        conditions = [condition_of(one) for one in part["conditions"]]
        made["min_should"] = models.MinShould(conditions=conditions, min_count=part["min_count"])
    return models.Filter(**made)


def condition_of(tree):
    if "nested" in tree:
        nested = tree["nested"]
        inner = translate(nested["filter"])
        return models.NestedCondition(nested=models.Nested(key=nested["key"], filter=inner))
    if "has_id" in tree:
        return models.HasIdCondition(has_id=tree["has_id"])
    if "has_vector" in tree:
        return models.HasVectorCondition(has_vector=tree["has_vector"])
    if "slice" in tree:
        return models.SliceCondition(slice=models.Slice(**tree["slice"]))
    if "key" in tree:
        return field_condition(tree)
    if "is_empty" in tree:
        return models.IsEmptyCondition(is_empty=models.PayloadField(**tree["is_empty"]))
    if "is_null" in tree:
        return models.IsNullCondition(is_null=models.PayloadField(**tree["is_null"]))
    return translate(tree)


def field_condition(tree):
    key = tree["key"]
    for name in RANKED:
        if name in tree:
            value = tree[name]
            value = models.ValuesCount(**value) if name == "values_count" else value
            return models.FieldCondition(key=key, **{name: value})
    checks = [one_check(key, name, tree[name])
              for name in CHECKS if name in tree]
    return checks[0] if len(checks) == 1 else models.Filter(should=checks)


def one_check(key, name, value):
    if name == "match":
        return match_of(key, value)
    if name == "range":
        return models.FieldCondition(key=key, range=range_of(value))
    kind = {"geo_bounding_box": models.GeoBoundingBox, "geo_radius": models.GeoRadius,
            "geo_polygon": models.GeoPolygon}[name]
    return models.FieldCondition(key=key, **{name: kind(**value)})


def range_of(value):
    if any(isinstance(bound, str) for bound in value.values()):
        bounds = {name: datetime_utils.parse(bound) for name, bound in value.items()}
        return models.DatetimeRange(**bounds)
    return models.Range(**value)


def match_of(key, value):
    (name, wanted), = value.items()
    match = {"value": lambda: models.MatchValue(value=wanted),
             "any": lambda: models.MatchAny(any=wanted),
             "except": lambda: models.MatchExcept(**{"except": wanted}),
             "text": lambda: models.MatchText(text=wanted),
             "text_any": lambda: models.MatchTextAny(text_any=wanted),
             "phrase": lambda: models.MatchPhrase(phrase=wanted),
             "prefix": lambda: models.MatchPrefix(prefix=wanted),
             "substring": lambda: models.MatchSubstring(substring=wanted)}[name]()
    return models.FieldCondition(key=key, match=match)
