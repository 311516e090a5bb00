package grape_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	grape "github.com/grapedb/grape/bindings/go"
)

var ctx = context.Background()

func must[T any](t testing.TB) func(T, error) T {
	return func(value T, err error) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func checkInvalid(t testing.TB, err error, text string) {
	t.Helper()
	if !errors.Is(err, grape.ErrInvalid) || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v instead of %s", err, text)
	}
}

func open(t testing.TB, options ...grape.Options) *grape.Database {
	t.Helper()
	db := must[*grape.Database](t)(grape.Open(":memory:", options...))
	t.Cleanup(func() { db.Close() })
	return db
}

// words returns a new collection with the numbers 1 to `count` as ids and vectors.
func words(t testing.TB, db *grape.Database, count int) *grape.Collection {
	t.Helper()
	collection := must[*grape.Collection](t)(db.CreateCollection(ctx, "words", grape.CreateCollection{
		Vectors: map[string]grape.VectorParams{"": {Size: 2, Distance: grape.Dot}}}))
	points := make([]grape.PointInput, count)
	for i := range points {
		points[i] = grape.PointInput{ID: grape.ID(uint64(i + 1)), Vector: grape.Vector{float32(i + 1), 0}}
	}
	must[grape.Written](t)(collection.Upsert(ctx, grape.UpsertPoints{Points: points}))
	return collection
}

func TestHeaderIsTheOneOfTheLibrary(t *testing.T) {
	original, err := os.ReadFile("../../capi/include/grape/grape.h")
	if err != nil {
		t.Skip("the header to compare with is only in the repository of the library")
	}
	if string(original) != string(must[[]byte](t)(os.ReadFile("grape.h"))) {
		t.Error("grape.h differs from capi/include/grape/grape.h; copy it")
	}
}

func TestClosedDatabase(t *testing.T) {
	db := open(t)
	collection := words(t, db, 1)
	cancellable, cancel := context.WithCancel(ctx)
	defer cancel()
	check(t, db.Close())
	check(t, db.Close())
	for _, each := range []context.Context{ctx, cancellable} {
		if _, err := collection.Count(each, nil); !errors.Is(err, grape.ErrClosed) {
			t.Errorf("got %v", err)
		}
	}
	if err := db.Backup(ctx, t.TempDir()); !errors.Is(err, grape.ErrClosed) {
		t.Errorf("got %v", err)
	}
}

func TestInvalidUTF8(t *testing.T) {
	collection := words(t, open(t), 0)
	id := grape.TextID("a\xff")
	_, upserted := collection.Upsert(ctx, grape.UpsertPoints{Points: []grape.PointInput{
		{ID: id, Vector: grape.Vector{1, 0}}}})
	_, counted := collection.Count(ctx, grape.HasID(id))
	if !errors.Is(upserted, grape.ErrInvalid) || !errors.Is(counted, grape.ErrInvalid) {
		t.Errorf("got %v and %v", upserted, counted)
	}
}

func TestComparisonWithNil(t *testing.T) {
	collection := words(t, open(t), 1)
	for _, value := range []any{nil, (*int)(nil)} {
		if _, err := collection.Count(ctx, grape.Field("n").LessThan(value)); !errors.Is(err, grape.ErrInvalid) {
			t.Errorf("got %v", err)
		}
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

func TestNoAlternatives(t *testing.T) {
	collection := words(t, open(t), 3)
	for _, filter := range []grape.Filter{grape.Or(), grape.Or([]grape.Filter{}...), grape.MinShould(1)} {
		must[grape.Written](t)(collection.Delete(ctx, grape.DeletePoints{Filter: filter}))
		if count := must[uint64](t)(collection.Count(ctx, grape.Not(filter))); count != 3 {
			t.Errorf("%v: got %d points", filter, count)
		}
	}
}

func TestMissingID(t *testing.T) {
	collection := words(t, open(t), 0)
	_, err := collection.Upsert(ctx, grape.UpsertPoints{Points: []grape.PointInput{{Vector: grape.Vector{1, 0}}}})
	checkInvalid(t, err, "id: missing")
	_, err = collection.Count(ctx, grape.HasID(grape.PointID{}))
	checkInvalid(t, err, "id: missing")
}

func TestNilAndSlicesInFilters(t *testing.T) {
	collection := words(t, open(t), 3)
	must[grape.Written](t)(collection.SetPayload(ctx, grape.SetPayload{Points: grape.IDs{1}, Payload: grape.JSON(`{"name":"elm"}`)}))
	name := grape.Field("name")
	elm := name.In([]string{"oak", "elm"})
	for want, filters := range map[uint64][]grape.Filter{
		0: {grape.Not(nil), name.In([]int{}), name.NotIn([]string{"elm"})},
		1: {elm, grape.And(nil, elm), grape.MinShould(2, nil, elm)},
		3: {grape.And(nil), grape.Or(nil, elm)},
	} {
		for _, filter := range filters {
			if count := must[uint64](t)(collection.Count(ctx, filter)); count != want {
				t.Errorf("%v: got %d points", filter, count)
			}
		}
	}
	for _, filter := range []grape.Filter{grape.And(nil, nil), grape.Or(nil, elm)} {
		_, err := collection.Delete(ctx, grape.DeletePoints{Filter: filter})
		checkInvalid(t, err, "filter")
	}
}

func TestEmptyVectorAndBytesAsPayload(t *testing.T) {
	collection := words(t, open(t), 1)
	_, err := collection.Search(ctx, grape.QueryPoints{Query: grape.Vector{}})
	checkInvalid(t, err, "vector: is empty")
	_, err = collection.SetPayload(ctx, grape.SetPayload{Points: grape.IDs{1}, Payload: []byte("{}")})
	checkInvalid(t, err, "grape.JSON")
	_, err = collection.Upsert(ctx, grape.UpsertPoints{Batch: &grape.Columns{IDs: grape.IDs{1}, Payloads: []any{[]byte("{}")}}})
	checkInvalid(t, err, "grape.JSON")
}

func TestCloseAfterItWasRefused(t *testing.T) {
	db := open(t)
	collection := words(t, db, 0)
	check(t, db.RegisterEmbedder("small", func(grape.Texts) ([][]float32, error) { return nil, db.Close() }))
	_, err := collection.Search(t.Context(), grape.QueryPoints{Query: grape.Text{Text: "elm", Model: "small"}})
	checkInvalid(t, err, "must not close")
	check(t, db.Close())
	if _, err := collection.Count(ctx, nil); !errors.Is(err, grape.ErrClosed) {
		t.Errorf("got %v", err)
	}
}

func TestErrors(t *testing.T) {
	_, err := open(t).Collection("words").Count(ctx, nil)
	var failure *grape.Error
	if !errors.As(err, &failure) || !errors.Is(err, grape.ErrNotFound) || errors.Is(err, grape.ErrExists) {
		t.Fatalf("got %v", err)
	}
	if failure.What != "collection" || !strings.Contains(err.Error(), "words") || failure.Status.Retryable() {
		t.Errorf("got %+v", failure)
	}
	if grape.ErrNotFound.Error() != "not found" || !grape.ErrBusy.Retryable() {
		t.Error("wrong description of a status")
	}
}

func TestZeroBytes(t *testing.T) {
	db, path := open(t), filepath.Join(t.TempDir(), "a\x00b")
	_, err := grape.Open(path)
	for _, err := range []error{err, db.Backup(ctx, path), db.RegisterEmbedder("a\x00b", nil)} {
		if !errors.Is(err, grape.ErrInvalid) {
			t.Errorf("got %v", err)
		}
	}
}

// An abandoned database is closed by the garbage collector: then it can be opened exclusively again.
func TestGarbageCollection(t *testing.T) {
	path := filepath.Join(t.TempDir(), "words.grape")
	func() {
		db := must[*grape.Database](t)(grape.Open(path, grape.Options{Exclusive: true}))
		words(t, db, 1)
	}()
	for range 1000 {
		runtime.GC()
		db, err := grape.Open(path, grape.Options{Exclusive: true})
		if err == nil {
			check(t, db.Close())
			return
		}
		if !errors.Is(err, grape.ErrBusy) {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Millisecond)
	}
	t.Error("the database is still open")
}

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

// Lists with more vectors than a request can have blobs are copied to one blob for each length.
func TestLongLists(t *testing.T) {
	const count = 3000
	collection := must[*grape.Collection](t)(open(t).CreateCollection(ctx, "photos", grape.CreateCollection{
		Vectors: map[string]grape.VectorParams{"a": {Size: 2, Distance: grape.Dot}, "b": {Size: 3, Distance: grape.Dot}}}))
	points := make([]grape.PointInput, count)
	for i := range points {
		x := float32(i)
		points[i] = grape.PointInput{ID: grape.ID(uint64(i)), Vector: grape.NamedVectors{
			"a": grape.Vector{x, 1}, "b": grape.Vector{1, x, 2}}}
	}
	must[grape.Written](t)(collection.Upsert(ctx, grape.UpsertPoints{Points: points}))
	i := 0
	for point, err := range collection.Scroll(ctx, grape.ScrollPoints{WithVector: grape.All}) {
		check(t, err)
		a, b := point.Vectors["a"].(grape.Vector), point.Vectors["b"].(grape.Vector)
		if x := float32(i); point.ID != grape.ID(uint64(i)) || a[0] != x || a[1] != 1 || b[1] != x || b[2] != 2 {
			t.Fatalf("point %v has the vectors %v", point.ID, point.Vectors)
		}
		i++
	}
	if i != count {
		t.Errorf("got %d points", i)
	}
}

func TestScrollEndsEarly(t *testing.T) {
	collection := words(t, open(t), 2500)
	for limit, want := range map[int]int{0: 2500, 1: 1, 1000: 1000, 1001: 1001, 9999: 2500} {
		count := 0
		for _, err := range collection.Scroll(ctx, grape.ScrollPoints{Limit: limit}) {
			check(t, err)
			count++
		}
		if count != want {
			t.Errorf("limit %d: got %d points", limit, count)
		}
	}
	for range collection.Scroll(ctx, grape.ScrollPoints{}) {
		break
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

func TestBackup(t *testing.T) {
	db := open(t)
	words(t, db, 10)
	path := filepath.Join(t.TempDir(), "copy")
	stopped, stop := context.WithCancel(ctx)
	err := db.Backup(stopped, path, grape.BackupOptions{Progress: func(done, total uint64) { stop() }})
	if _, statErr := os.Stat(path); err != nil && (!errors.Is(err, context.Canceled) || statErr == nil) {
		t.Errorf("got %v and %v", err, statErr)
	}
	var points uint64
	check(t, db.Backup(ctx, path+"2", grape.BackupOptions{Progress: func(_, total uint64) { points = total }}))
	if points != 10 {
		t.Errorf("got %d points", points)
	}
}

func TestEncryptionAndHealth(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"a", "b"} {
		check(t, os.WriteFile(name+".key", bytes.Repeat([]byte(name), 64), 0o600))
	}
	refuses := func(path string, keys ...grape.Key) {
		t.Helper()
		for _, key := range keys {
			if _, err := grape.Open(path, grape.Options{Key: key}); !errors.Is(err, grape.ErrKey) {
				t.Errorf("%s with %q: got %v", path, string(key), err)
			}
		}
	}
	db := must[*grape.Database](t)(grape.Open("words", grape.Options{Key: "file:a.key"}))
	defer db.Close()
	words(t, db, 10)
	refuses("words", "", "file:b.key") // The database is shared.
	check(t, db.Backup(ctx, "copy", grape.BackupOptions{Key: "file:b.key"}))
	refuses("copy", "", "file:a.key")
	copied := must[*grape.Database](t)(grape.Open("copy", grape.Options{Key: "file:b.key", WarmUp: true}))
	defer copied.Close()
	if !must[bool](t)(copied.CollectionExists(ctx, "words")) {
		t.Error("the copy has no collection")
	}
	health := must[grape.Health](t)(db.Health(ctx))
	if health.State != "ready" || health.Checks["store"].Level != "healthy" || health.Latencies["write"].Calls == 0 {
		t.Errorf("got %+v", health)
	}
}

func TestKeysAreHidden(t *testing.T) {
	options := grape.Options{Key: "passphrase:secret\x00"}
	_, err := grape.Open(":memory:", options)
	checkInvalid(t, err, "key")
	var log bytes.Buffer
	fmt.Fprintf(&log, "%v %+v %#v %v", options, options, options, err)
	slog.New(slog.NewJSONHandler(&log, nil)).Info("open", "options", options, "key", options.Key)
	if strings.Contains(log.String(), "secret") {
		t.Errorf("got %s", &log)
	}
}

// The database logs that it found a file that is not its own.
func TestLogger(t *testing.T) {
	path := filepath.Join(t.TempDir(), "words.grape")
	check(t, must[*grape.Database](t)(grape.Open(path)).Close())
	check(t, os.WriteFile(filepath.Join(path, "files", "000099.vec"), nil, 0o600))
	var log bytes.Buffer
	db := must[*grape.Database](t)(grape.Open(path, grape.Options{Logger: slog.New(slog.NewTextHandler(&log, nil))}))
	check(t, db.Close())
	if text := log.String(); !strings.Contains(text, "level=WARN") || !strings.Contains(text, "not part of the database") {
		t.Errorf("got %q", text)
	}
}

func TestWriteOptionsOfOperations(t *testing.T) {
	_, err := open(t).BatchUpdate(ctx, grape.BatchUpdate{Operations: []grape.Operation{
		grape.ClearPayload{WriteOptions: grape.WriteOptions{IdempotencyKey: "a"}}}})
	if !errors.Is(err, grape.ErrInvalid) {
		t.Errorf("got %v", err)
	}
}

func TestREST(t *testing.T) {
	db := open(t)
	words(t, db, 3)
	server := httptest.NewServer(db)
	defer server.Close()
	for path, want := range map[string]string{"/collections": `"name":"words"`, "/collections/none": "none", "/healthz": "passed"} {
		response, err := server.Client().Get(server.URL + path)
		check(t, err)
		body := must[[]byte](t)(io.ReadAll(response.Body))
		if !strings.Contains(string(body), want) || (response.StatusCode == 200) != (path != "/collections/none") {
			t.Errorf("%s: got %d %s", path, response.StatusCode, body)
		}
	}
}

// The first program of README.md runs alone, and with the other examples at its end.
func TestReadme(t *testing.T) {
	readme := string(must[[]byte](t)(os.ReadFile("README.md")))
	blocks := regexp.MustCompile("(?s)```(go|text)\n(.*?)```").FindAllStringSubmatch(readme, -1)
	program, expected := blocks[0][2], blocks[1][2]
	runProgram(t, program, expected)
	program = strings.TrimSuffix(program, "}\n")
	for _, block := range blocks[2:] {
		if block[1] == "go" {
			program += "{\n" + block[2] + "}\n"
		} else {
			expected += block[2]
		}
	}
	runProgram(t, program+"}\n", expected)
}

func runProgram(t *testing.T, program, expected string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "main.go")
	check(t, os.WriteFile(path, []byte(program), 0o600))
	if output, err := exec.Command("go", "build", "-o", path+".exe", path).CombinedOutput(); err != nil {
		t.Fatalf("%s", output)
	}
	command := exec.Command(path + ".exe")
	command.Dir = t.TempDir()
	if output := string(must[[]byte](t)(command.CombinedOutput())); output != expected {
		t.Errorf("got %s instead of %s", output, expected)
	}
}

func BenchmarkSearch(b *testing.B) {
	collection := words(b, open(b), 100)
	query := grape.QueryPoints{Query: grape.Vector{1, 0}, Limit: 10, WithPayload: grape.None}
	cancellable, cancel := context.WithCancel(ctx)
	defer cancel()
	for name, context := range map[string]context.Context{"direct": ctx, "cancellable": cancellable} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				must[[]grape.Point](b)(collection.Search(context, query))
			}
		})
	}
}
