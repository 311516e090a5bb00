// Tests filters that have missing or empty parts.

package grape_test

import (
	"errors"
	"os"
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

// A writeCase is a filter with the error of a write, or with the number of points that it changes.
type writeCase struct {
	Filter grape.Filter
	Error  string
	Points uint64
}

func checkWrites(t *testing.T, cases []writeCase) {
	collection := words(t, open(t), 2)
	payload := grape.JSON(`{"n":1}`)
	must[grape.Written](t)(collection.SetPayload(ctx, grape.SetPayload{Points: grape.IDs{1, 2}, Payload: payload}))
	for _, each := range cases {
		must[uint64](t)(collection.Count(ctx, each.Filter))
		if each.Error != "" {
			_, err := collection.Delete(ctx, grape.DeletePoints{Filter: each.Filter})
			checkInvalid(t, err, each.Error)
			continue
		}
		got, err := collection.SetPayload(ctx, grape.SetPayload{Filter: each.Filter, Payload: payload})
		if err != nil || got.Points != each.Points {
			t.Errorf("%v: got %d points and %v", each.Filter, got.Points, err)
		}
	}
}

func TestFiltersInWrites(t *testing.T) {
	if _, err := os.Stat("../checks.sh"); err != nil {
		t.Skip("the cases are only in the repository of the library")
	}
	var cases []writeCase
	check(t, grape.JSON(must[[]byte](t)(os.ReadFile("../filters_in_writes.json"))).Decode(&cases))
	checkWrites(t, cases)
}

func TestCombinedFiltersInWrites(t *testing.T) {
	n, first := grape.Field("n"), grape.HasID(grape.ID(1))
	var keep []grape.Filter
	checkWrites(t, []writeCase{
		{Filter: grape.And(first, grape.Not(keep...)), Points: 1},
		{Filter: grape.And(first, grape.And()), Points: 1},
		{Filter: grape.And(first, nil), Points: 1},
		{Filter: grape.And(first, grape.Or()), Points: 0},
		{Filter: grape.And(), Error: "matches all points"},
		{Filter: grape.Not(grape.HasID()), Error: "matches all points"},
		{Filter: n.NotIn(), Error: "matches all points"},
		{Filter: grape.Not(), Error: "matches all points"},
		{Filter: grape.Not(grape.Or()), Error: "matches all points"},
		{Filter: grape.Or(grape.And(), first), Error: "matches all points"},
		{Filter: grape.And(grape.Or(nil, first), n.AtLeast(0)), Error: "filter.must[0].should[0]: has no value"},
		{Filter: grape.And(first, grape.MinShould(1, nil, first)), Error: "has no value"},
		{Filter: grape.And(first, n.Between(grape.Range{AtMost: (*int)(nil)})), Error: "has no value"},
		{Filter: n.ValuesCount(grape.Range{}), Error: "has no value"},
	})
}

func TestFiltersAsText(t *testing.T) {
	recent, first := grape.Where("n >= 1 and not kind = noun"), grape.HasID(grape.ID(1))
	checkWrites(t, []writeCase{
		{Filter: recent, Points: 2},
		{Filter: grape.Where("n != '1'"), Error: "compared with a string"},
		{Filter: grape.And(recent, first), Points: 1},
		{Filter: grape.Or(grape.Where("n > 1"), first), Points: 1},
		{Filter: grape.Not(recent), Points: 0},
		{Filter: grape.Field("n").Nested(recent), Points: 0},
		{Filter: grape.Or(recent, nil), Error: "has no value"},
	})
	collection := words(t, open(t), 1)
	for _, text := range []string{"", "n >="} {
		_, err := collection.Delete(ctx, grape.DeletePoints{Filter: grape.Where(text)})
		checkReason(t, err, "invalid_expression", "filter.must[0]")
	}
}

func TestAllWritesAreGuarded(t *testing.T) {
	db := open(t)
	collection := words(t, db, 2)
	all := grape.DeletePoints{CollectionName: "words", Filter: grape.And()}
	_, err := db.BatchUpdate(ctx, grape.BatchUpdate{Operations: []grape.Operation{all}})
	checkInvalid(t, err, "operations[0].delete.filter: matches all points; use Filter{} if")
	err = db.Transaction(ctx, func(tx *grape.Transaction) error {
		_, err := tx.Collection("words").Delete(ctx, all)
		return err
	})
	checkReason(t, err, "filter_matches_all", "filter")
	_, err = collection.Delete(ctx, grape.DeletePoints{})
	checkInvalid(t, err, "filter")
	_, err = db.Request(ctx, grape.JSON(`{"delete_points":{"collection_name":"words","filter":{"must_not":[]}}}`))
	checkReason(t, err, "filter_matches_all", "filter")
	must[grape.JSON](t)(db.Request(ctx, grape.JSON(`{"delete_points":{"collection_name":"words","filter":{"must":[]}}}`)))
	if count := must[uint64](t)(collection.Count(ctx, nil)); count != 0 {
		t.Errorf("got %d points", count)
	}
}
