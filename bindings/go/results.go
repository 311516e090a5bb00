//go:build cgo

package grape

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"unsafe"

	flatbuffers "github.com/google/flatbuffers/go"

	"github.com/grapedb/grape/bindings/go/internal/fb"
)

// Point is a point of a collection.
type Point struct {
	ID PointID
	// Each write that changes a collection gives the points it changes the next version.
	Version uint64
	// The payload. Payload.Decode stores it in a struct or a map. "" if it was not requested.
	Payload JSON
	// The requested vectors by name: each is a [Vector], a [SparseVector] or a [MultiVector].
	Vectors NamedVectors
	// Only from searches: how near the vector of the point is.
	Score float32
	// Only from scrolls with OrderBy: the value of the field, an int64, a uint64 if it is too large for
	// that, or a float64. Dates are microseconds since 1970.
	OrderValue any
}

// Vector returns the unnamed vector, or nil if it was not requested.
func (p Point) Vector() Vector {
	vector, _ := p.Vectors[""].(Vector)
	return vector
}

// replyTable returns the body of a reply, which is a table of schema/reply.fbs. It copies the reply,
// because payloads and vectors of the results refer to its memory.
func replyTable(reply []byte) ([]byte, flatbuffers.UOffsetT) {
	var body flatbuffers.Table
	fb.GetRootAsReply(bytes.Clone(reply), 0).Body(&body)
	return body.Bytes, body.Pos
}

// readPage returns points and the first id of the next page. PointsReply and QueryReply are read as a
// ScrollReply without a next page.
func readPage(reply []byte) ([]Point, *PointID) {
	var page fb.ScrollReply
	page.Init(replyTable(reply))
	next := page.NextPageOffset(nil)
	if next == nil {
		return readPoints(page.Points(nil)), nil
	}
	id := readID(next)
	return readPoints(page.Points(nil)), &id
}

func readResults(reply []byte) [][]Point {
	var batch fb.QueryBatchReply
	batch.Init(replyTable(reply))
	results := make([][]Point, batch.ResultsLength())
	for i := range results {
		var each fb.QueryReply
		batch.Results(&each, i)
		results[i] = readPoints(each.Points(nil))
	}
	return results
}

func readGroups(reply []byte) []Group {
	var all fb.GroupsReply
	all.Init(replyTable(reply))
	groups := make([]Group, all.GroupsLength())
	for i := range groups {
		var each fb.Group
		all.Groups(&each, i)
		groups[i] = Group{Value: readScalar(each.Value(nil)), Points: readPoints(each.Points(nil))}
		if found := readPoints(each.Lookup(nil)); len(found) > 0 {
			groups[i].Lookup = &found[0]
		}
	}
	return groups
}

func readFacets(reply []byte) []FacetValue {
	var all fb.FacetReply
	all.Init(replyTable(reply))
	values := make([]FacetValue, all.HitsLength())
	for i := range values {
		var each fb.FacetHit
		all.Hits(&each, i)
		values[i] = FacetValue{Value: readScalar(each.Value(nil)), Points: each.Count()}
	}
	return values
}

func readScalar(value *fb.Scalar) any {
	switch value.Kind() {
	case fb.ScalarKindTEXT:
		return string(value.Text())
	case fb.ScalarKindBOOLEAN:
		return value.Boolean()
	case fb.ScalarKindUNSIGNED:
		return value.UnsignedInteger()
	case fb.ScalarKindREAL:
		return value.Real()
	}
	return value.Integer()
}

func readID(id *fb.PointId) PointID {
	switch id.Kind() {
	case fb.IdKindTEXT:
		return TextID(string(id.Text()))
	case fb.IdKindUUID:
		uuid := id.Uuid(nil)
		raw := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, uuid.High()), uuid.Low())
		text := hex.EncodeToString(raw)
		return TextID(text[:8] + "-" + text[8:12] + "-" + text[12:16] + "-" + text[16:20] + "-" + text[20:])
	}
	return ID(id.Number())
}

// readPoints converts columns to points. `columns` is nil if there are none.
func readPoints(columns *fb.Points) []Point {
	if columns == nil {
		return nil
	}
	points := make([]Point, columns.Count())
	hasNumbers, hasPayloads := columns.NumbersLength() > 0, columns.PayloadsLength() > 0
	hasScores := columns.ScoresLength() > 0
	values, integers, reals := columns.OrderValuesLength(), columns.OrderIntegersLength(), columns.OrderRealsLength()
	var id fb.PointId
	for i := range points {
		point := &points[i]
		point.Version = columns.Versions(i)
		if hasNumbers {
			point.ID = ID(columns.Numbers(i))
		} else if columns.Ids(&id, i) {
			point.ID = readID(&id)
		}
		if hasPayloads {
			payload := columns.Payloads(i)
			point.Payload = JSON(unsafe.String(unsafe.SliceData(payload), len(payload)))
		}
		if hasScores {
			point.Score = columns.Scores(i)
		}
		if i < values {
			var value fb.Scalar
			columns.OrderValues(&value, i)
			point.OrderValue = readScalar(&value)
		} else if i < integers {
			point.OrderValue = columns.OrderIntegers(i)
		} else if i < reals {
			point.OrderValue = columns.OrderReals(i)
		}
	}
	for i := range columns.VectorsLength() {
		var column fb.ReplyVectorColumn
		columns.Vectors(&column, i)
		readVectors(points, &column)
	}
	return points
}

// readVectors adds the vectors of one name to their points.
func readVectors(points []Point, column *fb.ReplyVectorColumn) {
	name, dim, data := string(column.Name()), int(column.Dim()), column.DataBytes()
	values := unsafe.Slice((*float32)(unsafe.Pointer(unsafe.SliceData(data))), len(data)/4)
	owners := column.PointsLength()
	if owners == 0 {
		owners = len(points)
	}
	next := 0 // the index of the next sparse value
	for i := range owners {
		var vector PointVectors
		switch {
		case column.CountsLength() == 0:
			vector = Vector(values[i*dim : (i+1)*dim : (i+1)*dim])
		case column.IndicesLength() > 0 || dim == 0:
			count := int(column.Counts(i))
			sparse := SparseVector{Indices: make([]uint32, count), Values: values[next : next+count : next+count]}
			for j := range count {
				sparse.Indices[j] = column.Indices(next + j)
			}
			vector, next = sparse, next+count
		default:
			rows := make(MultiVector, column.Counts(i))
			for j := range rows {
				rows[j] = values[next : next+dim : next+dim]
				next += dim
			}
			vector = rows
		}
		owner := &points[i]
		if column.PointsLength() > 0 {
			owner = &points[column.Points(i)]
		}
		if owner.Vectors == nil {
			owner.Vectors = NamedVectors{}
		}
		owner.Vectors[name] = vector
	}
}
