// Tests opening, closing, backups, errors and the REST API.

package grape_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	grape "github.com/grapedb/grape/bindings/go"
)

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

func TestRowsOfSignedBytes(t *testing.T) {
	small := must[*grape.Collection](t)(open(t).CreateCollection(ctx, "small", grape.CreateCollection{
		Vectors: map[string]grape.VectorParams{"": {Size: 2, Distance: grape.Dot, Datatype: grape.Int8}}}))
	must[grape.Written](t)(small.Upsert(ctx, grape.UpsertPoints{Batch: &grape.Columns{
		IDs: grape.IDs{1}, Vectors: grape.Rows[int8]{Dim: 2, Data: []int8{3, -1}}}}))
	found := must[[]grape.Point](t)(small.Search(ctx, grape.QueryPoints{Query: grape.Vector{-2, -10}}))
	if found[0].Score != 4 {
		t.Errorf("got %+v", found)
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

func TestReasonsAndFields(t *testing.T) {
	db := open(t)
	collection := words(t, db, 1)
	cancellable, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, each := range []context.Context{ctx, cancellable} {
		_, err := collection.Search(each, grape.QueryPoints{Query: grape.Vector{1, 2, 3}})
		checkReason(t, err, "wrong_dimension", "query")
	}
	_, err := collection.Get(ctx, grape.ID(7))
	checkReason(t, err, "no_point", "")
	check(t, db.Close())
	checkReason(t, db.Flush(ctx), "", "")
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

func TestRESTEndsWithItsContext(t *testing.T) {
	db := open(t)
	words(t, db, 3)
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	db.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("DELETE", "/collections/words", nil).WithContext(ended))
	response := httptest.NewRecorder()
	db.ServeHTTP(response, httptest.NewRequest("GET", "/collections/words", nil))
	if response.Code != 200 {
		t.Errorf("got %d %s", response.Code, response.Body)
	}
}
