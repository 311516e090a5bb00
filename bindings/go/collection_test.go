// Tests reading and writing points.

package grape_test

import (
	"context"
	"errors"
	"testing"

	grape "github.com/grapedb/grape/bindings/go"
)

func TestInvalidUTF8(t *testing.T) {
	collection := words(t, open(t), 0)
	id := grape.TextID("a\xff")
	_, upserted := collection.Upsert(ctx, grape.UpsertPoints{Points: []grape.PointInput{
		{ID: id, Vector: grape.Vector{1, 0}}}})
	_, counted := collection.Count(ctx, grape.HasID(id))
	if !errors.Is(upserted, grape.ErrInvalid) || !errors.Is(counted, grape.ErrInvalid) {
		t.Errorf("got %v and %v", upserted, counted)
	}
	_, err := collection.DeletePayload(ctx, grape.DeletePayload{Points: grape.IDs{1}, Keys: []string{"a\xff"}})
	checkInvalid(t, err, "not valid UTF-8")
}

func TestInvalidUTF8InPayloads(t *testing.T) {
	collection := words(t, open(t), 1)
	set := func(payload any) error {
		_, err := collection.SetPayload(ctx, grape.SetPayload{Points: grape.IDs{1}, Payload: payload})
		return err
	}
	type word struct {
		Texts   []string
		Raw     grape.JSON
		Ignored string `json:"-"`
	}
	for _, payload := range []any{map[string]any{"a": "\xff"}, map[string]int{"\xff": 1}, &word{Texts: []string{"\xff"}, Raw: "1"}} {
		checkInvalid(t, set(payload), "not valid UTF-8")
	}
	check(t, set(word{Texts: []string{"\ufffd", `\ufffd`}, Raw: `"\ufffd"`, Ignored: "\xff"}))
}

func TestMissingID(t *testing.T) {
	collection := words(t, open(t), 0)
	_, err := collection.Upsert(ctx, grape.UpsertPoints{Points: []grape.PointInput{{Vector: grape.Vector{1, 0}}}})
	checkInvalid(t, err, "id: missing")
	_, err = collection.Count(ctx, grape.HasID(grape.PointID{}))
	checkInvalid(t, err, "id: missing")
}

func TestEmptyVectorAndBytesAsPayload(t *testing.T) {
	collection := words(t, open(t), 1)
	_, err := collection.Search(ctx, grape.QueryPoints{Query: grape.Vector{}})
	checkInvalid(t, err, "vector: is empty")
	_, err = collection.SetPayload(ctx, grape.SetPayload{Points: grape.IDs{1}, Payload: []byte("{}")})
	checkInvalid(t, err, "grape.JSON")
	_, err = collection.Upsert(ctx, grape.UpsertPoints{Batch: &grape.Columns{IDs: grape.IDs{1}, Payloads: []any{[]byte("{}")}}})
	checkInvalid(t, err, "grape.JSON")
}

// Lists with more vectors than a request can have blobs are copied to one blob for each length.
func TestLongLists(t *testing.T) {
	const count = 3000
	collection := must[*grape.Collection](t)(open(t).CreateCollection(ctx, "photos", grape.CreateCollection{
		Vectors: map[string]grape.VectorParams{"a": {Size: 2, Distance: grape.Dot}, "b": {Size: 3, Distance: grape.Dot}}}))
	points := make([]grape.PointInput, count)
	for i := range points {
		x := float32(i)
		points[i] = grape.PointInput{ID: grape.ID(uint64(i)), Vector: grape.NamedVectors{
			"a": grape.Vector{x, 1}, "b": grape.Vector{1, x, 2}}}
	}
	must[grape.Written](t)(collection.Upsert(ctx, grape.UpsertPoints{Points: points}))
	i := 0
	for point, err := range collection.Scroll(ctx, grape.ScrollPoints{WithVector: grape.All}) {
		check(t, err)
		a, b := point.Vectors["a"].(grape.Vector), point.Vectors["b"].(grape.Vector)
		if x := float32(i); point.ID != grape.ID(uint64(i)) || a[0] != x || a[1] != 1 || b[1] != x || b[2] != 2 {
			t.Fatalf("point %v has the vectors %v", point.ID, point.Vectors)
		}
		i++
	}
	if i != count {
		t.Errorf("got %d points", i)
	}
}

func TestScrollEndsEarly(t *testing.T) {
	collection := words(t, open(t), 2500)
	for limit, want := range map[int]int{0: 2500, 1: 1, 1000: 1000, 1001: 1001, 9999: 2500} {
		count := 0
		for _, err := range collection.Scroll(ctx, grape.ScrollPoints{Limit: limit}) {
			check(t, err)
			count++
		}
		if count != want {
			t.Errorf("limit %d: got %d points", limit, count)
		}
	}
	for range collection.Scroll(ctx, grape.ScrollPoints{}) {
		break
	}
}

func TestWriteOptionsOfOperations(t *testing.T) {
	_, err := open(t).BatchUpdate(ctx, grape.BatchUpdate{Operations: []grape.Operation{
		grape.ClearPayload{WriteOptions: grape.WriteOptions{IdempotencyKey: "a"}}}})
	if !errors.Is(err, grape.ErrInvalid) {
		t.Errorf("got %v", err)
	}
}

func BenchmarkSearch(b *testing.B) {
	collection := words(b, open(b), 100)
	query := grape.QueryPoints{Query: grape.Vector{1, 0}, Limit: 10, WithPayload: grape.None}
	cancellable, cancel := context.WithCancel(ctx)
	defer cancel()
	for name, context := range map[string]context.Context{"direct": ctx, "cancellable": cancellable} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				must[[]grape.Point](b)(collection.Search(context, query))
			}
		})
	}
}

func TestResultCache(t *testing.T) {
	bytes := uint64(1 << 20)
	collection := must[*grape.Collection](t)(open(t).CreateCollection(ctx, "words",
		grape.CreateCollection{Vectors: grape.Dim(2), ResultCacheBytes: &bytes}))
	must[grape.Written](t)(collection.Upsert(ctx, grape.UpsertPoints{
		Points: []grape.PointInput{{ID: grape.ID(1), Vector: grape.Vector{1, 0}}}}))
	for _, want := range []int{2, 0} {
		for range 3 {
			must[[]grape.Point](t)(collection.Search(ctx, grape.QueryPoints{Query: grape.Vector{1, 0}}))
		}
		var info struct {
			Grape struct {
				Cache struct{ Hits int } `json:"result_cache"`
			}
		}
		check(t, must[grape.JSON](t)(collection.Info(ctx)).Decode(&info))
		if info.Grape.Cache.Hits != want {
			t.Errorf("got %d hits instead of %d", info.Grape.Cache.Hits, want)
		}
		check(t, collection.Update(ctx, grape.UpdateCollection{ResultCacheBytes: new(uint64)}))
	}
}
