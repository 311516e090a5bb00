package grape

// #include "grape.h"
import "C"

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
)

const (
	// pageSize is how many points Scroll reads at once.
	pageSize = 1000
	// limitMax asks for all points.
	limitMax = 1<<31 - 1
)

// Collection is a collection of points. [Database.CreateCollection], [Database.Collection] and
// [Transaction.Collection] return it.
//
// Methods take a request, and fill in its CollectionName. Requests that change points select them by
// Points or by Filter. With IfVersion, the points must have this version: otherwise [ErrConflict] is
// returned and nothing changes.
type Collection struct{ scope }

// Name returns the name of the collection, or the alias.
func (c *Collection) Name() string { return c.collection }

// Written is what a write has done.
type Written struct {
	// The new version of the points. 0 if points of several collections were changed, or none, and
	// within a transaction.
	Version uint64 `json:"operation_id"`
	// How many points were written or deleted.
	Points uint64
	// The number of the commit.
	Commit uint64
	// Whether an earlier write had the same idempotency key, so that this one changed nothing.
	Repeated bool
}

// --- writing points ---

// Upsert inserts points. Points with the same ids are replaced, with their vectors and payloads.
func (c *Collection) Upsert(ctx context.Context, request UpsertPoints) (Written, error) {
	return result[Written](ctx, c.scope, request)
}

// UpdateVectors replaces vectors of existing points. Their payloads and other vectors stay as they are.
func (c *Collection) UpdateVectors(ctx context.Context, request UpdateVectors) (Written, error) {
	return result[Written](ctx, c.scope, request)
}

// Delete deletes points. Ids that do not exist are ignored.
func (c *Collection) Delete(ctx context.Context, request DeletePoints) (Written, error) {
	return result[Written](ctx, c.scope, request)
}

// DeleteVectors deletes vectors of points.
func (c *Collection) DeleteVectors(ctx context.Context, request DeleteVectors) (Written, error) {
	return result[Written](ctx, c.scope, request)
}

// SetPayload sets keys in the payloads of points. Other keys stay as they are, and a key with the value
// nil is removed.
func (c *Collection) SetPayload(ctx context.Context, request SetPayload) (Written, error) {
	return result[Written](ctx, c.scope, request)
}

// OverwritePayload replaces the payloads of points.
func (c *Collection) OverwritePayload(ctx context.Context, request OverwritePayload) (Written, error) {
	return result[Written](ctx, c.scope, request)
}

// DeletePayload deletes values from the payloads of points.
func (c *Collection) DeletePayload(ctx context.Context, request DeletePayload) (Written, error) {
	return result[Written](ctx, c.scope, request)
}

// ClearPayload deletes the whole payloads of points.
func (c *Collection) ClearPayload(ctx context.Context, request ClearPayload) (Written, error) {
	return result[Written](ctx, c.scope, request)
}

// --- reading points ---

// Get returns a point with its payload, without vectors. It returns [ErrNotFound] if the point does not
// exist.
func (c *Collection) Get(ctx context.Context, id PointID) (Point, error) {
	found, err := c.GetMany(ctx, GetPoints{IDs: PointIDs{id}})
	if err != nil {
		return Point{}, err
	}
	if len(found) == 0 {
		return Point{}, &Error{Status: ErrNotFound, Message: fmt.Sprintf("point %v does not exist", id), What: "point",
			Reason: "no_point"}
	}
	return found[0], nil
}

// GetMany returns points in the order of their ids in the request. Ids that do not exist are left out.
func (c *Collection) GetMany(ctx context.Context, request GetPoints) ([]Point, error) {
	found, _, err := c.points(ctx, request)
	return found, err
}

// Scroll returns an iterator over the points that match, sorted by id:
//
//	for point, err := range words.Scroll(ctx, grape.ScrollPoints{}) {
//		if err != nil { ... }
//	}
//
// It reads 1000 points at a time. Points that are written meanwhile may be included; to see one state of
// the collection, scroll in a transaction.
//
// With OrderBy, it returns the first points in the order of a payload field. Points without a value are
// left out, and a point with several values appears once for each. To get the next points, use the last
// OrderValue as StartFrom; points with this value are then returned again.
func (c *Collection) Scroll(ctx context.Context, request ScrollPoints) iter.Seq2[Point, error] {
	return func(yield func(Point, error) bool) {
		page, left := request, request.Limit
		if left == 0 && page.OrderBy == nil {
			left = -1 // all
		}
		for {
			switch {
			case page.OrderBy != nil && left == 0:
				page.Limit = limitMax
			case page.OrderBy == nil && (left < 0 || left > pageSize):
				page.Limit = pageSize
			default:
				page.Limit = left
			}
			found, next, err := c.points(ctx, page)
			if err != nil {
				yield(Point{}, err)
				return
			}
			for _, point := range found {
				if !yield(point, nil) {
					return
				}
			}
			if left > 0 {
				left -= len(found)
			}
			if next == nil || left == 0 {
				return
			}
			page.Offset = next
		}
	}
}

// Count counts the points that match the filter, or all points.
func (c *Collection) Count(ctx context.Context, filter Filter) (uint64, error) {
	found, err := result[struct{ Count uint64 }](ctx, c.scope, CountPoints{Filter: filter})
	return found.Count, err
}

// FacetValue is a value of a payload field, and the number of points that have it.
type FacetValue struct {
	Value  any // a string, an int64 or a bool
	Points uint64
}

// Facet counts the points that have each value of a payload field. The most frequent values come first.
func (c *Collection) Facet(ctx context.Context, request FacetPoints) ([]FacetValue, error) {
	return converted(ctx, c.scope, request, readFacets)
}

// Bucket is a bar of a histogram: the number of values from Start up to the next multiple of the interval.
type Bucket struct {
	Start json.Number `json:"start"`
	Count uint64      `json:"count"`
}

// Numbers describes the numbers in a payload field. Dates are microseconds since 1970.
type Numbers struct {
	// The number of values. Without any, Min and Max are empty.
	Count uint64      `json:"count"`
	Min   json.Number `json:"min,omitempty"`
	Max   json.Number `json:"max,omitempty"`
	// Empty if it is too large for a float64.
	Sum json.Number `json:"sum,omitempty"`
	// Those with values, ascending.
	Buckets []Bucket `json:"buckets"`
}

// FacetNumbers returns the minimum, maximum and sum of the numbers or dates in a payload field, and with
// an Interval a histogram.
func (c *Collection) FacetNumbers(ctx context.Context, request FacetNumbers) (Numbers, error) {
	return result[Numbers](ctx, c.scope, request)
}

// Commit is a commit in the change feed of a collection.
type Commit struct {
	// The version of the collection that the commit created.
	Version uint64 `json:"version"`
	// Its number in the database.
	Commit uint64 `json:"commit"`
	// The points that were inserted, or whose payload or vectors were written.
	Upserted PointIDs `json:"upserted"`
	Deleted  PointIDs `json:"deleted"`
	// Whether a named vector was deleted from all points. They are not listed.
	VectorDeleted bool `json:"vector_deleted"`
	// False if the commit has more ids than Limit allowed. The next call continues it.
	Complete bool `json:"complete"`
}

// Changes is a part of the change feed of a collection.
type Changes struct {
	Commits []Commit `json:"commits"`
	// Pass it to [Collection.Changes] to continue after these commits.
	Position string `json:"position"`
}

// Changes returns the next commits from the change feed, which ChangeFeedCommits enables. It does not wait
// for new ones, and returns [ErrNotFound] if the next commit is no longer kept. See docs/changes.md.
func (c *Collection) Changes(ctx context.Context, request GetChanges) (Changes, error) {
	return result[Changes](ctx, c.scope, request)
}

// --- searching ---

// Search finds the points whose vectors are nearest to the query, nearest first. Searches in
// collections with more than 10,000 vectors are approximate, unless Params.Exact is set.
func (c *Collection) Search(ctx context.Context, request QueryPoints) (found []Point, err error) {
	err = c.db.send(ctx, C.GRAPE_MIXED, func(m *message) {
		if !c.writeSearch(m, request) {
			c.write(m, request)
		}
	}, func(reply []byte) error {
		found, _ = readPage(reply)
		return nil
	})
	return found, err
}

// SearchMany runs several searches, and returns the results of each.
func (c *Collection) SearchMany(ctx context.Context, request QueryBatch) ([][]Point, error) {
	return converted(ctx, c.scope, request, readResults)
}

// Group contains the best points with one value of a payload field.
type Group struct {
	Value  any // a string or an int64
	Points []Point
	// The point of the other collection whose id is the value, if there is one and it was requested.
	Lookup *Point
}

// SearchGroups finds the nearest points and groups them by the values of a payload field, for example
// the passages of a document. The group with the best point comes first.
func (c *Collection) SearchGroups(ctx context.Context, request QueryGroups) ([]Group, error) {
	return converted(ctx, c.scope, request, readGroups)
}

// Pair consists of two points, and the similarity of their vectors.
type Pair struct {
	A, B  PointID
	Score float32
}

// Pairs returns pairs of similar points, sorted by their first id and then by score: duplicates with a
// Threshold, the nearest of each point with a Limit, or a join with the collection Other. It reads a page at
// a time, and ends after an error.
func (c *Collection) Pairs(ctx context.Context, request FindPairs) iter.Seq2[Pair, error] {
	return func(yield func(Pair, error) bool) {
		for page := request; ; {
			found, err := result[struct {
				A, B   []PointID
				Scores []float32
				Next   *PointID `json:"next_page_offset"`
			}](ctx, c.scope, page)
			if err != nil {
				yield(Pair{}, err)
				return
			}
			for i, score := range found.Scores {
				if !yield(Pair{found.A[i], found.B[i], score}, nil) {
					return
				}
			}
			if page.Offset = found.Next; page.Offset == nil {
				return
			}
		}
	}
}

// NearestPairs chooses points at random, and finds for each of them the nearest others among them. This
// shows the structure of a collection, for example for clustering.
func (c *Collection) NearestPairs(ctx context.Context, request SearchMatrix) ([]Pair, error) {
	found, err := result[struct{ Pairs []Pair }](ctx, c.scope, request)
	return found.Pairs, err
}

// Explain shows how a filter, and a search with it, are executed. With a Query, it runs the search, and
// returns what each of its stages found. docs/requests.md describes the result.
func (c *Collection) Explain(ctx context.Context, request ExplainQuery) (JSON, error) {
	return result[JSON](ctx, c.scope, request)
}

func (c *Collection) points(ctx context.Context, request Operation) (found []Point, next *PointID, err error) {
	err = c.call(ctx, C.GRAPE_MIXED, request, func(reply []byte) error {
		found, next = readPage(reply)
		return nil
	})
	return found, next, err
}

// --- settings ---

// Info returns the settings and the state of the collection, as described in docs/requests.md.
func (c *Collection) Info(ctx context.Context) (JSON, error) {
	return result[JSON](ctx, c.scope, plain{name: "get_collection"})
}

// Update changes settings of the collection. Settings that are not given stay as they are.
func (c *Collection) Update(ctx context.Context, request UpdateCollection) error {
	return do(ctx, c.scope, request)
}

// CreateVector adds a vector to the collection. Points do not have it before UpdateVectors or Upsert. It
// does nothing if the collection has this vector already.
func (c *Collection) CreateVector(ctx context.Context, request CreateVectorName) error {
	return do(ctx, c.scope, request)
}

// DeleteVector deletes a vector from the collection and all its points. It is not an error if there is
// none.
func (c *Collection) DeleteVector(ctx context.Context, request DeleteVectorName) error {
	return do(ctx, c.scope, request)
}

// CreateIndex creates an index of a payload field, which makes filters on this field faster. An index of
// the same field with other settings is replaced.
func (c *Collection) CreateIndex(ctx context.Context, request CreateFieldIndex) error {
	return do(ctx, c.scope, request)
}

// DeleteIndex deletes the index of a payload field. It is not an error if there is none.
func (c *Collection) DeleteIndex(ctx context.Context, request DeleteFieldIndex) error {
	return do(ctx, c.scope, request)
}

// Optimize builds the graphs for approximate searches now, instead of in the background.
func (c *Collection) Optimize(ctx context.Context) error {
	return do(ctx, c.scope, plain{name: "optimize"})
}
