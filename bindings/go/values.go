package grape

// #include "grape.h"
import "C"

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"unicode/utf8"
	"unsafe"
)

// JSON is a JSON text. Payloads and descriptions are returned in this form. It is also accepted
// wherever a request contains a payload, a query or another value of any type.
type JSON string

// Decode stores the value in `out`, like [json.Unmarshal].
func (j JSON) Decode(out any) error { return json.Unmarshal([]byte(j), out) }

// MarshalJSON returns the text.
func (j JSON) MarshalJSON() ([]byte, error) { return []byte(j), nil }

// UnmarshalJSON keeps the text.
func (j *JSON) UnmarshalJSON(text []byte) error {
	*j = JSON(text)
	return nil
}

// --- ids ---

// PointID is the id of a point: a number, a UUID or a text of up to 255 bytes. Ids can be compared
// with == and used as keys of maps. The zero value is not an id, and requests refuse it.
type PointID struct {
	number uint64
	text   string
	isText bool
	isSet  bool
}

var errNoID = errors.New("id: missing; use grape.ID or grape.TextID")

// ID returns the id with this number.
func ID(number uint64) PointID { return PointID{number: number, isSet: true} }

// TextID returns the id with this text, which can be a UUID.
func TextID(text string) PointID { return PointID{text: text, isText: true, isSet: true} }

// Number returns the number of the id, and false if it is a UUID, a text or the zero value.
func (id PointID) Number() (number uint64, ok bool) { return id.number, id.isSet && !id.isText }

// String returns the id as text.
func (id PointID) String() string {
	if id.isText {
		return id.text
	}
	return strconv.FormatUint(id.number, 10)
}

// MarshalJSON returns a number or a string.
func (id PointID) MarshalJSON() ([]byte, error) {
	if !id.isSet {
		return nil, errNoID
	}
	if !utf8.ValidString(id.text) {
		return nil, fmt.Errorf("%q is not valid UTF-8", id.text)
	}
	if id.isText {
		return json.Marshal(id.text)
	}
	return strconv.AppendUint(nil, id.number, 10), nil
}

// UnmarshalJSON reads a number or a string.
func (id *PointID) UnmarshalJSON(text []byte) error {
	*id = PointID{isText: len(text) > 0 && text[0] == '"', isSet: string(text) != "null"}
	if id.isText {
		return json.Unmarshal(text, &id.text)
	}
	return json.Unmarshal(text, &id.number)
}

func (id PointID) encode(m *message) {
	if !id.isSet {
		m.fail("%v", errNoID)
	} else if id.isText {
		m.string(id.text)
	} else {
		m.json = strconv.AppendUint(m.json, id.number, 10)
	}
}

// IDColumn is a list of ids: [IDs] or [PointIDs].
type IDColumn interface {
	encoder
	idColumn()
}

// IDs are numeric ids. They are passed without a copy.
type IDs []uint64

// PointIDs are ids of any kind.
type PointIDs []PointID

func (IDs) idColumn()      {}
func (PointIDs) idColumn() {}

func (ids IDs) encode(m *message) {
	if len(ids) == 0 {
		m.json = append(m.json, "[]"...)
		return
	}
	blob := m.addBlob(unsafe.Pointer(&ids[0]), len(ids), 1, C.GRAPE_U64)
	m.json = strconv.AppendInt(append(m.json, `{"blob":`...), int64(blob), 10)
	m.close()
}

func (ids PointIDs) encode(m *message) { array(m, ids, func(id PointID) { id.encode(m) }) }

// --- vectors ---

// PointVectors are the vectors of a point: a [Vector], [SparseVector], [MultiVector] or [Text] for
// the unnamed vector, or [NamedVectors].
type PointVectors interface {
	encoder
	pointVectors()
}

// Vector is a vector of 32-bit floats.
type Vector []float32

// SparseVector contains the values that are not zero, and their indices.
type SparseVector struct {
	Indices []uint32  `json:"indices"`
	Values  []float32 `json:"values"`
}

// MultiVector consists of several vectors with the same length.
type MultiVector []Vector

// Text stands for the vector that a model computes from it. See [Database.RegisterEmbedder].
type Text struct {
	Text    string `json:"text"`
	Model   string `json:"model"` // "bm25" is built in
	Options any    `json:"options,omitempty"`
}

// NamedVectors are the vectors of a point by name. "" is the unnamed vector.
type NamedVectors map[string]PointVectors

func (Vector) pointVectors()       {}
func (SparseVector) pointVectors() {}
func (MultiVector) pointVectors()  {}
func (Text) pointVectors()         {}
func (NamedVectors) pointVectors() {}

func (v Vector) encode(m *message)       { m.vector(v) }
func (v SparseVector) encode(m *message) { m.any(v) }
func (t Text) encode(m *message)         { m.any(t) }

func (v MultiVector) encode(m *message) {
	isMatrix := len(v) > 0 && len(v[0]) > 0
	for _, row := range v {
		isMatrix = isMatrix && len(row) == len(v[0])
	}
	if isMatrix {
		m.copyRows(v)
	} else {
		m.any([]Vector(v)) // The library says what is wrong.
	}
}

func (v NamedVectors) encode(m *message) { members(m, v) }

// --- columns ---

// Columns are points in columns of the same length. For many points this is faster than a list,
// because ids and vectors are passed without a copy.
type Columns struct {
	// The ids of the points. Required.
	IDs IDColumn
	// Their vectors.
	Vectors VectorColumn
	// Their payloads. Each is nil or anything whose JSON form is an object.
	Payloads []any
	// The versions that they must have, or nil. 0: the point must not exist.
	IfVersions []*uint64
}

func (c Columns) encode(m *message) {
	m.open()
	m.part("ids", c.IDs)
	m.part("vectors", c.Vectors)
	if c.Payloads != nil {
		for _, payload := range c.Payloads {
			m.refuseBytes("payloads", payload)
		}
		m.value("payloads", c.Payloads)
	}
	if c.IfVersions != nil {
		m.value("if_versions", c.IfVersions)
	}
	m.close()
}

// VectorColumn contains a vector for each point: [Rows], a [VectorList] or [NamedColumns].
type VectorColumn interface {
	encoder
	vectorColumn()
}

// Rows are vectors of Dim elements, one after another. They are passed without a copy. Elements of
// type uint16 are 16-bit IEEE floats.
type Rows[T float32 | uint16 | uint8 | int8] struct {
	Dim  int
	Data []T
}

// VectorList is a list of vectors of any kind.
type VectorList []PointVectors

// NamedColumns has a column for each name.
type NamedColumns map[string]VectorColumn

func (Rows[T]) vectorColumn()      {}
func (VectorList) vectorColumn()   {}
func (NamedColumns) vectorColumn() {}

func (r Rows[T]) encode(m *message) {
	if r.Dim <= 0 || len(r.Data)%r.Dim != 0 {
		m.fail("vectors: %d elements cannot be divided into rows of %d", len(r.Data), r.Dim)
		return
	}
	if len(r.Data) == 0 {
		m.json = append(m.json, "[]"...)
		return
	}
	kind := map[uintptr]C.uint32_t{4: C.GRAPE_F32, 2: C.GRAPE_F16, 1: C.GRAPE_U8}[unsafe.Sizeof(r.Data[0])]
	if _, isSigned := any(r.Data).([]int8); isSigned {
		kind = C.GRAPE_I8
	}
	blob := m.addBlob(unsafe.Pointer(&r.Data[0]), len(r.Data)/r.Dim, r.Dim, kind)
	m.json = strconv.AppendInt(append(m.json, `{"blob":`...), int64(blob), 10)
	m.close()
}

func (l VectorList) encode(m *message) { array(m, l, func(v PointVectors) { v.encode(m) }) }

func (c NamedColumns) encode(m *message) { members(m, c) }

// --- parts of points ---

// Selection says which parts of payloads, or which vectors, to return: [All], [None], or the result
// of [Only] or [Except].
type Selection struct {
	isSet            bool
	isAll            bool
	included, others []string
}

var (
	// All selects everything.
	All = Selection{isSet: true, isAll: true}
	// None selects nothing.
	None = Selection{isSet: true}
)

// Only selects the parts of a payload at these paths, or the vectors with these names.
func Only(names ...string) Selection {
	return Selection{isSet: true, included: append([]string{}, names...)}
}

// Except selects the payload without the parts at these paths.
func Except(paths ...string) Selection {
	return Selection{isSet: true, others: append([]string{}, paths...)}
}

func (s Selection) encode(m *message) {
	switch {
	case s.included != nil:
		array(m, s.included, m.string)
	case s.others != nil:
		m.open()
		m.texts("exclude", s.others)
		m.close()
	default:
		m.json = strconv.AppendBool(m.json, s.isAll)
	}
}

// payload writes which parts of payloads to return. Methods return all of them by default.
func (m *message) payload(name string, selection Selection) {
	if !selection.isSet {
		selection = All
	}
	member(m, name, selection)
}

func (m *message) vectors(name string, selection Selection) {
	if selection.isSet {
		member(m, name, selection)
	}
}

// settings writes the settings of vectors. Those of a single unnamed vector need no name.
func (m *message) settings(name string, vectors map[string]VectorParams) {
	if unnamed, ok := vectors[""]; ok && len(vectors) == 1 {
		member(m, name, unnamed)
	} else {
		named(m, name, vectors)
	}
}

func (m *message) maxSim(name string, isMulti bool) {
	if isMulti {
		m.value(name, JSON(`{"comparator":"max_sim"}`))
	}
}
