package grape

// #include "grape.h"
import "C"

import (
	"errors"
	"fmt"
	"strings"
)

// Status says why a call failed. The constants are errors for [errors.Is]:
//
//	if errors.Is(err, grape.ErrNotFound) { ... }
type Status int32

const (
	// ErrInvalid: an argument or a value in a request is invalid.
	ErrInvalid Status = C.GRAPE_E_INVALID
	// ErrNotFound: something does not exist; Error.What says what.
	ErrNotFound Status = C.GRAPE_E_NOT_FOUND
	// ErrExists: something exists already; Error.What says what.
	ErrExists Status = C.GRAPE_E_EXISTS
	// ErrUnsupported: the request is valid, but this version does not support it.
	ErrUnsupported Status = C.GRAPE_E_UNSUPPORTED
	// ErrLimit: a limit was exceeded. The message names it.
	ErrLimit Status = C.GRAPE_E_LIMIT
	// ErrConflict: a point does not have the required version, or another commit changed data that a
	// transaction used. Repeat the whole transaction.
	ErrConflict Status = C.GRAPE_E_CONFLICT
	// ErrIO: the operating system reported an error.
	ErrIO Status = C.GRAPE_E_IO
	// ErrCorrupt: a file is damaged. The message names it.
	ErrCorrupt Status = C.GRAPE_E_CORRUPT
	// ErrNoMemory: there is not enough memory, or Options.MemoryBytesMax is too small for the request.
	ErrNoMemory Status = C.GRAPE_E_NOMEM
	// ErrBusy: the directory is open elsewhere, the transaction is in use by another goroutine, or too
	// many requests are waiting.
	ErrBusy Status = C.GRAPE_E_BUSY
	// ErrClosed: the database was closed.
	ErrClosed Status = C.GRAPE_E_CLOSED
	// ErrForked: the database was opened by the parent process.
	ErrForked Status = C.GRAPE_E_FORKED
	// ErrReadOnly: an earlier failure stopped all writes. Open the database again.
	ErrReadOnly Status = C.GRAPE_E_READONLY
	// ErrFull: the collection is full until background work has freed space.
	ErrFull Status = C.GRAPE_E_FULL
	// ErrUnknownOutcome: the write may or may not have been committed. Open the database again to find
	// out, or repeat the write with the same WriteOptions.IdempotencyKey.
	ErrUnknownOutcome Status = C.GRAPE_E_UNKNOWN_OUTCOME
	// ErrCancelled: the request was cancelled. The error is also that of the context.
	ErrCancelled Status = C.GRAPE_E_CANCELLED
	// ErrInternal: a bug in Grape. Please report it.
	ErrInternal Status = C.GRAPE_E_INTERNAL
	// ErrRetry: the transaction timed out or is too old. Repeat the whole transaction.
	ErrRetry Status = C.GRAPE_E_RETRY
	// ErrCrossShard: only in a cluster: an atomic operation would affect several shards.
	ErrCrossShard Status = C.GRAPE_E_CROSS_SHARD
	// ErrKey: the encryption key is missing, wrong or not available, or the database is not encrypted.
	ErrKey Status = C.GRAPE_E_KEY
)

// Error returns a short description, such as "not found".
func (s Status) Error() string { return C.GoString(C.grape_status_text(C.grape_status(s))) }

// Retryable returns whether repeating the same call later may succeed.
func (s Status) Retryable() bool { return C.grape_status_retryable(C.grape_status(s)) != 0 }

// Error is the error of all functions of this package. A request that fails changes nothing, with one
// exception: [ErrUnknownOutcome].
type Error struct {
	Status Status
	// What is wrong, and where.
	Message string
	// What does not exist, or exists already: "database", "collection", "vector", "point",
	// "transaction", "savepoint", "request", or "" if this is not known.
	What string
	// Why the call failed, such as "wrong_dimension", or "" if Status says all that is known. Unlike
	// messages, these names never change. docs/requests.md lists them.
	Reason string
	// The member of the request that is wrong, in its JSON form, such as "points[3].id", or "".
	Field string

	cause error // of the context
}

func (e *Error) Error() string { return "grape: " + e.Message }

// Unwrap returns the status, and the error of the context for cancelled requests.
func (e *Error) Unwrap() []error {
	if e.cause != nil {
		return []error{e.Status, e.cause}
	}
	return []error{e.Status}
}

var details = []string{"", "database", "collection", "vector", "point", "transaction", "savepoint", "request"}

// newError returns nil for GRAPE_OK.
func newError(status C.grape_status, failure *C.grape_error) error {
	if status == C.GRAPE_OK {
		return nil
	}
	var field [len(failure.message)]C.char
	C.grape_error_field(failure, &field[0], C.size_t(len(field)))
	err := &Error{Status: Status(status), Message: C.GoString(&failure.message[0]),
		Reason: C.GoString(C.grape_error_reason(failure)), Field: C.GoString(&field[0])}
	if err.Reason == "filter_matches_all" {
		err.Message = err.Field + ": matches all points; use Filter{} if that is intended"
	}
	if detail := int(failure.detail); detail > 0 && detail < len(details) {
		err.What = details[detail]
	}
	return err
}

// checkText returns an error for texts that the library would only read up to a zero byte.
func checkText(texts ...string) error {
	for _, text := range texts {
		if strings.Contains(text, "\x00") {
			return &Error{Status: ErrInvalid, Message: fmt.Sprintf("%q contains a zero byte", text)}
		}
	}
	return nil
}

func cancelled(cause error) error {
	return &Error{Status: ErrCancelled, Message: "the request was cancelled: " + cause.Error(), cause: cause}
}

// statusOf returns the status of an error, or `other` if it is not from this package.
func statusOf(err error, other Status) Status {
	var status Status
	if errors.As(err, &status) {
		return status
	}
	return other
}
