package grape

// #include "grape.h"
import "C"

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"
	"unsafe"

	flatbuffers "github.com/google/flatbuffers/go"
)

// An encoder writes its JSON form to a message.
type encoder interface{ encode(m *message) }

// Operation is a request that can be an element of [BatchUpdate] or [UpdateAliases].
type Operation interface {
	encoder
	operation() string
}

const (
	// blobsMax is the number of vectors that are passed without a copy. Requests can have 1,024 blobs.
	blobsMax = 512
	// keptBytesMax is the size of the buffers that are used again for other requests.
	keptBytesMax = 1 << 20
)

// A message is a request with its blobs, and receives the reply of the library.
type message struct {
	json       []byte // or the bytes of builder
	encoding   C.uint32_t
	builder    flatbuffers.Builder
	built      plainSearch // what builder contains; the next search often has the same options
	blobs      []C.grape_blob
	copies     []copies
	pinner     runtime.Pinner // of the memory that blobs refer to
	collection string         // for requests that do not name one
	isSearch   bool
	err        error // the first argument that has no JSON form

	reply   C.grape_buffer
	failure C.grape_error
	done    chan struct{} // receives a value when a request on another goroutine is complete
	isLeft  bool          // cancelled, but not complete yet
}

// copies are vectors with the same length that share a blob.
type copies struct {
	blob, dim int
	data      []float32
}

var messages = sync.Pool{New: func() any { return &message{done: make(chan struct{}, 1)} }}

// release makes the message ready for another request. The memory of a cancelled one is kept until the
// library has ended it.
func (m *message) release() {
	if m.isLeft {
		go func() {
			<-m.done
			m.isLeft = false
			m.release()
		}()
		return
	}
	C.grape_buffer_release(&m.reply)
	m.pinner.Unpin()
	clear(m.blobs)
	m.json, m.blobs, m.copies, m.collection, m.err = m.json[:0], m.blobs[:0], nil, "", nil
	m.isSearch = false
	if cap(m.json) <= keptBytesMax {
		messages.Put(m)
	}
}

func (m *message) fail(format string, arguments ...any) {
	if m.err == nil {
		m.err = &Error{Status: ErrInvalid, Message: fmt.Sprintf(format, arguments...)}
	}
}

// --- JSON ---

func (m *message) open()  { m.json = append(m.json, '{') }
func (m *message) close() { m.json = append(m.json, '}') }

// next writes a comma unless the next value is the first one of its object or array.
func (m *message) next() {
	if last := m.json[len(m.json)-1]; last != '{' && last != '[' {
		m.json = append(m.json, ',')
	}
}

func (m *message) key(name string) {
	m.next()
	m.string(name)
	m.json = append(m.json, ':')
}

func (m *message) string(text string) {
	isPlain := func(c byte) bool { return c >= ' ' && c != '"' && c != '\\' && c < 0x80 }
	for i := range len(text) {
		if !isPlain(text[i]) {
			if !utf8.ValidString(text) { // json.Marshal would replace the invalid bytes.
				m.fail("%q is not valid UTF-8", text)
			}
			m.any(text)
			return
		}
	}
	m.json = append(append(append(m.json, '"'), text...), '"')
}

func (m *message) any(value any) {
	text, err := json.Marshal(value)
	if err != nil {
		m.fail("cannot be converted to JSON: %v", err)
	}
	// json.Marshal replaces invalid bytes by U+FFFD, escaped or not. A valid value can also contain it.
	if bytes.Contains(text, []byte(`\ufffd`)) || bytes.Contains(text, []byte("\ufffd")) {
		m.checkUTF8(reflect.ValueOf(value))
	}
	m.json = append(m.json, text...)
}

// checkUTF8 fails for invalid strings in a value. It skips types that write their own JSON.
func (m *message) checkUTF8(value reflect.Value) {
	if !value.IsValid() || reflect.PointerTo(value.Type()).Implements(reflect.TypeFor[json.Marshaler]()) {
		return
	}
	switch value.Kind() {
	case reflect.String:
		if !utf8.ValidString(value.String()) {
			m.fail("%.80q is not valid UTF-8", value.String())
		}
	case reflect.Pointer, reflect.Interface:
		m.checkUTF8(value.Elem())
	case reflect.Slice, reflect.Array:
		for i := range value.Len() {
			m.checkUTF8(value.Index(i))
		}
	case reflect.Map:
		for each := value.MapRange(); each.Next(); {
			m.checkUTF8(each.Key())
			m.checkUTF8(each.Value())
		}
	case reflect.Struct:
		for i := range value.NumField() {
			if field := value.Type().Field(i); (field.IsExported() || field.Anonymous) && field.Tag.Get("json") != "-" {
				m.checkUTF8(value.Field(i))
			}
		}
	}
}

// array writes the elements of a list.
func array[T any](m *message, items []T, write func(T)) {
	m.json = append(m.json, '[')
	for _, item := range items {
		m.next()
		write(item)
	}
	m.json = append(m.json, ']')
}

// --- members of objects, which are left out if they have no value ---

func (m *message) collectionName(name string) {
	if name == "" {
		name = m.collection
	}
	m.text("collection_name", name)
}

func (m *message) text(name, value string) {
	if value != "" {
		m.key(name)
		m.string(value)
	}
}

func (m *message) optionalText(name string, value *string) {
	if value != nil {
		m.key(name)
		m.string(*value)
	}
}

func (m *message) texts(name string, values []string) {
	if values != nil {
		m.key(name)
		array(m, values, m.string)
	}
}

func (m *message) flag(name string, value bool) {
	if value {
		m.key(name)
		m.json = append(m.json, "true"...)
	}
}

func (m *message) integer(name string, value int) {
	if value != 0 {
		m.key(name)
		m.json = strconv.AppendInt(m.json, int64(value), 10)
	}
}

func (m *message) optionalInteger(name string, value *uint64) {
	if value != nil {
		m.key(name)
		m.json = strconv.AppendUint(m.json, *value, 10)
	}
}

func (m *message) number(name string, value float64) {
	if value != 0 {
		m.value(name, value)
	}
}

func (m *message) optionalNumber(name string, value *float64) {
	if value != nil {
		m.value(name, *value)
	}
}

// refuseBytes fails for a []byte, which json.Marshal would convert to a Base64 string.
func (m *message) refuseBytes(name string, value any) {
	if _, ok := value.([]byte); ok {
		m.fail("%s: got []byte; use grape.JSON(bytes) for a JSON text", name)
	}
}

func (m *message) value(name string, value any) {
	m.refuseBytes(name, value)
	if value != nil {
		m.key(name)
		m.any(value)
	}
}

func (m *message) part(name string, value encoder) {
	if value != nil {
		m.key(name)
		value.encode(m)
	}
}

// member writes a value that is never left out.
func member[T encoder](m *message, name string, value T) {
	m.key(name)
	value.encode(m)
}

func optional[T encoder](m *message, name string, value *T) {
	if value != nil {
		member(m, name, *value)
	}
}

func list[T encoder](m *message, name string, values []T) {
	if values != nil {
		m.key(name)
		array(m, values, func(value T) { value.encode(m) })
	}
}

func named[T encoder](m *message, name string, values map[string]T) {
	if values != nil {
		m.key(name)
		members(m, values)
	}
}

// members writes a map as an object.
func members[T encoder](m *message, values map[string]T) {
	m.open()
	for name, value := range values {
		member(m, name, value)
	}
	m.close()
}

func (m *message) operations(name string, values []Operation) {
	m.key(name)
	array(m, values, func(value Operation) {
		if writer, ok := value.(writer); ok && writer.writeOptions() != (WriteOptions{}) {
			m.fail("%s: write options belong to the whole request, not to one of its operations", name)
		}
		m.open()
		member(m, strings.TrimSuffix(value.operation(), "_points"), value)
		m.close()
	})
}

// --- blobs ---

// addBlob returns the index of a new blob.
func (m *message) addBlob(data unsafe.Pointer, rows, dim int, kind C.uint32_t) int {
	m.pinner.Pin(data)
	m.blobs = append(m.blobs, C.grape_blob{data: data, rows: C.uint64_t(rows), dim: C.uint32_t(dim), _type: kind})
	return len(m.blobs) - 1
}

// refer writes a reference to `rows` rows of a blob.
func (m *message) refer(blob, row, rows int) {
	m.json = strconv.AppendInt(append(m.json, `{"blob":`...), int64(blob), 10)
	m.json = strconv.AppendInt(append(m.json, `,"row":`...), int64(row), 10)
	if rows != 1 {
		m.json = strconv.AppendInt(append(m.json, `,"rows":`...), int64(rows), 10)
	}
	m.close()
}

// vector writes one vector, which is only copied if there are many of them.
func (m *message) vector(values []float32) {
	if len(values) == 0 {
		m.fail("vector: is empty; expected one number for each dimension")
	} else if len(m.blobs) < blobsMax {
		m.refer(m.addBlob(unsafe.Pointer(&values[0]), 1, len(values), C.GRAPE_F32), 0, 1)
	} else {
		m.copyRows([]Vector{values})
	}
}

// copyRows adds vectors with the same length to the blob for this length.
func (m *message) copyRows(rows []Vector) {
	dim := len(rows[0])
	i := slices.IndexFunc(m.copies, func(each copies) bool { return each.dim == dim })
	if i < 0 {
		i = len(m.copies)
		m.copies = append(m.copies, copies{blob: len(m.blobs), dim: dim})
		m.blobs = append(m.blobs, C.grape_blob{})
	}
	shared := &m.copies[i]
	m.refer(shared.blob, len(shared.data)/dim, len(rows))
	for _, row := range rows {
		shared.data = append(shared.data, row...)
	}
}

// finish sets the blobs of copied vectors, whose memory moves while vectors are added.
func (m *message) finish() {
	for _, each := range m.copies {
		data := unsafe.Pointer(&each.data[0])
		m.pinner.Pin(data)
		m.blobs[each.blob] = C.grape_blob{data: data, rows: C.uint64_t(len(each.data) / each.dim),
			dim: C.uint32_t(each.dim), _type: C.GRAPE_F32}
	}
}
