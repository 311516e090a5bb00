//go:build cgo

package grape

import (
	"encoding/json"
	"errors"
	"reflect"
	"slices"
)

// Filter is a condition on points, in the JSON form that docs/filters.md describes. The methods of
// [Field] create filters; [And], [Or] and [Not] combine them:
//
//	tall := grape.Field("height").AtLeast(20)
//	grape.And(tall, grape.Not(grape.Field("name").Equals("yew")))
//
// nil selects all points, except in writes, where the empty filter Filter{} does. Writes also refuse
// other filters that match all points, such as And without filters, and filters that contain a
// [Range] without bounds, or a nil filter in Or, Not or MinShould. And ignores nil
// filters.
type Filter map[string]any

// Field is a payload field, for filters. Its path can lead into objects and arrays: "source.page",
// "parts[].name", "rows[3]". If the field is an array, one matching element is enough. No condition
// is true for a missing field, except IsEmpty, ValuesCount and negations.
type Field string

// Range contains the bounds of a range: numbers or dates. Dates are strings, such as "2024-02-29", or
// have the type [time.Time].
type Range struct {
	GreaterThan any `json:"gt,omitempty"`
	AtLeast     any `json:"gte,omitempty"`
	LessThan    any `json:"lt,omitempty"`
	AtMost      any `json:"lte,omitempty"`
}

// A bound is the value of a comparison. It must not be nil, which would match all numbers.
type bound struct{ value any }

func (b bound) MarshalJSON() ([]byte, error) {
	text, err := json.Marshal(b.value)
	if string(text) == "null" {
		return nil, errors.New("range: expected a number or a date, got nil")
	}
	return text, err
}

// GeoPoint is a geographic point, in degrees. Payloads contain them in the same form.
type GeoPoint struct {
	Lon float64 `json:"lon"`
	Lat float64 `json:"lat"`
}

// --- combining filters ---

// And matches points that match all filters.
func And(filters ...Filter) Filter {
	others := slices.DeleteFunc(append([]Filter{}, filters...), isNil)
	if len(others) == 0 && len(filters) > 0 {
		return nil
	}
	if len(others) == 0 {
		others = []Filter{{}} // Writes accept an empty clause as a way to select all points.
	}
	return Filter{"must": others}
}

// Or matches points that match at least one of the filters. Without filters, it matches no points.
func Or(filters ...Filter) Filter {
	if len(filters) == 0 {
		return Not(Filter{}) // An empty clause would match all points.
	}
	return Filter{"should": conditions(filters)}
}

// Not matches points that match none of the filters.
func Not(filters ...Filter) Filter { return Filter{"must_not": conditions(filters)} }

// MinShould matches points that match at least `count` of the filters.
func MinShould(count int, filters ...Filter) Filter {
	if len(filters) == 0 && count > 0 {
		return Or()
	}
	return Filter{"min_should": map[string]any{"conditions": conditions(filters), "min_count": count}}
}

func isNil(filter Filter) bool { return filter == nil }

// conditions replaces nil filters by a null clause, which matches all points in reads. Writes refuse
// it wherever it appears.
func conditions(filters []Filter) []Filter {
	all := append([]Filter{}, filters...)
	for i := range all {
		if all[i] == nil {
			all[i] = Filter{"must": nil}
		}
	}
	return all
}

// --- conditions on points ---

// Where matches points for which an expression is true, such as "year >= 1990 and kind = noun".
// docs/filters.md describes the language. For values from users, use [Field], which needs no quoting.
func Where(expression string) Filter { return Filter{"must": []string{expression}} }

// HasID matches points with these ids.
func HasID(ids ...PointID) Filter { return Filter{"has_id": append([]PointID{}, ids...)} }

// HasVector matches points that have this vector. "" is the unnamed vector.
func HasVector(name string) Filter { return Filter{"has_vector": name} }

// Slice matches one of `total` disjoint parts of all points. A hash of the id determines the part of
// a point.
func Slice(total, index int) Filter {
	return Filter{"slice": map[string]any{"total": total, "index": index}}
}

// --- conditions on payload fields ---

func (f Field) check(kind string, value any) Filter { return Filter{"key": string(f), kind: value} }

func (f Field) match(kind string, value any) Filter {
	return f.check("match", map[string]any{kind: value})
}

// Equals matches a string, an integer, a boolean or a floating-point number. Types must be the same:
// 1 equals neither true nor "1".
func (f Field) Equals(value any) Filter {
	switch reflect.Indirect(reflect.ValueOf(value)).Kind() {
	case reflect.Float32, reflect.Float64:
		return f.Between(Range{AtLeast: value, AtMost: value})
	}
	return f.match("value", value)
}

// GreaterThan matches numbers and dates greater than the value.
func (f Field) GreaterThan(value any) Filter { return f.Between(Range{GreaterThan: bound{value}}) }

// AtLeast matches numbers and dates greater than the value or equal to it.
func (f Field) AtLeast(value any) Filter { return f.Between(Range{AtLeast: bound{value}}) }

// LessThan matches numbers and dates less than the value.
func (f Field) LessThan(value any) Filter { return f.Between(Range{LessThan: bound{value}}) }

// AtMost matches numbers and dates less than the value or equal to it.
func (f Field) AtMost(value any) Filter { return f.Between(Range{AtMost: bound{value}}) }

// Between matches numbers and dates within all given bounds.
func (f Field) Between(bounds Range) Filter { return f.check("range", bounds) }

// In matches values in the list: strings or integers, or slices of them.
func (f Field) In(values ...any) Filter { return f.match("any", flattened(values)) }

// NotIn matches values that are neither in the list nor null. Unlike Not(field.In(...)), it does not
// match points without the field, but arrays with at least one other element.
func (f Field) NotIn(values ...any) Filter { return f.match("except", flattened(values)) }

// flattened replaces slices by their elements, except []byte, whose JSON form is a single value.
func flattened(values []any) []any {
	all := []any{}
	for _, value := range values {
		if list := reflect.ValueOf(value); list.Kind() == reflect.Slice && list.Type().Elem().Kind() != reflect.Uint8 {
			for i := range list.Len() {
				all = append(all, list.Index(i).Interface())
			}
		} else {
			all = append(all, value)
		}
	}
	return all
}

// Text matches strings that contain all words of the text.
func (f Field) Text(text string) Filter { return f.match("text", text) }

// TextAny matches strings that contain at least one of the words.
func (f Field) TextAny(words string) Filter { return f.match("text_any", words) }

// Phrase matches strings that contain the words of the text next to each other, in the same order.
func (f Field) Phrase(text string) Filter { return f.match("phrase", text) }

// Prefix matches strings that start with the text.
func (f Field) Prefix(text string) Filter { return f.match("prefix", text) }

// Substring matches strings that contain the text.
func (f Field) Substring(text string) Filter { return f.match("substring", text) }

// Wildcard matches whole strings. * stands for any characters and ? for one; a backslash escapes them.
func (f Field) Wildcard(pattern string) Filter { return f.match("wildcard", pattern) }

// GeoRadius matches geographic points less than `metres` from the centre.
func (f Field) GeoRadius(center GeoPoint, metres float64) Filter {
	return f.check("geo_radius", map[string]any{"center": center, "radius": metres})
}

// GeoBoundingBox matches geographic points inside the box.
func (f Field) GeoBoundingBox(topLeft, bottomRight GeoPoint) Filter {
	return f.check("geo_bounding_box", map[string]any{"top_left": topLeft, "bottom_right": bottomRight})
}

// GeoPolygon matches geographic points inside the exterior ring and outside all interior rings. The
// last point of a ring equals the first.
func (f Field) GeoPolygon(exterior []GeoPoint, interiors ...[]GeoPoint) Filter {
	type ring map[string][]GeoPoint
	holes := []ring{}
	for _, each := range interiors {
		holes = append(holes, ring{"points": each})
	}
	return f.check("geo_polygon", map[string]any{"exterior": ring{"points": exterior}, "interiors": holes})
}

// ValuesCount matches fields whose number of values is within the bounds. An array counts its
// elements, a missing field counts 0, any other value 1.
func (f Field) ValuesCount(bounds Range) Filter { return f.check("values_count", bounds) }

// IsEmpty matches points where the field is missing, null or an empty array.
func (f Field) IsEmpty() Filter { return Filter{"is_empty": map[string]any{"key": f}} }

// IsNull matches points where the field is null, or an array that contains null.
func (f Field) IsNull() Filter { return Filter{"is_null": map[string]any{"key": f}} }

// Nested matches points where the field is an array with at least one object that matches the whole
// filter. Paths in the filter start at the object.
func (f Field) Nested(filter Filter) Filter {
	return Filter{"nested": map[string]any{"key": f, "filter": filter.whole()}}
}

// hasOnlyClauses returns whether this is a whole filter, and not a single condition.
func (f Filter) hasOnlyClauses() bool {
	for name := range f {
		if name != "must" && name != "should" && name != "must_not" && name != "min_should" {
			return false
		}
	}
	return true
}

// whole returns the filter with its condition in a clause.
func (f Filter) whole() Filter {
	if f.hasOnlyClauses() {
		return f
	}
	return And(f)
}

func (m *message) filter(name string, filter Filter) {
	if filter != nil {
		m.value(name, filter.whole())
	}
}

// corpus writes the points that count for the frequency of an index of sparse vectors.
func (m *message) corpus(name string, filter Filter) {
	if filter != nil {
		m.value(name, map[string]any{"corpus": filter.whole()})
	}
}
