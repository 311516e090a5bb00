package grape

// #include "bridge.h"
import "C"

import (
	"context"
	"encoding/json"
	"runtime"
	"unsafe"
)

// RestoreOptions are the options of [Database.Restore].
type RestoreOptions struct {
	// Restore only this collection.
	Collection string
	// Its name in this database.
	NewName string
	// Replace collections that exist. Otherwise they are an error.
	Replace bool
	// Only add the points whose ids a collection lacks.
	Missing bool
	// With Missing, only those that match.
	Filter Filter
	// The key of an encrypted source.
	Key Key
}

func (o RestoreOptions) encode(m *message) {
	m.open()
	m.text("collection", o.Collection)
	m.text("new_name", o.NewName)
	m.flag("replace", o.Replace)
	m.flag("missing", o.Missing)
	m.filter("filter", o.Filter)
	m.optionalText("key", o.Key.text)
	m.close()
}

// Restored is the result of [Database.Restore].
type Restored struct {
	Collections []string `json:"collections"`
	Points      uint64   `json:"points"`
}

// Restore copies the collections of a backup, a snapshot file or an archive into this database. The
// source is a path for [Open], such as "s3://backups/shop?at=-10m".
func (db *Database) Restore(ctx context.Context, source string, options ...RestoreOptions) (Restored, error) {
	var restored Restored
	if err := ctx.Err(); err != nil {
		return restored, cancelled(err)
	}
	if err := checkText(source); err != nil {
		return restored, err
	}
	var m message
	first(options).encode(&m)
	if m.err != nil {
		return restored, m.err
	}
	path, members := C.CString(source), C.CString(string(m.json))
	defer C.free(unsafe.Pointer(path))
	defer C.free(unsafe.Pointer(members))
	stop := &C.grape_stop{struct_size: C.sizeof_grape_stop}
	defer context.AfterFunc(ctx, func() { C.grape_request_stop(stop) })()
	var report C.grape_buffer
	var failure C.grape_error
	status := C.grape_go_restore(db.handle, path, members, stop, &report, &failure)
	runtime.KeepAlive(db)
	if status == C.GRAPE_E_CANCELLED && ctx.Err() != nil {
		return restored, cancelled(ctx.Err())
	}
	if status != C.GRAPE_OK {
		return restored, newError(status, &failure)
	}
	defer C.grape_buffer_release(&report)
	err := json.Unmarshal(unsafe.Slice((*byte)(unsafe.Pointer(report.data)), report.size), &restored)
	return restored, err
}
