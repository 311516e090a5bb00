package grape

// #include "grape.h"
import "C"

import (
	"context"
	"fmt"
	"log/slog"
	"runtime/cgo"
	"unsafe"
)

// The library calls these functions through bridge.c. A panic must not pass through its code.

//export grapeGoFree
func grapeGoFree(handle C.uintptr_t) { cgo.Handle(handle).Delete() }

//export grapeGoLog
func grapeGoLog(handle C.uintptr_t, level C.int32_t, text *C.char) {
	defer func() { _ = recover() }()
	levels := map[C.int32_t]slog.Level{C.GRAPE_LOG_ERROR: slog.LevelError, C.GRAPE_LOG_WARNING: slog.LevelWarn,
		C.GRAPE_LOG_INFO: slog.LevelInfo, C.GRAPE_LOG_DEBUG: slog.LevelDebug}
	cgo.Handle(handle).Value().(*slog.Logger).Log(context.Background(), levels[level], C.GoString(text))
}

// grapeGoProgress returns 0 to continue the backup.
//
//export grapeGoProgress
func grapeGoProgress(handle C.uintptr_t, done, total C.uint64_t) (stop C.int32_t) {
	b := cgo.Handle(handle).Value().(*backup)
	defer func() {
		if b.panicked = recover(); b.panicked != nil {
			stop = 1
		}
	}()
	if b.ctx.Err() != nil {
		return 1
	}
	if b.progress != nil {
		b.progress(uint64(done), uint64(total))
	}
	return 0
}

//export grapeGoEmbed
func grapeGoEmbed(handle C.uintptr_t, texts *C.grape_texts, vectors *C.grape_vectors, failure *C.grape_error) C.grape_status {
	embedder := cgo.Handle(handle).Value().(Embedder)
	found, err := embedder.vectors(texts)
	if err == nil {
		dim := len(found[0])
		out := C.grape_vectors_allocate(vectors, C.uint32_t(dim))
		if out != nil {
			memory := unsafe.Slice((*float32)(out), dim*len(found))
			for i, vector := range found {
				copy(memory[i*dim:], vector)
			}
			return C.GRAPE_OK
		}
		err = &Error{Status: ErrNoMemory, Message: fmt.Sprintf("no memory for vectors with %d dimensions", dim)}
	}
	message := unsafe.Slice((*byte)(unsafe.Pointer(&failure.message[0])), len(failure.message))
	message[copy(message[:len(message)-1], err.Error())] = 0
	return C.grape_status(statusOf(err, ErrIO))
}

// IsStopped reports whether the call that needs the texts has been stopped, for example by its context.
// A slow [Embedder] asks between its steps, and then returns; its result is ignored. It works only on
// the goroutine on which the embedder was called.
func (Texts) IsStopped() bool {
	return C.grape_is_stopped() != 0
}

// vectors returns one vector for each text, all with the same length.
func (e Embedder) vectors(texts *C.grape_texts) (found [][]float32, err error) {
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("the embedder panicked: %v", reason)
		}
	}()
	request := Texts{Model: C.GoString(texts.model), Options: JSON(C.GoString(texts.options_json)),
		AreQueries: texts.role == C.GRAPE_TEXT_QUERY}
	for _, text := range unsafe.Slice(texts.texts, texts.count) {
		request.Texts = append(request.Texts, string(unsafe.Slice((*byte)(unsafe.Pointer(text.data)), text.size)))
	}
	found, err = e(request)
	if err != nil {
		// The methods of the error can panic too, so they are called here.
		return nil, &Error{Status: statusOf(err, ErrIO), Message: err.Error()}
	}
	if len(found) != len(request.Texts) {
		return nil, fmt.Errorf("expected %d vectors, one for each text, got %d", len(request.Texts), len(found))
	}
	for _, vector := range found {
		if len(vector) == 0 || len(vector) != len(found[0]) {
			return nil, fmt.Errorf("the vectors are empty or have different lengths")
		}
	}
	return found, nil
}
