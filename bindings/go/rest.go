package grape

// #include "bridge.h"
import "C"

import (
	"context"
	"io"
	"net"
	"net/http"
	"runtime"
	"strings"
	"unsafe"
)

// bodyBytesMax is the limit of the library.
const bodyBytesMax = 256 << 20

// isForgedByPage reports whether a script of another web site has sent the request. The server has the
// same rule in net/server/browsers.cc; ../requests_of_pages.json tests both.
func isForgedByPage(r *http.Request) bool {
	// The owner of any other name can point it to this machine after the page has loaded.
	name, _, _ := strings.Cut(r.Host, ":")
	isFixed := strings.HasPrefix(name, "[") || name == "localhost" || strings.Trim(name, "0123456789.") == ""
	if origin := r.Header.Get("Origin"); origin != "" {
		return !isFixed || !strings.HasSuffix(origin, "://"+r.Host)
	}
	// A page sends no Origin when it reads from its own host.
	local, isTCP := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	return isTCP && local.IP.IsLoopback() && !isFixed
}

// ServeHTTP answers requests of Qdrant's REST API, so that Qdrant's clients can use the database:
//
//	http.ListenAndServe("localhost:6333", db)
//
// docs/rest.md lists the routes. A request ends with its context.
//
// The handler has no authentication, so it answers status 403 if the header Origin names another site, or
// if a request to a loopback address has a Host other than localhost or an IP address. A handler of yours
// that authenticates such a request can delete its Origin, and set its Host to "localhost".
func (db *Database) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if isForgedByPage(r) {
		http.Error(w, "Forbidden: the handler refuses other web sites and host names", http.StatusForbidden)
		return
	}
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
