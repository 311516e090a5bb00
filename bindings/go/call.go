package grape

// #include "bridge.h"
import "C"

import (
	"context"
	"encoding/json"
	"runtime"
	"strings"
	"time"
	"unsafe"
)

// WriteOptions are the options of all requests that write.
type WriteOptions struct {
	// When the write is on disk. Default: [Options.Durability].
	Durability Durability
	// Makes it safe to repeat the request: if an earlier write had the same key (up to 64 bytes), the
	// request changes nothing and returns the commit of that write.
	IdempotencyKey string
}

// A writer is a request with options.
type writer interface{ writeOptions() WriteOptions }

func (o WriteOptions) writeOptions() WriteOptions { return o }

// Durability says when a write is on disk: [DurabilityFull], [DurabilityNone] or the result of
// [DurabilityGroup].
type Durability struct {
	level   C.int32_t
	delayMs C.uint32_t
}

var (
	// DurabilityFull: before the call returns. This is the default.
	DurabilityFull = Durability{level: C.GRAPE_DURABILITY_FULL}
	// DurabilityNone: when the operating system writes it.
	DurabilityNone = Durability{level: C.GRAPE_DURABILITY_NONE}
)

// DurabilityGroup means: at most `delay` after the call has returned. It is rounded down to
// milliseconds.
func DurabilityGroup(delay time.Duration) Durability {
	return Durability{C.GRAPE_DURABILITY_GROUP, C.uint32_t(delay.Milliseconds())}
}

func (d Durability) encode(m *message) {
	switch d.level {
	case C.GRAPE_DURABILITY_GROUP:
		m.any(map[string]any{"group": d.delayMs})
	case C.GRAPE_DURABILITY_NONE:
		m.string("none")
	default:
		m.string("full")
	}
}

// plain is a request without members of its own.
type plain struct {
	name string
	WriteOptions
}

func (p plain) operation() string { return p.name }

func (p plain) encode(m *message) {
	m.open()
	m.collectionName("")
	m.close()
}

// A scope is what the requests of an object apply to.
type scope struct {
	db          *Database
	collection  string // "" for requests that name it themselves
	transaction uint64 // 0: none
}

// write writes a request with its options.
func (s scope) write(m *message, request Operation) {
	m.collection = s.collection
	m.open()
	member(m, request.operation(), encoder(request))
	if s.transaction != 0 {
		m.optionalInteger("transaction", &s.transaction)
	}
	m.isSearch = strings.HasPrefix(request.operation(), "query_")
	if writer, ok := request.(writer); ok {
		options := writer.writeOptions()
		if options.Durability.level != 0 {
			member(m, "durability", options.Durability)
		}
		m.text("idempotency_key", options.IdempotencyKey)
	}
	m.close()
}

// call sends a request. `read` is called with the reply, which is valid during the call.
func (s scope) call(ctx context.Context, encoding C.uint32_t, request Operation, read func([]byte) error) error {
	return s.db.send(ctx, encoding, func(m *message) { s.write(m, request) }, read)
}

func (db *Database) send(ctx context.Context, encoding C.uint32_t, write func(*message), read func([]byte) error) error {
	if err := ctx.Err(); err != nil {
		return cancelled(err)
	}
	m := messages.Get().(*message)
	defer m.release()
	m.encoding = encoding
	write(m)
	m.finish()
	if m.err != nil {
		return m.err
	}
	err := m.run(ctx, db)
	runtime.KeepAlive(db)
	if err != nil {
		return err
	}
	return read(unsafe.Slice((*byte)(unsafe.Pointer(m.reply.data)), m.reply.size))
}

// takeThread waits until fewer than Options.ThreadsMax requests run. Each occupies a thread, and Go
// ends a program that has 10,000.
func (db *Database) takeThread(ctx context.Context) error {
	select {
	case db.threads <- struct{}{}:
		return nil
	default:
	}
	defer db.waiting.Add(-1)
	if waiting := db.waiting.Add(1); db.waitingMax != 0 && waiting > db.waitingMax {
		return &Error{Status: ErrBusy, Message: "too many requests are waiting (WaitingMax); try again later"}
	}
	select {
	case db.threads <- struct{}{}:
		return nil
	case <-ctx.Done():
		return cancelled(ctx.Err())
	}
}

func (m *message) request(db *Database, stop *C.grape_stop) {
	C.grape_go_request(db.handle, m.encoding, unsafe.Pointer(unsafe.SliceData(m.json)), C.size_t(len(m.json)),
		unsafe.SliceData(m.blobs), C.size_t(len(m.blobs)), stop, &m.reply, &m.failure)
}

// requestUntilDone gives back what takeThread has taken.
func (m *message) requestUntilDone(ctx context.Context, db *Database) {
	stop := &C.grape_stop{struct_size: C.sizeof_grape_stop}
	forget := context.AfterFunc(ctx, func() { C.grape_request_stop(stop) })
	m.request(db, stop)
	forget()
	<-db.threads
}

// run waits for the reply.
func (m *message) run(ctx context.Context, db *Database) error {
	if ctx.Done() == nil {
		m.request(db, nil)
		return newError(m.failure.status, &m.failure)
	}
	if err := db.takeThread(ctx); err != nil {
		return err
	}
	// An embedder may ignore a stop. A search need not wait for it, unless it uses the caller's vectors.
	if m.isSearch && len(m.blobs) == 0 && db.hasEmbedder.Load() {
		go func() {
			m.requestUntilDone(ctx, db)
			m.done <- struct{}{}
		}()
		select {
		case <-m.done:
		case <-ctx.Done():
			m.isLeft = true
			return cancelled(ctx.Err())
		}
	} else {
		m.requestUntilDone(ctx, db)
	}
	if m.failure.status == C.GRAPE_E_CANCELLED && ctx.Err() != nil {
		return cancelled(ctx.Err())
	}
	return newError(m.failure.status, &m.failure)
}

// result sends a request whose result is returned as JSON.
func result[T any](ctx context.Context, s scope, request Operation) (T, error) {
	var reply struct{ Result T }
	err := s.call(ctx, C.GRAPE_JSON, request, func(text []byte) error { return json.Unmarshal(text, &reply) })
	return reply.Result, err
}

// converted sends a request whose result is returned as FlatBuffers.
func converted[T any](ctx context.Context, s scope, request Operation, read func([]byte) T) (found T, err error) {
	err = s.call(ctx, C.GRAPE_MIXED, request, func(reply []byte) error {
		found = read(reply)
		return nil
	})
	return found, err
}

// do sends a request whose result says nothing.
func do(ctx context.Context, s scope, request Operation) error {
	return s.call(ctx, C.GRAPE_JSON, request, func([]byte) error { return nil })
}

// Request sends any request in its JSON form, which docs/requests.md describes, and returns the
// result.
func (db *Database) Request(ctx context.Context, request any) (JSON, error) {
	var reply struct{ Result JSON }
	err := db.send(ctx, C.GRAPE_JSON, func(m *message) { m.any(request) },
		func(text []byte) error { return json.Unmarshal(text, &reply) })
	return reply.Result, err
}
