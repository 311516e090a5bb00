"""Describes filters, queries and formulas, as json_filter.cc and its neighbours in core/request/decode/ read them."""

from openapi_json import (COUNT, FLAG, INTEGER, NUMBER, OBJECT, POSITIVE, SHARE, TEXT, Json, about, array, choice,
                          closed, either, limit, one_or_many, ref, words)
from openapi_values import IDS, PATH, VECTOR_NAME

PLACE = ref("GeoPoint")
CONDITIONS = one_or_many(ref("Condition"), "filter_conditions_max")
MATCH_LIST = array(either(TEXT, INTEGER), "filter_values_max")
TYPOS = about("words may have typing errors", FLAG)
EXAMPLE = ref("Example")
EXAMPLES = array(EXAMPLE, "examples_max")
PAIRS = one_or_many(ref("ContextPair"), "examples_max")
STRATEGY = words("average_vector best_score sum_scores")
WEIGHTS = about("one for each prefetch", array(NUMBER | {"minimum": 0}, "prefetches_max"))
OPERAND = ref("Expression")


def bounds(value: Json) -> Json:
    return closed(lt=value, lte=value, gt=value, gte=value)


FILTERS: dict[str, Json] = {
    "Filter": about("Selects points by clauses, or by an expression such as `price < 10 and city = 'Oslo'`.",
                    either(ref("Clauses"), TEXT)),
    "Clauses": about("A point must satisfy all clauses.", closed(
        must=about("all of these match", CONDITIONS), should=about("at least one of these matches", CONDITIONS),
        must_not=about("none of these matches", CONDITIONS),
        min_should=about("at least `min_count` of these match",
                         closed("conditions min_count", conditions=CONDITIONS, min_count=POSITIVE)))),
    "Condition": either(ref("FieldCondition"), *choice(
        has_id=about("the point has one of these ids", IDS),
        has_vector=about("the point has a vector with this name", VECTOR_NAME),
        is_empty=about("the field is missing, null or an empty array", closed("key", key=PATH)),
        is_null=about("the field is null", closed("key", key=PATH)),
        nested=about("one object in the array at `key` matches the whole filter",
                     closed("key filter", key=PATH, filter=ref("Filter"))),
        slice=about("one of `total` disjoint parts of the points", closed("total index", total=POSITIVE, index=COUNT)),
    )["anyOf"], ref("Filter")),
    "FieldCondition": about("Checks the values of a payload field.", closed(
        "key", key=PATH, match=ref("Match"),
        range=about("bounds that are numbers, or dates such as `2024-02-29T12:30:00Z`",
                    either(bounds(NUMBER), bounds(TEXT))),
        geo_bounding_box=closed("top_left bottom_right", top_left=PLACE, bottom_right=PLACE),
        geo_radius=closed("center radius", center=PLACE, radius=about("in metres", NUMBER | {"minimum": 0})),
        geo_polygon=closed("exterior", exterior=ref("GeoRing"), interiors=about("holes", array(ref("GeoRing")))),
        values_count=about("bounds of the number of values", bounds(COUNT)), is_empty=FLAG, is_null=FLAG,
    )) | {"minProperties": 2},
    "Match": either(
        closed("value", value=about("a value is equal to this", either(TEXT, INTEGER, FLAG)), ignore_case=FLAG),
        closed("any", any=about("a value is one of these", MATCH_LIST), ignore_case=FLAG),
        closed("except", **{"except": about("a value is none of these", MATCH_LIST)}),
        closed("text", text=about("a text has all of these words", TEXT), typos=TYPOS),
        closed("text_any", text_any=about("a text has one of these words", TEXT), typos=TYPOS),
        closed("phrase", phrase=about("a text has these words in this order", TEXT)),
        closed("prefix", prefix=about("a string begins with this", TEXT), ignore_case=FLAG),
        closed("substring", substring=about("a string contains this", TEXT), ignore_case=FLAG),
        closed("wildcard", wildcard=about("a whole string matches this pattern with `*` and `?`", TEXT),
               ignore_case=FLAG)),
    "GeoPoint": closed("lon lat", lon=NUMBER | {"minimum": -180, "maximum": 180},
                       lat=NUMBER | {"minimum": -90, "maximum": 90}),
    "GeoRing": about("The last point is the same as the first.",
                     closed("points", points=array(PLACE) | {"minItems": 4})),
}

QUERIES: dict[str, Json] = {
    "Example": about("A vector, or the id of a point that has it.", either(ref("Vector"), ref("PointId"))),
    "ContextPair": closed("positive negative", positive=EXAMPLE, negative=EXAMPLE),
    "Query": about("What to search for. An example alone means the same as `nearest`.", either(
        EXAMPLE,
        closed("nearest", nearest=about("the points that are nearest to this", EXAMPLE),
               mmr=about("prefer results that differ from each other (maximal marginal relevance)", closed(
                   diversity=SHARE, candidates_limit=POSITIVE | {"maximum": limit("mmr_candidates_max")}))),
        closed("formula", formula=about("the new score of each result of the prefetches", OPERAND),
               defaults=about("values of missing variables", OBJECT)),
        *choice(
            recommend=about("points near the positive examples and far from the negative ones",
                            closed(positive=EXAMPLES, negative=EXAMPLES, strategy=STRATEGY)),
            discover=about("points near the target, on the positive side of the pairs",
                           closed("target", target=EXAMPLE, context=PAIRS)),
            context=about("points on the positive side of the pairs", PAIRS | {"minItems": 1}),
            relevance_feedback=about("points near the target, adjusted by scores of earlier results", closed(
                "target feedback strategy", target=EXAMPLE,
                feedback=array(closed("example score", example=EXAMPLE, score=NUMBER), "1000") | {"minItems": 1},
                strategy=closed("naive", naive=closed("a b c", a=NUMBER, b=NUMBER | {"minimum": 0}, c=NUMBER)))),
            order_by=ref("OrderBy"),
            fusion=about("merges the results of the prefetches", words("rrf dbsf")),
            rrf=about("reciprocal rank fusion", closed(k=POSITIVE | {"maximum": 1_000_000}, weights=WEIGHTS)),
            dbsf=about("distribution-based score fusion", closed(weights=WEIGHTS)),
            sample=about("randomly chosen points", words("random")),
            text=about("ranks the payload field `using` by BM25", either(TEXT, closed(
                "query", query=TEXT, typos=TYPOS,
                scoring=closed("bm25", bm25=closed(k=NUMBER | {"minimum": 0, "maximum": 10**9}, b=SHARE))))),
            ask=about("ranks by meaning and by words; needs either `model` or `vector`", closed(
                "text", text=TEXT, model=TEXT, options=OBJECT, vector=ref("Vector"), typos=TYPOS,
                field=about("the payload field with the words", TEXT),
                weight=about("of the words", NUMBER | {"minimum": 0, "maximum": 1000}))),
        )["anyOf"])),
    "Expression": about(
        "A number, the path of a payload field, `$score` or `$score[1]`, a function, or a condition, which is 1 or 0.",
        either(NUMBER, TEXT, *choice(
            **dict.fromkeys(("sum", "mult", "max", "min"), array(OPERAND)),
            **dict.fromkeys(("neg", "abs", "sqrt", "exp", "ln", "log10", "acosh"), OPERAND),
            **dict.fromkeys(("lin_decay", "exp_decay", "gauss_decay"), ref("Decay")),
            div=closed("left right", left=OPERAND, right=OPERAND, by_zero_default=NUMBER),
            pow=closed("base exponent", base=OPERAND, exponent=OPERAND),
            datetime=about("a date, which counts as seconds since 1970", TEXT),
            datetime_key=about("a payload field with a date", PATH),
            geo_distance=about("in metres", closed("origin to", origin=PLACE, to=PATH)),
        )["anyOf"], ref("Condition"))),
    "Decay": about("Is 1 if `x` is `target`, and `midpoint` at the distance `scale`.", closed(
        "x", x=OPERAND, target=OPERAND, scale=NUMBER | {"exclusiveMinimum": 0}, midpoint=SHARE)),
}

COMPONENTS = FILTERS | QUERIES
