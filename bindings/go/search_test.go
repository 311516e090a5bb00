// Tests that plain searches, which are sent as FlatBuffers, behave like the others.

package grape_test

import (
	"context"
	"math"
	"reflect"
	"strings"
	"testing"

	grape "github.com/grapedb/grape/bindings/go"
)

func TestPlainSearchesAreLikeOthers(t *testing.T) {
	db := open(t)
	collection := words(t, db, 12)
	transaction := must[*grape.Transaction](t)(db.Begin(ctx))
	defer transaction.Rollback()
	must[grape.Written](t)(collection.SetPayload(ctx, grape.SetPayload{Points: grape.IDs{12}, Payload: grape.JSON(`{"n":1}`)}))
	cancellable, cancel := context.WithCancel(ctx)
	defer cancel()
	near := grape.Vector{1, 0}
	for _, on := range []*grape.Collection{collection, transaction.Collection("words"), db.Collection("other"),
		db.Collection(""), db.Collection("\xff"), db.Collection("a\x00"), db.Collection(strings.Repeat("a", 300))} {
		for i, search := range []grape.QueryPoints{
			{Query: near}, {Query: grape.Vector{-1, 0}}, {Query: near, Limit: 3}, {Query: near, Limit: -1},
			{Query: near, Limit: math.MaxInt}, {Query: near, WithPayload: grape.None}, {Query: near, WithPayload: grape.All},
			{Query: near, WithPayload: grape.Only()}, {Query: near, Using: "other"}, {Query: near, Using: "\xff"},
			{Query: near, Using: strings.Repeat("a", 300)}, {Query: grape.Vector{}}, {Query: grape.Vector{1}},
			{Query: grape.Vector{float32(math.NaN()), 0}}, {Query: make(grape.Vector, 1<<17)},
		} {
			got, err := on.Search([]context.Context{ctx, cancellable}[i%2], search)
			search.WithVector = grape.None // changes nothing but the encoding
			want, wanted := on.Search(ctx, search)
			if !reflect.DeepEqual(got, want) || !reflect.DeepEqual(err, wanted) {
				t.Errorf("%.9q, search %d: got %v, %v instead of %v, %v", on.Name(), i, got, err, want, wanted)
			}
		}
	}
}
