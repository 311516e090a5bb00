// Tests embedders that are written in Go.

package grape_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	grape "github.com/grapedb/grape/bindings/go"
)

func TestEmbedders(t *testing.T) {
	db := open(t)
	collection := words(t, db, 0)
	embed := func(embedder grape.Embedder) error {
		check(t, db.RegisterEmbedder("small", embedder))
		_, err := collection.Search(ctx, grape.QueryPoints{Query: grape.Text{Text: "elm", Model: "small"}})
		return err
	}
	var seen grape.Texts
	check(t, embed(func(texts grape.Texts) ([][]float32, error) {
		seen = texts
		return [][]float32{{1, 0}}, nil
	}))
	if fmt.Sprint(seen) != "{[elm] small {} true}" {
		t.Errorf("got %v", seen)
	}
	for want, embedder := range map[string]grape.Embedder{
		"no network":        func(grape.Texts) ([][]float32, error) { return nil, errors.New("no network") },
		"out of order":      func(grape.Texts) ([][]float32, error) { panic("out of order") },
		"expected 1 vector": func(grape.Texts) ([][]float32, error) { return nil, nil },
		"are empty":         func(grape.Texts) ([][]float32, error) { return [][]float32{{}}, nil },
		"no embedder":       nil,
	} {
		if err := embed(embedder); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v instead of %s", err, want)
		}
	}
	err := embed(func(grape.Texts) ([][]float32, error) { return nil, fmt.Errorf("model: %w", grape.ErrNoMemory) })
	if !errors.Is(err, grape.ErrNoMemory) {
		t.Errorf("got %v", err)
	}
}

func TestAnEmbedderNoticesAStop(t *testing.T) {
	db := open(t)
	stopped, cancel := context.WithCancel(t.Context())
	defer cancel()
	seen := make(chan [2]bool, 1)
	check(t, db.RegisterEmbedder("small", func(texts grape.Texts) ([][]float32, error) {
		before := texts.IsStopped()
		cancel()
		for end := time.Now().Add(time.Minute); !texts.IsStopped() && time.Now().Before(end); {
			time.Sleep(time.Millisecond)
		}
		seen <- [2]bool{before, texts.IsStopped()}
		return [][]float32{{1, 0}}, nil
	}))
	_, err := words(t, db, 0).Search(stopped, grape.QueryPoints{Query: grape.Text{Text: "elm", Model: "small"}})
	if got := <-seen; !errors.Is(err, context.Canceled) || got != [2]bool{false, true} {
		t.Errorf("got %v and %v", err, got)
	}
}

func TestNilPointerAsErrorOfAnEmbedder(t *testing.T) {
	db := open(t)
	check(t, db.RegisterEmbedder("small", func(grape.Texts) ([][]float32, error) { return nil, (*os.PathError)(nil) }))
	_, err := words(t, db, 0).Search(t.Context(), grape.QueryPoints{Query: grape.Text{Text: "elm", Model: "small"}})
	if !errors.Is(err, grape.ErrIO) {
		t.Errorf("got %v", err)
	}
}
