package grape_test

import (
	"math"
	"math/rand"
	"reflect"
	"testing"
	"time"

	grape "github.com/grapedb/grape/bindings/go"
)

func TestStoredValuesReturnAndMatchThemselves(t *testing.T) {
	type price float32
	collection, dice := words(t, open(t), 1), rand.New(rand.NewSource(1))
	for range 100 {
		number := dice.NormFloat64() * math.Pow10(dice.Intn(60)-30)
		for _, value := range []any{number, &number, float32(number), price(number), dice.Uint64(), -dice.Int63(),
			string(rune(dice.Intn(0x3000))), number > 0, time.Unix(0, dice.Int63()).UTC()} {
			must[grape.Written](t)(collection.Upsert(ctx, grape.UpsertPoints{Points: []grape.PointInput{
				{ID: grape.ID(1), Payload: map[string]any{"X": value}}}}))
			back := reflect.New(reflect.TypeOf(value))
			check(t, must[grape.Point](t)(collection.Get(ctx, grape.ID(1))).Payload.Decode(&struct{ X any }{back.Interface()}))
			count := must[uint64](t)(collection.Count(ctx, grape.Field("X").Equals(value)))
			if count != 1 || !reflect.DeepEqual(back.Elem().Interface(), value) {
				t.Fatalf("%T %v returns as %v, and matches %d points", value, value, back.Elem(), count)
			}
		}
	}
}
