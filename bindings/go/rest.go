package grape

// #include "bridge.h"
import "C"

import (
	"context"
	"io"
	"net/http"
	"runtime"
	"unsafe"
)

// bodyBytesMax is the limit of the library.
const bodyBytesMax = 256 << 20

// ServeHTTP answers requests of Qdrant's REST API, so that Qdrant's clients can use the database:
//
//	http.ListenAndServe("localhost:6333", db)
//
// docs/rest.md lists the routes. The handler has no authentication. A request ends with its context.
func (db *Database) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, bodyBytesMax))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	var texts [3]*C.char
	for i, text := range []string{r.Method, r.URL.EscapedPath(), r.URL.RawQuery} {
		texts[i] = C.CString(text)
		defer C.free(unsafe.Pointer(texts[i]))
	}
	var httpStatus C.int32_t
	var reply C.grape_buffer
	var failure C.grape_error
	stop := &C.grape_stop{struct_size: C.sizeof_grape_stop}
	defer context.AfterFunc(r.Context(), func() { C.grape_request_stop(stop) })()
	if r.Context().Err() != nil {
		C.grape_request_stop(stop) // AfterFunc may be later than the call
	}
	status := C.grape_go_rest(db.handle, texts[0], texts[1], texts[2], unsafe.Pointer(unsafe.SliceData(body)),
		C.size_t(len(body)), stop, &httpStatus, &reply, &failure)
	runtime.KeepAlive(db)
	if status != C.GRAPE_OK {
		http.Error(w, newError(status, &failure).Error(), http.StatusInternalServerError)
		return
	}
	defer C.grape_buffer_release(&reply)
	content := unsafe.Slice((*byte)(unsafe.Pointer(reply.data)), reply.size)
	if len(content) > 0 && content[0] == '{' {
		w.Header().Set("Content-Type", "application/json")
	} else {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	}
	w.WriteHeader(int(httpStatus))
	_, _ = w.Write(content) // An error means that the client has gone.
}
