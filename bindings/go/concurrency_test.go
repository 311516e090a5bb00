// Tests goroutines, cancellation and transactions.

package grape_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	grape "github.com/grapedb/grape/bindings/go"
)

func TestConcurrentUse(t *testing.T) {
	collection := words(t, open(t), 100)
	cancellable, cancel := context.WithCancel(ctx)
	defer cancel()
	var group sync.WaitGroup
	for worker := range 16 {
		group.Add(1)
		go func() {
			defer group.Done()
			context := []context.Context{ctx, cancellable}[worker%2]
			for i := range 50 {
				id := uint64(1000 + worker*50 + i)
				_, err := collection.Upsert(context, grape.UpsertPoints{Points: []grape.PointInput{
					{ID: grape.ID(id), Vector: grape.Vector{0, float32(id)}}}})
				if err != nil {
					t.Error(err)
				}
				found, err := collection.Search(context, grape.QueryPoints{Query: grape.ID(id), Limit: 3})
				if err != nil || len(found) != 3 {
					t.Errorf("got %v, %v", found, err)
				}
			}
		}()
	}
	group.Wait()
	if count := must[uint64](t)(collection.Count(ctx, nil)); count != 100+16*50 {
		t.Errorf("got %d points", count)
	}
}

func TestCancellation(t *testing.T) {
	db := open(t, grape.Options{ThreadsMax: 1})
	collection := words(t, db, 1)
	started, proceed := make(chan struct{}), make(chan struct{})
	check(t, db.RegisterEmbedder("slow", func(texts grape.Texts) ([][]float32, error) {
		close(started)
		<-proceed
		return [][]float32{{1, 0}}, nil
	}))
	running, cancelRunning := context.WithCancel(ctx)
	result := make(chan error)
	go func() {
		_, err := collection.Upsert(running, grape.UpsertPoints{Points: []grape.PointInput{
			{ID: grape.ID(7), Vector: grape.Text{Text: "seven", Model: "slow"}}}})
		result <- err
	}()
	<-started
	waiting, cancelWaiting := context.WithTimeout(ctx, time.Millisecond)
	defer cancelWaiting()
	_, err := collection.Count(waiting, nil) // The only thread is in use.
	if !errors.Is(err, context.DeadlineExceeded) || !errors.Is(err, grape.ErrCancelled) {
		t.Errorf("got %v", err)
	}
	// A cancelled read with vectors waits until the library no longer uses them. It may complete first.
	searching, cancelSearching := context.WithTimeout(ctx, time.Millisecond)
	defer cancelSearching()
	searched := make(chan error)
	go func() {
		_, err := collection.Search(searching, grape.QueryPoints{Query: grape.Vector{1, 0}})
		searched <- err
	}()
	<-searching.Done()
	cancelRunning()
	close(proceed)
	if err := <-searched; err != nil && !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v", err)
	}
	// The result says what happened: either the write was stopped, or it is complete.
	err = <-result
	count := must[uint64](t)(collection.Count(ctx, grape.HasID(grape.ID(7))))
	if (err == nil) != (count == 1) || err != nil && !errors.Is(err, context.Canceled) {
		t.Errorf("got %v and %d points", err, count)
	}
	if _, err := collection.Count(running, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

// The read compares 16384 points with each other 200 times, which would take many minutes.
func TestCancellationOfARunningRead(t *testing.T) {
	const count = 16384
	db := open(t, grape.Options{ThreadsMax: 1})
	words(t, db, count)
	running, cancel := context.WithCancel(ctx)
	check(t, db.RegisterEmbedder("start", func(grape.Texts) ([][]float32, error) {
		time.AfterFunc(time.Millisecond, cancel)
		return [][]float32{{1, 1}}, nil
	}))
	search := map[string]any{"collection_name": "words", "limit": count, "query": map[string]any{
		"nearest": grape.Text{Text: "a", Model: "start"}, "mmr": map[string]int{"candidates_limit": count}}}
	searches := slices.Repeat([]any{search}, 200)
	_, err := db.Request(running, map[string]any{"query_batch_points": map[string]any{"searches": searches}})
	if !errors.Is(err, context.Canceled) || !errors.Is(err, grape.ErrCancelled) {
		t.Errorf("got %v", err)
	}
	// The only thread is free again.
	later, cancelLater := context.WithCancel(ctx)
	defer cancelLater()
	if found := must[uint64](t)(db.Collection("words").Count(later, nil)); found != count {
		t.Errorf("got %d points", found)
	}
}

func TestManyCallsWaitWithoutAnError(t *testing.T) {
	db := open(t, grape.Options{ThreadsMax: 1, LowPriority: true, BuildThreadsMax: 1})
	collection := words(t, db, 1)
	cancellable, cancel := context.WithCancel(ctx)
	defer cancel()
	results := make(chan error)
	for range 8000 {
		go func() {
			_, err := collection.Count(cancellable, nil)
			results <- err
		}()
	}
	for range 8000 {
		check(t, <-results)
	}
	check(t, db.ReleaseMemory())
}

func TestAnEmbedderCannotCloseItsDatabase(t *testing.T) {
	db := open(t)
	check(t, db.RegisterEmbedder("closing", func(grape.Texts) ([][]float32, error) { return nil, db.Close() }))
	_, err := words(t, db, 1).Search(ctx, grape.QueryPoints{Query: grape.Text{Text: "a", Model: "closing"}})
	if !errors.Is(err, grape.ErrInvalid) {
		t.Errorf("got %v", err)
	}
}

func TestTransactions(t *testing.T) {
	db := open(t)
	collection := words(t, db, 1)
	runs := 0
	check(t, db.Transaction(ctx, func(transaction *grape.Transaction) error {
		runs++
		inside := transaction.Collection("words")
		must[grape.Point](t)(inside.Get(ctx, grape.ID(1)))
		change := grape.SetPayload{Points: grape.IDs{1}, Payload: map[string]int{"run": runs}}
		if runs == 1 { // Another commit changes the same point.
			must[grape.Written](t)(collection.SetPayload(ctx, change))
		}
		_, err := inside.SetPayload(ctx, change)
		return err
	}))
	if point := must[grape.Point](t)(collection.Get(ctx, grape.ID(1))); runs != 2 || point.Payload != `{"run":2}` {
		t.Errorf("got %s after %d runs", point.Payload, runs)
	}
	runs = 0
	err := db.Transaction(ctx, func(transaction *grape.Transaction) error {
		runs++
		wrong := uint64(99)
		_, err := transaction.Collection("words").ClearPayload(ctx, grape.ClearPayload{Points: grape.IDs{1}, IfVersion: &wrong})
		return err
	})
	if !errors.Is(err, grape.ErrConflict) || runs != 1 {
		t.Errorf("got %v after %d runs", err, runs)
	}
	failure := errors.New("changed my mind")
	err = db.Transaction(ctx, func(transaction *grape.Transaction) error {
		must[grape.Written](t)(transaction.Collection("words").Delete(ctx, grape.DeletePoints{Filter: grape.Filter{}}))
		return failure
	})
	if count := must[uint64](t)(collection.Count(ctx, nil)); err != failure || count != 1 {
		t.Errorf("got %v and %d points", err, count)
	}
}
