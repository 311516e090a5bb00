"""Builds filters with the classes Field and Filter of the Python package from their JSON form."""

import functools
import operator

from grapedb import Field, Filter

CLAUSES = {"must", "should", "must_not", "min_should"}
# Checks whose methods have other names.
MATCHES = {"value": "__eq__", "any": "isin", "except": "notin"}
BOUNDS = {"gt": operator.gt, "gte": operator.ge, "lt": operator.lt, "lte": operator.le}


def make_filter(json_filter):
    """Returns a filter that combines all clauses with `&`, or {} if there are no conditions."""
    parts = []
    for clause, value in json_filter.items():
        conditions = value["conditions"] if clause == "min_should" else value
        conditions = conditions if isinstance(conditions, list) else [conditions]
        filters = [make_condition(each) for each in conditions]
        if clause == "min_should":
            parts.append(Filter.min_should(filters, value["min_count"]))
        elif clause == "must_not":
            parts += [~each for each in filters]
        elif filters:
            parts.append(functools.reduce(operator.and_ if clause == "must" else operator.or_, filters))
    return functools.reduce(operator.and_, parts) if parts else {}


def make_condition(condition):
    match condition:
        case {"must_not": {"key": key, "match": {"value": value}}}:
            return Field(key) != value
        case {"nested": {"key": key, "filter": inner}}:
            return Field(key).nested(make_filter(inner))
        case {"has_id": ids}:
            return Filter.has_id(ids)
        case {"has_vector": name}:
            return Filter.has_vector(name)
        case {"slice": parts}:
            return Filter.slice(**parts)
        case {"is_empty": {"key": key}}:
            return Field(key).is_empty()
        case {"is_null": {"key": key}}:
            return Field(key).is_null()
        case {"key": key, **checks} if len(checks) == 1:
            return make_check(Field(key), checks, condition)
    return make_filter(condition) if condition.keys() <= CLAUSES else Filter(condition)


def make_check(field, check, condition):
    """Returns the condition in its JSON form if the class Field has no method for it."""
    match check:
        case {"match": {**match}} if len(match) == 1:
            (name, value), = match.items()
            method = getattr(field, MATCHES.get(name, name), None)
            return method(value) if method else Filter(condition)
        case {"match": {"wildcard": str(pattern), "ignore_case": True}}:
            return field.wildcard(pattern, ignore_case=True)
        case {"range": {**bounds}} if len(bounds) == 1:
            (name, value), = bounds.items()
            return BOUNDS[name](field, value)
        case {"range": bounds}:
            return field.range(**bounds)
        case {"values_count": bounds}:
            return field.values_count(**bounds)
        case {"geo_radius": circle}:
            return field.geo_radius(**circle)
        case {"geo_bounding_box": box}:
            return field.geo_bounding_box(**box)
        case {"geo_polygon": polygon}:
            return field.geo_polygon(polygon["exterior"]["points"],
                                     [ring["points"] for ring in polygon.get("interiors", [])])
    return Filter(condition)
