// Package grape is an embedded vector database: it runs inside your program and stores its data in a
// directory.
//
// All functions can be called from any number of goroutines at the same time. They take a context. If
// it is cancelled, the request is stopped. A write that is too far along is completed, and its
// result is returned.
package grape

// #include "bridge.h"
import "C"

import (
	"cmp"
	"context"
	"log/slog"
	"runtime"
	"runtime/cgo"
	"sync"
	"sync/atomic"
	"unsafe"
)

// Options are the options of [Open]. Fields that are not set have their defaults.
type Options struct {
	// Return [ErrNotFound] if there is no database.
	MustExist bool
	// Return [ErrBusy] if the database is open elsewhere, and refuse to share it. Default: several
	// processes can use it at the same time.
	Exclusive bool
	// When writes are on disk. Default: [DurabilityFull].
	Durability Durability
	// Write files only in Flush and Optimize.
	NoBackground bool
	// Do not create payload indexes for frequent filters.
	NoAutomaticIndexes bool
	// Limits the memory that the database uses, to at least 16 MiB.
	MemoryBytesMax uint64
	// How many requests with a context that can be cancelled run at once. Default: 1024.
	ThreadsMax int
	// How many of these requests can wait before [ErrBusy] is returned. Default: any number.
	WaitingMax int
	// Receives messages of the library. It must not use the database. Default: none.
	Logger *slog.Logger
	// Encrypts a new database, or opens an encrypted one. A missing or wrong key gives [ErrKey].
	Key Key
	// Read all collections before Open returns, so that the first searches are fast.
	WarmUp bool
	// Write nothing, so that the directory may be read-only.
	// Many processes can do this at once, but none can open the database for writing meanwhile.
	ReadOnly bool
	// Background work gives way to other threads.
	LowPriority bool
	// How many threads build an index for Optimize. Default: one for each core.
	BuildThreadsMax int
	// A folder or "s3://bucket/folder" that gets all changes, so that any moment can be restored.
	// As the path, such an address opens the archive for reading (docs/archive.md).
	Archive string
}

// Database is an open database. It is closed by Close, or by the garbage collector when the program no
// longer uses it, its collections and transactions. Acknowledged writes are also safe without this.
type Database struct {
	handle  *C.grape_db
	cleanup runtime.Cleanup
	closing sync.Mutex

	threads     chan struct{} // has an element for each running request that can be cancelled
	waiting     atomic.Int64
	waitingMax  int64
	hasEmbedder atomic.Bool
}

// Open opens the database in a directory, which is created if necessary. The path ":memory:" creates
// a database without files, and a URL connects to a server or a cluster (docs/url.md).
func Open(path string, options ...Options) (*Database, error) {
	o := first(options)
	if err := checkText(path + o.Archive); err != nil {
		return nil, err
	}
	key, err := o.Key.native()
	if err != nil {
		return nil, err
	}
	defer C.free(unsafe.Pointer(key))
	var native C.grape_open_options
	C.grape_open_options_init(&native, C.uint32_t(unsafe.Sizeof(native)))
	native.api_version = C.GRAPE_API_VERSION
	native.key = key
	if o.Archive != "" {
		native.archive = C.CString(o.Archive)
		defer C.free(unsafe.Pointer(native.archive))
	}
	flags := map[C.uint64_t]bool{C.GRAPE_OPEN_MUST_EXIST: o.MustExist, C.GRAPE_OPEN_NO_BACKGROUND: o.NoBackground,
		C.GRAPE_OPEN_NO_AUTOMATIC_INDEXES: o.NoAutomaticIndexes, C.GRAPE_OPEN_IN_MEMORY: path == ":memory:",
		C.GRAPE_OPEN_SHARED: path != ":memory:" && !o.Exclusive, C.GRAPE_OPEN_WARM_UP: o.WarmUp,
		C.GRAPE_OPEN_READ_ONLY: o.ReadOnly, C.GRAPE_OPEN_LOW_PRIORITY: o.LowPriority}
	for flag, isSet := range flags {
		if isSet {
			native.flags |= flag
		}
	}
	if path == ":memory:" {
		path = ""
	}
	native.durability, native.group_delay_ms = o.Durability.level, o.Durability.delayMs
	native.build_threads_max = C.uint64_t(o.BuildThreadsMax)
	native.memory_bytes_max = C.uint64_t(o.MemoryBytesMax)
	native.submit_threads_max, native.submit_waiting_max = C.uint32_t(o.ThreadsMax), C.uint32_t(o.WaitingMax)
	var logger cgo.Handle
	if o.Logger != nil {
		logger = cgo.NewHandle(o.Logger)
	}
	name := C.CString(path)
	defer C.free(unsafe.Pointer(name))
	db := &Database{}
	var failure C.grape_error
	status := C.grape_go_open(name, &native, C.uintptr_t(logger), &db.handle, &failure)
	if status != C.GRAPE_OK {
		return nil, newError(status, &failure)
	}
	db.threads, db.waitingMax = make(chan struct{}, cmp.Or(native.submit_threads_max, 1024)), int64(o.WaitingMax)
	// Closing can take long, so it must not delay other cleanups.
	db.cleanup = runtime.AddCleanup(db, func(handle *C.grape_db) { go C.grape_close(handle, nil) }, db.handle)
	return db, nil
}

// Close closes the database after waiting for running calls. Later calls return [ErrClosed], except
// Close, which does nothing. An embedder or a progress function must not call it.
func (db *Database) Close() error {
	db.closing.Lock()
	defer db.closing.Unlock()
	var failure C.grape_error
	status := C.grape_close(db.handle, &failure)
	if status == C.GRAPE_E_CLOSED {
		return nil
	}
	if status == C.GRAPE_OK { // Otherwise the library may have refused the call.
		db.cleanup.Stop()
	}
	return newError(status, &failure)
}

// ReleaseMemory gives memory back to the system. Later calls are slower for a while.
func (db *Database) ReleaseMemory() error {
	var failure C.grape_error
	status := C.grape_release_memory(db.handle, &failure)
	runtime.KeepAlive(db)
	return newError(status, &failure)
}

func (db *Database) scope() scope { return scope{db: db} }

// --- collections and aliases ---

// CreateCollection creates a collection:
//
//	db.CreateCollection(ctx, "words", grape.CreateCollection{Vectors: grape.Dim(384)})
func (db *Database) CreateCollection(ctx context.Context, name string, request CreateCollection) (*Collection, error) {
	request.CollectionName = name
	if err := do(ctx, db.scope(), request); err != nil {
		return nil, err
	}
	return db.Collection(name), nil
}

// Dim describes one unnamed vector with this number of dimensions, compared by [Cosine].
func Dim(size int) map[string]VectorParams {
	return map[string]VectorParams{"": {Size: size, Distance: Cosine}}
}

// Collection returns the collection with this name or alias. It does not check whether the collection
// exists: the first call of its methods does.
func (db *Database) Collection(name string) *Collection {
	return &Collection{scope{db: db, collection: name}}
}

// Collections returns the names of all collections.
func (db *Database) Collections(ctx context.Context) ([]string, error) {
	type collection struct{ Name string }
	found, err := result[struct{ Collections []collection }](ctx, db.scope(), plain{name: "get_collections"})
	names := make([]string, len(found.Collections))
	for i, each := range found.Collections {
		names[i] = each.Name
	}
	return names, err
}

// CollectionExists returns whether a collection or an alias has this name.
func (db *Database) CollectionExists(ctx context.Context, name string) (bool, error) {
	found, err := result[struct{ Exists bool }](ctx, db.Collection(name).scope, plain{name: "collection_exists"})
	return found.Exists, err
}

// DeleteCollection deletes a collection with its points and aliases. It returns false if the
// collection did not exist.
func (db *Database) DeleteCollection(ctx context.Context, name string, options ...WriteOptions) (bool, error) {
	return result[bool](ctx, db.Collection(name).scope, plain{"delete_collection", first(options)})
}

// RenameCollection gives a collection another name. Its aliases stay with it.
func (db *Database) RenameCollection(ctx context.Context, name string, request RenameCollection) error {
	return do(ctx, db.Collection(name).scope, request)
}

// CopyCollection makes an independent copy of a collection, which has its indexes and shares its files.
func (db *Database) CopyCollection(ctx context.Context, name string, request CopyCollection) error {
	return do(ctx, db.Collection(name).scope, request)
}

// first returns the options of a call, or their defaults.
func first[T any](options []T) (found T) {
	if len(options) > 0 {
		found = options[0]
	}
	return found
}

// Aliases returns the collections of all aliases by the name of the alias, or only the aliases of one
// collection.
func (db *Database) Aliases(ctx context.Context, collection string) (map[string]string, error) {
	type alias struct {
		Alias      string `json:"alias_name"`
		Collection string `json:"collection_name"`
	}
	found, err := result[struct{ Aliases []alias }](ctx, db.Collection(collection).scope, plain{name: "get_collection_aliases"})
	aliases := map[string]string{}
	for _, each := range found.Aliases {
		aliases[each.Alias] = each.Collection
	}
	return aliases, err
}

// UpdateAliases applies changes of aliases, all or none: [CreateAlias], [RenameAlias] and
// [DeleteAlias].
func (db *Database) UpdateAliases(ctx context.Context, request UpdateAliases) error {
	return do(ctx, db.scope(), request)
}

// BatchUpdate applies several writes, all or none. They can belong to different collections.
func (db *Database) BatchUpdate(ctx context.Context, request BatchUpdate) (Written, error) {
	return result[Written](ctx, db.scope(), request)
}

// --- the whole database ---

// Info returns the version, the health and the counters of the database.
func (db *Database) Info(ctx context.Context) (JSON, error) {
	return result[JSON](ctx, db.scope(), plain{name: "database_info"})
}

// Flush makes all commits durable, and moves vectors from memory to files.
func (db *Database) Flush(ctx context.Context) error {
	return do(ctx, db.scope(), plain{name: "flush"})
}

// Optimize flushes, compacts files, and builds the graphs for approximate searches in all
// collections. Otherwise this happens in the background.
func (db *Database) Optimize(ctx context.Context) error {
	return do(ctx, db.scope(), plain{name: "optimize"})
}

// EraseDeleted removes the payloads and vectors that were deleted or replaced so far from all files,
// or returns an error, for example while an older transaction is open.
func (db *Database) EraseDeleted(ctx context.Context) error {
	return do(ctx, db.scope(), plain{name: "erase_deleted"})
}

// PauseBackground stops background work until [Database.ResumeBackground].
func (db *Database) PauseBackground(ctx context.Context) error {
	return do(ctx, db.scope(), plain{name: "pause_background"})
}

// ResumeBackground resumes background work.
func (db *Database) ResumeBackground(ctx context.Context) error {
	return do(ctx, db.scope(), plain{name: "resume_background"})
}

// Report is what [Database.Verify] has checked.
type Report struct {
	Files, Pages, Keys, Points, Commits uint64
	// Empty if the database is intact.
	Problems []string
}

// Verify checks all data for damage.
func (db *Database) Verify(ctx context.Context) (Report, error) {
	return result[Report](ctx, db.scope(), plain{name: "verify"})
}

// BackupOptions are the options of [Database.Backup].
type BackupOptions struct {
	// Copy only this collection.
	Collection string
	// Called with the number of copied points and of all points.
	Progress func(done, total uint64)
	// Encrypts the copy with this key. Default: the key of the database, if it has one.
	Key Key
}

// A backup is the state that the progress function of a running backup needs.
type backup struct {
	ctx      context.Context
	progress func(done, total uint64)
	panicked any
}

// Backup copies the database to a new directory. Other goroutines can read and write meanwhile. If the
// context is cancelled, nothing is left at `path`.
func (db *Database) Backup(ctx context.Context, path string, options ...BackupOptions) error {
	if err := ctx.Err(); err != nil {
		return cancelled(err)
	}
	if err := checkText(path, first(options).Collection); err != nil {
		return err
	}
	key, err := first(options).Key.native()
	if err != nil {
		return err
	}
	defer C.free(unsafe.Pointer(key))
	state := &backup{ctx: ctx, progress: first(options).Progress}
	handle := cgo.NewHandle(state)
	defer handle.Delete()
	name := C.CString(path)
	defer C.free(unsafe.Pointer(name))
	var collection *C.char
	if first(options).Collection != "" {
		collection = C.CString(first(options).Collection)
		defer C.free(unsafe.Pointer(collection))
	}
	var failure C.grape_error
	status := C.grape_go_backup(db.handle, name, collection, key, C.uintptr_t(handle), &failure)
	runtime.KeepAlive(db)
	if state.panicked != nil {
		panic(state.panicked)
	}
	if status == C.GRAPE_E_CANCELLED && ctx.Err() != nil {
		return cancelled(ctx.Err())
	}
	return newError(status, &failure)
}

// --- texts instead of vectors ---

// Texts are what an [Embedder] turns into vectors.
type Texts struct {
	// At least one. They are all different.
	Texts []string
	Model string
	// The options of the texts in the request: a JSON object.
	Options JSON
	// Whether the texts are searched for, and not stored. Many models need different prefixes.
	AreQueries bool
}

// Embedder returns one vector for each text, all with the same length. It can be called from several
// goroutines at the same time.
type Embedder func(Texts) ([][]float32, error)

// RegisterEmbedder registers the function that turns texts into vectors for a model. Then a [Text] with
// the name of the model can take the place of a vector. If the function returns an error, the request
// fails and changes nothing.
//
// A collection remembers the model of the first text, and refuses texts for others. nil removes the
// embedder. The model "bm25" is built in. If the function uses the database, only [Database.Close]
// closes it, not the garbage collector.
func (db *Database) RegisterEmbedder(model string, embedder Embedder) error {
	if err := checkText(model); err != nil {
		return err
	}
	var handle cgo.Handle
	if embedder != nil {
		db.hasEmbedder.Store(true)
		handle = cgo.NewHandle(embedder)
	}
	name := C.CString(model)
	defer C.free(unsafe.Pointer(name))
	var failure C.grape_error
	status := C.grape_go_register_embedder(db.handle, name, C.uintptr_t(handle), &failure)
	runtime.KeepAlive(db)
	return newError(status, &failure)
}
