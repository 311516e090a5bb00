package grape

// #include "grape.h"
import "C"

import (
	"reflect"
	"unicode/utf8"
	"unsafe"

	flatbuffers "github.com/google/flatbuffers/go"

	"github.com/grapedb/grape/bindings/go/internal/fb"
)

// A plainSearch is a search for the vector in the first blob, with only these options.
type plainSearch struct {
	collection, using string
	limit             int
	transaction       uint64
	withPayload       bool
}

// writeSearch writes a plain search as FlatBuffers, which the library reads faster than JSON. It returns
// false for all other searches.
func (s scope) writeSearch(m *message, r QueryPoints) bool {
	vector, _ := r.Query.(Vector)
	search := plainSearch{s.collection, r.Using, r.Limit, s.transaction, r.WithPayload.isAll || !r.WithPayload.isSet}
	r.Query, r.Using, r.Limit, r.WithPayload.isSet, r.WithPayload.isAll = nil, "", 0, false, false
	if len(vector) == 0 || search.limit < 0 || s.collection == "" || !reflect.ValueOf(&r).Elem().IsZero() ||
		!utf8.ValidString(s.collection) || !utf8.ValidString(search.using) {
		return false
	}
	if m.built != search {
		m.built = search
		search.build(&m.builder)
	}
	m.addBlob(unsafe.Pointer(&vector[0]), 1, len(vector), C.GRAPE_F32)
	m.json, m.encoding = append(m.json, m.builder.FinishedBytes()...), C.GRAPE_FLATBUFFERS
	return true
}

func (s plainSearch) build(b *flatbuffers.Builder) {
	b.Reset()
	collection, using := b.CreateString(s.collection), b.CreateString(s.using)
	var all flatbuffers.UOffsetT // 0: missing
	if s.withPayload {
		fb.SelectorStart(b)
		fb.SelectorAddKind(b, fb.SelectorKindALL)
		all = fb.SelectorEnd(b)
	}
	fb.BlobRowStart(b)
	firstRow := fb.BlobRowEnd(b)
	fb.DenseVectorStart(b)
	fb.DenseVectorAddBlob(b, firstRow)
	query := fb.DenseVectorEnd(b)
	fb.QueryPointsStart(b)
	fb.QueryPointsAddCollection(b, collection)
	fb.QueryPointsAddQueryType(b, fb.QueryDenseVector)
	fb.QueryPointsAddQuery(b, query)
	fb.QueryPointsAddUsingVector(b, using)
	fb.QueryPointsAddLimit(b, uint64(s.limit))
	fb.QueryPointsAddWithPayload(b, all)
	body := fb.QueryPointsEnd(b)
	fb.RequestStart(b)
	fb.RequestAddBodyType(b, fb.RequestBodyQueryPoints)
	fb.RequestAddBody(b, body)
	if s.transaction != 0 {
		fb.RequestAddTransaction(b, s.transaction)
	}
	fb.FinishRequestBuffer(b, fb.RequestEnd(b))
}
