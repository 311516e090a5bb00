//go:build cgo

package grape

import "fmt"

// TypedPoint is a point whose payload was decoded.
type TypedPoint[T any] struct {
	Point
	// The zero value if the payload was not requested.
	Payload T
}

// As decodes the payloads of points with encoding/json. It takes both results of a method such as
// [Collection.Search] or [Collection.GetMany]:
//
//	hits, err := grape.As[Word](words.Search(ctx, request))
func As[T any](points []Point, err error) ([]TypedPoint[T], error) {
	if err != nil {
		return nil, err
	}
	typed := make([]TypedPoint[T], len(points))
	for i, point := range points {
		typed[i].Point = point
		if point.Payload == "" {
			continue
		}
		if err := point.Payload.Decode(&typed[i].Payload); err != nil {
			return nil, fmt.Errorf("payload of point %v: %w", point.ID, err)
		}
	}
	return typed, nil
}
