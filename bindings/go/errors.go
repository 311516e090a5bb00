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
		err.Message = strings.Replace(err.Message, "use {}", "use Filter{}", 1)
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
