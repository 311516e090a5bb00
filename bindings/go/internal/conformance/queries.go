package main

import (
	"encoding/json"
	"reflect"
	"strings"

	grape "github.com/grapedb/grape/bindings/go"
)

// --- queries ---

// queryTypes are the types of queries that are structs with the members of their JSON form.
var queryTypes = map[string]reflect.Type{
	"recommend": reflect.TypeFor[grape.Recommend](),
	"discover":  reflect.TypeFor[grape.Discover](),
	"context":   reflect.TypeFor[grape.Context](),
	"order_by":  reflect.TypeFor[grape.OrderBy](),
	"fusion":    reflect.TypeFor[grape.Fusion](),
}

func makeQuery(value any) grape.Query {
	query, ok := value.(object)
	if !ok || query["indices"] != nil || query["model"] != nil {
		if _, isList := value.([]any); !ok && !isList {
			return makeID(value)
		}
		return makeVectors(value).(grape.Query)
	}
	for name, kind := range queryTypes {
		if part, ok := query[name]; ok {
			return convert(part, kind).Interface().(grape.Query)
		}
	}
	for name, part := range query {
		switch name {
		case "nearest":
			result := grape.Nearest{To: makeQuery(part)}
			if mmr, ok := query["mmr"].(object); ok {
				fill(reflect.ValueOf(&result).Elem(), mmr)
			}
			return result
		case "relevance_feedback":
			members := part.(object)
			result := grape.RelevanceFeedback{}
			decode(members["strategy"].(object)["naive"], &result)
			result.Target = makeQuery(members["target"])
			result.Feedback = convert(members["feedback"], reflect.TypeFor[[]grape.Feedback]()).Interface().([]grape.Feedback)
			return result
		case "rrf":
			return convert(part, reflect.TypeFor[grape.RRF]()).Interface().(grape.RRF)
		case "formula":
			defaults, _ := query["defaults"].(object)
			return grape.Formula{Formula: part, Defaults: defaults}
		case "sample":
			return grape.Sample{}
		case "text":
			if words, ok := part.(string); ok {
				return grape.Words{Text: words}
			}
			members := part.(object)
			return grape.Words{Text: members["query"].(string), Scoring: members["scoring"], Typos: members["typos"] == true}
		case "ask":
			return convert(part, reflect.TypeFor[grape.Ask]()).Interface().(grape.Ask)
		}
	}
	panic(inexpressible{"unknown kind of query"})
}

// --- operations of batches ---

var operationTypes = map[string]reflect.Type{
	"upsert":            reflect.TypeFor[grape.UpsertPoints](),
	"update_vectors":    reflect.TypeFor[grape.UpdateVectors](),
	"delete":            reflect.TypeFor[grape.DeletePoints](),
	"delete_vectors":    reflect.TypeFor[grape.DeleteVectors](),
	"set_payload":       reflect.TypeFor[grape.SetPayload](),
	"overwrite_payload": reflect.TypeFor[grape.OverwritePayload](),
	"delete_payload":    reflect.TypeFor[grape.DeletePayload](),
	"clear_payload":     reflect.TypeFor[grape.ClearPayload](),
	"create_alias":      reflect.TypeFor[grape.CreateAlias](),
	"rename_alias":      reflect.TypeFor[grape.RenameAlias](),
	"delete_alias":      reflect.TypeFor[grape.DeleteAlias](),
}

func makeOperation(value object) grape.Operation {
	for name, members := range value {
		if kind, ok := operationTypes[name]; ok {
			return convert(members, kind).Interface().(grape.Operation)
		}
	}
	panic(inexpressible{"unknown operation"})
}

// --- filters ---

func conditions(value any) []grape.Filter {
	items, ok := value.([]any)
	if !ok {
		items = []any{value}
	}
	filters := make([]grape.Filter, len(items))
	for i, item := range items {
		if condition, ok := item.(object); ok {
			filters[i] = makeCondition(condition)
		} else {
			filters[i] = makeFilter(item)
		}
	}
	return filters
}

// makeFilter builds a filter with the functions of the package.
func makeFilter(filter any) grape.Filter {
	if text, ok := filter.(string); ok {
		return grape.Where(text)
	}
	value := filter.(object)
	if corpus, ok := value["corpus"]; ok {
		return makeFilter(corpus)
	}
	parts := []grape.Filter{}
	for clause, each := range value {
		switch clause {
		case "must":
			parts = append(parts, grape.And(conditions(each)...))
		case "should":
			if some := conditions(each); len(some) > 0 { // Unlike Or(), an empty clause matches all points.
				parts = append(parts, grape.Or(some...))
			}
		case "must_not":
			parts = append(parts, grape.Not(conditions(each)...))
		case "min_should":
			var count int
			decode(each.(object)["min_count"], &count)
			parts = append(parts, grape.MinShould(count, conditions(each.(object)["conditions"])...))
		default:
			return grape.Filter(value)
		}
	}
	switch len(parts) {
	case 0:
		return grape.Filter{}
	case 1:
		return parts[0]
	}
	return grape.And(parts...)
}

func makeCondition(condition object) grape.Filter {
	key := func(value any) grape.Field { return grape.Field(value.(object)["key"].(string)) }
	for name, value := range condition {
		switch name {
		case "nested":
			return key(value).Nested(makeFilter(value.(object)["filter"]))
		case "has_id":
			return grape.HasID(convert(value, reflect.TypeFor[[]grape.PointID]()).Interface().([]grape.PointID)...)
		case "has_vector":
			return grape.HasVector(value.(string))
		case "slice":
			var slice struct{ Total, Index int }
			decode(value, &slice)
			return grape.Slice(slice.Total, slice.Index)
		case "is_empty", "is_null":
			if _, ok := value.(object); ok && name == "is_empty" {
				return key(value).IsEmpty()
			} else if ok {
				return key(value).IsNull()
			}
		}
	}
	if _, ok := condition["key"]; !ok {
		return makeFilter(condition)
	}
	if len(condition) == 2 {
		for name, value := range condition {
			if found := makeCheck(key(condition), name, value); found != nil {
				return found
			}
		}
	}
	return grape.Filter(condition)
}

// makeCheck returns nil if the type Field has no method for the check.
func makeCheck(field grape.Field, name string, value any) grape.Filter {
	switch name {
	case "match":
		return makeMatch(field, value)
	case "range", "values_count":
		names := strings.NewReplacer("gte", "AtLeast", "gt", "GreaterThan", "lte", "AtMost", "lt", "LessThan")
		var bounds grape.Range
		for name, bound := range value.(object) {
			reflect.ValueOf(&bounds).Elem().FieldByName(names.Replace(name)).Set(reflect.ValueOf(bound))
		}
		switch {
		case name == "values_count":
			return field.ValuesCount(bounds)
		case bounds == grape.Range{GreaterThan: bounds.GreaterThan}:
			return field.GreaterThan(bounds.GreaterThan)
		case bounds == grape.Range{AtLeast: bounds.AtLeast}:
			return field.AtLeast(bounds.AtLeast)
		case bounds == grape.Range{LessThan: bounds.LessThan}:
			return field.LessThan(bounds.LessThan)
		case bounds == grape.Range{AtMost: bounds.AtMost}:
			return field.AtMost(bounds.AtMost)
		}
		return field.Between(bounds)
	case "geo_radius":
		var circle struct {
			Center grape.GeoPoint
			Radius float64
		}
		decode(value, &circle)
		return field.GeoRadius(circle.Center, circle.Radius)
	case "geo_bounding_box":
		var box struct {
			TopLeft     grape.GeoPoint `json:"top_left"`
			BottomRight grape.GeoPoint `json:"bottom_right"`
		}
		decode(value, &box)
		return field.GeoBoundingBox(box.TopLeft, box.BottomRight)
	case "geo_polygon":
		type ring struct{ Points []grape.GeoPoint }
		var polygon struct {
			Exterior  ring
			Interiors []ring
		}
		decode(value, &polygon)
		var holes [][]grape.GeoPoint
		for _, each := range polygon.Interiors {
			holes = append(holes, each.Points)
		}
		return field.GeoPolygon(polygon.Exterior.Points, holes...)
	}
	return nil
}

func makeMatch(field grape.Field, value any) grape.Filter {
	match := value.(object)
	if len(match) != 1 {
		return nil
	}
	texts := map[string]func(string) grape.Filter{"text": field.Text, "text_any": field.TextAny,
		"phrase": field.Phrase, "prefix": field.Prefix, "substring": field.Substring, "wildcard": field.Wildcard}
	for name, part := range match {
		text, isText := part.(string)
		values, isList := part.([]any)
		switch {
		case name == "value":
			if number, ok := part.(json.Number); ok && strings.Contains(string(number), ".") {
				part, _ = number.Float64()
			}
			return field.Equals(part)
		case name == "any" && isList:
			return field.In(values...)
		case name == "except" && isList:
			return field.NotIn(values...)
		case isText && texts[name] != nil:
			return texts[name](text)
		}
	}
	return nil
}
