// Tests filters that have missing or empty parts.

package grape_test

import (
	"errors"
	"testing"

	grape "github.com/grapedb/grape/bindings/go"
)

func TestComparisonWithNil(t *testing.T) {
	collection := words(t, open(t), 1)
	for _, value := range []any{nil, (*int)(nil)} {
		if _, err := collection.Count(ctx, grape.Field("n").LessThan(value)); !errors.Is(err, grape.ErrInvalid) {
			t.Errorf("got %v", err)
		}
	}
}

func TestNoAlternatives(t *testing.T) {
	collection := words(t, open(t), 3)
	for _, filter := range []grape.Filter{grape.Or(), grape.Or([]grape.Filter{}...), grape.MinShould(1)} {
		must[grape.Written](t)(collection.Delete(ctx, grape.DeletePoints{Filter: filter}))
		if count := must[uint64](t)(collection.Count(ctx, grape.Not(filter))); count != 3 {
			t.Errorf("%v: got %d points", filter, count)
		}
	}
}

func TestNilAndSlicesInFilters(t *testing.T) {
	collection := words(t, open(t), 3)
	must[grape.Written](t)(collection.SetPayload(ctx, grape.SetPayload{Points: grape.IDs{1}, Payload: grape.JSON(`{"name":"elm"}`)}))
	name := grape.Field("name")
	elm := name.In([]string{"oak", "elm"})
	for want, filters := range map[uint64][]grape.Filter{
		0: {grape.Not(nil), name.In([]int{}), name.NotIn([]string{"elm"})},
		1: {elm, grape.And(nil, elm), grape.MinShould(2, nil, elm)},
		3: {grape.And(nil), grape.Or(nil, elm)},
	} {
		for _, filter := range filters {
			if count := must[uint64](t)(collection.Count(ctx, filter)); count != want {
				t.Errorf("%v: got %d points", filter, count)
			}
		}
	}
	for _, filter := range []grape.Filter{grape.And(nil, nil), grape.Or(nil, elm)} {
		_, err := collection.Delete(ctx, grape.DeletePoints{Filter: filter})
		checkInvalid(t, err, "filter")
	}
}

func TestWritesRefuseFiltersThatRestrictNothing(t *testing.T) {
	collection := words(t, open(t), 3)
	must[grape.Written](t)(collection.SetPayload(ctx, grape.SetPayload{Filter: grape.Filter{}, Payload: grape.JSON(`{"n":1}`)}))
	n, first := grape.Field("n"), grape.HasID(grape.ID(1))
	for _, filter := range []grape.Filter{grape.And(), grape.Not(), grape.MinShould(1, nil, first),
		grape.Or(first, grape.And()), n.Between(grape.Range{}), n.Between(grape.Range{AtMost: (*int)(nil)}),
		n.ValuesCount(grape.Range{}), {"should": []grape.Filter{}},
		{"min_should": grape.JSON(`{"conditions":[],"min_count":1}`)}} {
		_, err := collection.Delete(ctx, grape.DeletePoints{Filter: filter})
		checkInvalid(t, err, "has no value")
		_, err = collection.ClearPayload(ctx, grape.ClearPayload{Filter: filter})
		checkInvalid(t, err, "has no value")
		if count := must[uint64](t)(collection.Count(ctx, filter)); count != 3 {
			t.Errorf("%v: got %d points", filter, count)
		}
	}
	for want, filter := range []grape.Filter{grape.HasID(), {"must": first, "should": nil}, n.Between(grape.Range{AtLeast: 0})} {
		if got := must[grape.Written](t)(collection.Delete(ctx, grape.DeletePoints{Filter: filter})); got.Points != uint64(want) {
			t.Errorf("%v: got %d points", filter, got.Points)
		}
	}
}
