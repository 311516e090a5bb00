// Functions that all tests use.

package grape_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	grape "github.com/grapedb/grape/bindings/go"
)

var ctx = context.Background()

func must[T any](t testing.TB) func(T, error) T {
	return func(value T, err error) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func checkInvalid(t testing.TB, err error, text string) {
	t.Helper()
	if !errors.Is(err, grape.ErrInvalid) || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v instead of %s", err, text)
	}
}

func checkReason(t testing.TB, err error, reason, field string) {
	t.Helper()
	var failure *grape.Error
	if !errors.As(err, &failure) || failure.Reason != reason || failure.Field != field {
		t.Errorf("got %#v instead of %q at %q", err, reason, field)
	}
}

func open(t testing.TB, options ...grape.Options) *grape.Database {
	t.Helper()
	db := must[*grape.Database](t)(grape.Open(":memory:", options...))
	t.Cleanup(func() { db.Close() })
	return db
}

// words returns a new collection with the numbers 1 to `count` as ids and vectors.
func words(t testing.TB, db *grape.Database, count int) *grape.Collection {
	t.Helper()
	collection := must[*grape.Collection](t)(db.CreateCollection(ctx, "words", grape.CreateCollection{
		Vectors: map[string]grape.VectorParams{"": {Size: 2, Distance: grape.Dot}}}))
	points := make([]grape.PointInput, count)
	for i := range points {
		points[i] = grape.PointInput{ID: grape.ID(uint64(i + 1)), Vector: grape.Vector{float32(i + 1), 0}}
	}
	must[grape.Written](t)(collection.Upsert(ctx, grape.UpsertPoints{Points: points}))
	return collection
}
